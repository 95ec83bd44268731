package network.assay.oracle.report.telemetry;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.telemetry.agreement.BatchId;

/**
 * Copies the telemetry batches that one peer has accepted and this oracle lacks. A copied batch
 * must meet the same checks and deadline as a batch sent by a device. Without the copies, a faulty
 * proposer could drop a batch by choosing the batch list of an oracle that missed the batch.
 */
public final class BatchExchange {
  public static final int PAGE_IDS_MAX = 8_192;

  /** Bounds the work that a faulty peer can cause in one round. */
  private static final int PAGES_MAX = 8;

  private static final int FETCH_MAX = 256;

  /**
   * Ids of batches whose deadline has not passed, in the order of their acceptance.
   *
   * @param cursor where the next page starts
   */
  public record Page(long cursor, List<BatchId> ids) {
    public static Page decode(byte[] bytes) {
      if (bytes.length > Long.BYTES + PAGE_IDS_MAX * BatchId.SIZE) {
        throw new ProtocolException("TOO_LONG", PAGE_IDS_MAX + " ids", bytes.length + " bytes");
      }
      ByteReader in = new ByteReader(bytes);
      long cursor = in.u64();
      List<BatchId> ids = new ArrayList<>();
      while (in.remaining() > 0) {
        ids.add(BatchId.read(in));
      }
      return new Page(cursor, ids);
    }

    public byte[] encode() {
      Bytes out = Bytes.start().u64(cursor);
      ids.forEach(id -> id.writeTo(out));
      return out.toArray();
    }
  }

  /** The other oracle. Results are empty if it does not respond. */
  public interface Peer {
    Optional<Page> accepted(long cursor);

    Map<Bytes32, byte[]> inputs(List<Bytes32> digests);
  }

  /** Checks and stores the telemetry batches that this oracle receives. */
  public interface Sink {
    /** Returns the given batches that this oracle does not hold and could still accept. */
    List<BatchId> lacking(List<BatchId> ids);

    /** Checks and stores the batches. Returns how many passed the checks. */
    int offer(List<byte[]> batches);
  }

  private final Peer peer;
  private final Sink sink;
  private final Set<BatchId> retries = new LinkedHashSet<>();
  private long cursor;

  public BatchExchange(Peer peer, Sink sink) {
    this.peer = peer;
    this.sink = sink;
  }

  /**
   * Runs one round. A rejection may only mean that this oracle's view of the chain is behind, so
   * rejected batches are retried until their deadline. Retries run after the new pages and never
   * block the cursor.
   */
  public void step() {
    List<BatchId> due = List.copyOf(retries);
    copyNewPages();
    boolean _ = copy(due);
  }

  private void copyNewPages() {
    for (int pages = 0; pages < PAGES_MAX; pages++) {
      Page page = peer.accepted(cursor).orElse(null);
      if (page == null || !copy(page.ids())) {
        return;
      }
      cursor = page.cursor();
      if (page.ids().size() < PAGE_IDS_MAX) {
        return;
      }
    }
  }

  /**
   * Copies the listed batches that this oracle lacks. Returns false if the peer sends no batch in
   * response to a request.
   */
  private boolean copy(List<BatchId> ids) {
    List<BatchId> lacking = ids.isEmpty() ? ids : sink.lacking(ids);
    boolean complete = true;
    for (int from = 0; from < lacking.size(); from += FETCH_MAX) {
      List<Bytes32> digests =
          lacking.subList(from, Math.min(lacking.size(), from + FETCH_MAX)).stream()
              .map(BatchId::digest)
              .toList();
      Map<Bytes32, byte[]> found = peer.inputs(digests);
      List<byte[]> batches = digests.stream().map(found::get).filter(Objects::nonNull).toList();
      if (batches.isEmpty()) {
        return false;
      }
      complete &= sink.offer(batches) == digests.size();
    }
    ids.forEach(retries::remove);
    if (!complete) {
      sink.lacking(lacking).stream().limit(PAGE_IDS_MAX - retries.size()).forEach(retries::add);
    }
    return true;
  }
}
