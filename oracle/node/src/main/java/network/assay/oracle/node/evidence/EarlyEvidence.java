package network.assay.oracle.node.evidence;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import network.assay.contracts.wire.PeerMessage;

/**
 * Buffers peers' messages with sample seeds or sampled values that arrive before the job's
 * certificate (a quorum's acknowledgements). A full buffer evicts its oldest messages.
 */
final class EarlyEvidence {
  private static final int MESSAGES_MAX = 1_024;
  private static final long BYTES_MAX = 16L * 1024 * 1024;

  private record Early(long jobId, PeerMessage message) {}

  private final Deque<Early> kept = new ArrayDeque<>();
  private long bytes;

  synchronized void keep(long jobId, PeerMessage message) {
    kept.addLast(new Early(jobId, message));
    bytes += message.getSerializedSize();
    while (kept.size() > MESSAGES_MAX || bytes > BYTES_MAX) {
      bytes -= kept.removeFirst().message().getSerializedSize();
    }
  }

  /** Removes and returns the messages buffered for a job. */
  synchronized List<PeerMessage> take(long jobId) {
    List<PeerMessage> out = new ArrayList<>();
    kept.removeIf(early -> {
      if (early.jobId() == jobId) {
        out.add(early.message());
        bytes -= early.message().getSerializedSize();
      }
      return early.jobId() == jobId;
    });
    return out;
  }
}
