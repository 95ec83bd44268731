package network.assay.oracle.node.program;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.StatusException;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.wire.OracleProgramsGrpc;
import network.assay.contracts.wire.RerunQuery;
import network.assay.contracts.wire.RerunState;
import network.assay.oracle.verify.Assessment;
import network.assay.oracle.verify.EvidenceCase;
import network.assay.oracle.verify.work.RevealedDraw;

/**
 * Shares the re-runs of a job. A member's word counts only for its own sample, which a faulty
 * member could have chosen anyway. Every other sample is re-run here.
 */
public final class PeerReruns {
  private static final Duration WAIT_MIN = Duration.ofMinutes(1);

  /** A peer may take this many times as long as this node. */
  private static final int SLOWER = 3;

  private static final Duration POLL = Duration.ofMillis(500);
  private final Map<Long, RerunState> own = Collections.synchronizedMap(BoundedMap.lru(4_096));

  public RerunState state(long jobId) {
    return own.getOrDefault(jobId, RerunState.getDefaultInstance());
  }

  /** Judges a case whose samples are all opened. */
  public Assessment assess(
      EvidenceCase evidence,
      Address self,
      Function<EvidenceCase, Assessment> verifier,
      Function<Address, Optional<Channel>> peers) {
    long jobId = evidence.job().jobId();
    long startNs = System.nanoTime();
    EvidenceCase mine = only(evidence, draw -> draw.oracle().equals(self));
    Assessment first = verifier.apply(mine);
    VerdictCode code =
        first instanceof Assessment.Judged judged
            ? judged.verdict().code()
            : VerdictCode.INCONCLUSIVE;
    own.put(
        jobId,
        RerunState.newBuilder()
            .setFinished(true)
            .setPassedSeed(
                code == VerdictCode.OK ? seed(mine.draws().getFirst()) : ByteString.EMPTY)
            .build());
    Deadline end =
        Deadline.after(
            SLOWER * (System.nanoTime() - startNs) + WAIT_MIN.toNanos(), TimeUnit.NANOSECONDS);
    return code == VerdictCode.FRAUD
        ? first
        : verifier.apply(
            only(
                evidence,
                draw ->
                    draw.oracle().equals(self)
                        || peers
                            .apply(draw.oracle())
                            .filter(peer -> passes(peer, jobId, draw, end))
                            .isEmpty()));
  }

  private static boolean passes(Channel peer, long jobId, RevealedDraw draw, Deadline end) {
    try {
      while (true) {
        RerunState state =
            OracleProgramsGrpc.newBlockingV2Stub(peer)
                .withDeadlineAfter(10, TimeUnit.SECONDS)
                .getRerun(RerunQuery.newBuilder().setJobId(jobId).build());
        if (state.getFinished() || end.isExpired()) {
          return state.getPassedSeed().equals(seed(draw));
        }
        Thread.sleep(POLL);
      }
    } catch (StatusException _) {
      return false;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private static ByteString seed(RevealedDraw draw) {
    return ByteString.copyFrom(draw.seed().toArray());
  }

  private static EvidenceCase only(EvidenceCase all, Predicate<RevealedDraw> kept) {
    return new EvidenceCase(
        all.bundle(),
        all.job(),
        all.committee(),
        all.domains(),
        all.draws().stream().filter(kept).toList(),
        all.openings(),
        all.batchesElsewhere());
  }
}
