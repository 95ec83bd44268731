package network.assay.agent.engines.llama;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.llama.LlamaServer;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The slot in which llama-server generates one answer. No other answer uses it meanwhile. */
final class CallSlot implements AutoCloseable {
  private final LlamaServer server;
  private final Slots slots;
  private final Bytes32 cacheKey;
  private final int[] prompt;
  private Slots.Slot slot;

  CallSlot(LlamaServer server, Slots slots, Bytes32 cacheKey, int[] prompt) {
    this.server = server;
    this.slots = slots;
    this.cacheKey = cacheKey;
    this.prompt = prompt;
    Slots.Slot taken = slots.take(cacheKey, prompt);
    this.slot = taken.belongsTo(cacheKey) ? taken : Slots.Slot.unknown(taken.id());
  }

  /** Prepares the answer's next call. */
  ObjectNode tag(ObjectNode request) {
    return request.put("id_slot", slot.id()).put("cache_prompt", slot.belongsTo(cacheKey));
  }

  /**
   * Notes that the server has read the prompt. Until then, the slot may still hold another
   * consumer's.
   */
  void promptRead() {
    slot = new Slots.Slot(slot.id(), Optional.of(cacheKey), prompt);
  }

  /** The tokens that the slot has evaluated. Slow, because the server saves its KV cache. */
  int[] tokens() {
    String name = "slot-" + slot.id();
    server.post(
        "/slots/" + slot.id() + "?action=save",
        JsonNodeFactory.instance.objectNode().put("filename", name));
    return readAndDelete(server.folder().resolve(name));
  }

  @Override
  public void close() {
    slots.release(slot);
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
