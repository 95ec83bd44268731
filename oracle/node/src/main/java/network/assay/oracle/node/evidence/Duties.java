package network.assay.oracle.node.evidence;

import java.util.Map;
import java.util.TreeMap;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.cache.BoundedMap;

/**
 * Tracks whether this node verifies jobs before the committee decides them. A quorum needs only
 * 2f+1 of 3f+1 members, so every healthy member is sometimes too late. The node is degraded when it
 * misses clearly more jobs than it verifies in time. Thread-safe.
 */
public final class Duties {
  /** A grace period after startup, in which the evidence of earlier jobs is still arriving. */
  private static final long START_S = 60;

  /** The period over which jobs are counted, in seconds of chain time. */
  private static final long WINDOW_S = 3_600;

  private static final long MINUTE_S = 60;

  /**
   * The node is degraded once its missed jobs outnumber its timely jobs by this many. In a
   * committee of four, a healthy node reaches this limit with a probability below 1 in 27.
   */
  private static final long SURPLUS_MAX = 3;

  /** How long a failed verification degrades health, in seconds of chain time. */
  private static final long GIVEN_UP_S = 3_600;

  private static final int GIVEN_UP_MAX = 1_000;

  private final Map<Long, Long> givenUp = BoundedMap.fifo(GIVEN_UP_MAX);

  /** The jobs decided in one minute, and how many of them were decided without this node. */
  private static final class Minute {
    private long decided;
    private long without;
  }

  private final TreeMap<Long, Minute> minutes = new TreeMap<>();
  private long begunS = Long.MAX_VALUE;

  /** Records the chain time at which this node began to work. Earlier decisions are not counted. */
  public synchronized void begin(long nowS) {
    begunS = nowS;
  }

  /**
   * Counts a job that the committee decided.
   *
   * @param inTime whether this node had verified the job by then
   */
  synchronized void decided(boolean inTime, long observedAtS) {
    if (begunS != Long.MAX_VALUE && observedAtS >= begunS + START_S) {
      minutes.headMap((observedAtS - WINDOW_S) / MINUTE_S).clear();
      Minute minute = minutes.computeIfAbsent(observedAtS / MINUTE_S, _ -> new Minute());
      minute.decided++;
      minute.without += inTime ? 0 : 1;
    }
  }

  /** Records that all attempts to verify a job failed because of a fault in this node. */
  synchronized void gaveUp(long jobId, long nowS) {
    givenUp.put(jobId, nowS);
  }

  /** Returns DEGRADED if this node recently gave up on a job, or missed too many. */
  public synchronized HealthReading health(long nowS) {
    givenUp.values().removeIf(atS -> atS + GIVEN_UP_S < nowS);
    if (!givenUp.isEmpty()) {
      return HealthReading.degraded(
          "jobs of the last hour that could not be verified here: "
              + givenUp.size()
              + ", such as "
              + JobIds.text(givenUp.keySet().iterator().next()));
    }
    minutes.headMap((nowS - WINDOW_S) / MINUTE_S).clear();
    long decided = minutes.values().stream().mapToLong(minute -> minute.decided).sum();
    long without = minutes.values().stream().mapToLong(minute -> minute.without).sum();
    return 2 * without - decided >= SURPLUS_MAX
        ? HealthReading.degraded(
            ("%s of the last hour's %s jobs were decided without this oracle: check its"
                    + " ingress port and its CPU load")
                .formatted(without, decided))
        : HealthReading.up("judging");
  }
}
