package network.assay.agent.engines.llama;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.llama.LlamaServer;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The slot in which llama-server generates one answer.
 *
 * <p>The server normally chooses it, because a call that names its slot bypasses the prompt cache.
 * An answer that must read its tokens back reserves its slot, and until then other calls name
 * different ones. A stream shows its slot only at its end, so each call carries a number in a
 * parameter that the server lists.
 */
public final class CallSlot implements AutoCloseable {
  /** What the answers of one server share. There must be no more of them at once than slots. */
  public static final class Reservations {
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicInteger readers = new AtomicInteger();
    private final Set<Integer> slots = ConcurrentHashMap.newKeySet();

    /** The calls that named no slot. */
    private final Set<Integer> unnamed = ConcurrentHashMap.newKeySet();
  }

  private record Listed(int slot, int call, boolean busy) {}

  /** This parameter has no effect, because context shifting is turned off. */
  private static final String TAG = "n_discard";

  private static final int ANY = -1;
  private static final int LISTINGS_MAX = 100;

  private final LlamaServer server;
  private final Reservations shared;
  private int call;
  private int slot = ANY;
  private boolean reads;
  private boolean reserved;

  public CallSlot(LlamaServer server, Reservations shared) {
    this.server = server;
    this.shared = shared;
  }

  /** Prepares the answer's next call. */
  public ObjectNode tag(ObjectNode request) {
    shared.unnamed.remove(call);
    call = 1 + Math.floorMod(shared.calls.getAndIncrement(), Integer.MAX_VALUE);
    shared.unnamed.add(call); // before the check, so that a new reader waits for this call
    if (slot == ANY && shared.readers.get() > 0) {
      var _ = reserveFirst(list().stream().sorted(Comparator.comparing(Listed::busy)).toList());
    }
    if (slot != ANY) {
      shared.unnamed.remove(call);
    }
    return request.put(TAG, call).put("id_slot", slot);
  }

  /**
   * Keeps other answers out of the current call's slot.
   *
   * @return false if it is too late, which can happen when the call has ended
   */
  public boolean reserve() {
    if (!reads) {
      reads = true;
      shared.readers.incrementAndGet();
      shared.unnamed.remove(call);
      reserved =
          (slot != ANY
                  || reserveFirst(list().stream().filter(each -> each.call() == call).toList()))
              && isStillOurs();
    }
    return reserved;
  }

  /** A call that was already on its way to the server can take the slot, so wait for those. */
  private boolean isStillOurs() {
    for (int listing = 0; listing < LISTINGS_MAX; listing++) {
      Set<Integer> unnamed = Set.copyOf(shared.unnamed);
      Set<Integer> placed = list().stream().map(Listed::call).collect(Collectors.toSet());
      if (placed.containsAll(unnamed)) {
        return placed.contains(call);
      }
    }
    return false;
  }

  /** The tokens that a reserved slot has evaluated. Slow, because the server saves its KV cache. */
  public int[] tokens() {
    String name = "slot-" + slot;
    server.post(
        "/slots/" + slot + "?action=save",
        JsonNodeFactory.instance.objectNode().put("filename", name));
    return readAndDelete(server.folder().resolve(name));
  }

  @Override
  public void close() {
    shared.unnamed.remove(call);
    shared.slots.remove(slot);
    if (reads) {
      shared.readers.decrementAndGet();
    }
  }

  private boolean reserveFirst(List<Listed> candidates) {
    for (Listed candidate : candidates) {
      if (shared.slots.add(candidate.slot())) {
        slot = candidate.slot();
        return true;
      }
    }
    return false;
  }

  private List<Listed> list() {
    return server
        .get("/slots")
        .valueStream()
        .map(each ->
            new Listed(
                each.path("id").asInt(),
                each.path("params").path(TAG).asInt(0),
                each.path("is_processing").asBoolean()))
        .toList();
  }

  private static int[] readAndDelete(Path file) {
    try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
      Files.delete(file);
      in.skipNBytes(2 * Integer.BYTES); // magic number and version
      int[] tokens = new int[Integer.reverseBytes(in.readInt())];
      for (int i = 0; i < tokens.length; i++) {
        tokens[i] = Integer.reverseBytes(in.readInt());
      }
      // Newer builds put a marker, a version and a count before the tokens.
      return tokens.length > 2 && tokens[0] == -1
          ? Arrays.copyOfRange(tokens, 3, 3 + tokens[2])
          : tokens;
    } catch (IOException failure) {
      throw new ModelException("The slot that llama-server saved cannot be read.", failure);
    }
  }
}
