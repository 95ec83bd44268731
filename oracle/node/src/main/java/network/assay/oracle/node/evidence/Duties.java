package network.assay.oracle.node.evidence;

import java.util.Map;
import java.util.TreeMap;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.cache.BoundedMap;

/**
 * Whether this node does what the committee has it for: judges jobs before they are decided. A
 * quorum of 2f+1 waits for nobody, so each job leaves up to f of 3f+1 members behind, and among
 * equals everybody is one of them now and then. Who comes too late, or never, more often than in
 * time is of no use to the others. From any thread.
 */
public final class Duties {
  /** After a start evidence of jobs that others had before is still on its way. */
  private static final long START_S = 60;

  /** Over which jobs are counted, chain seconds. */
  private static final long WINDOW_S = 3_600;

  private static final long MINUTE_S = 60;

  /**
   * So many more without this node than with it are no chance: less than one in 27 among equals.
   */
  private static final long SURPLUS_MAX = 3;

  /** How long a job that could not be verified here is remembered, chain seconds. */
  private static final long GIVEN_UP_S = 3_600;

  private static final int GIVEN_UP_MAX = 1_000;

  private final Map<Long, Long> givenUp = BoundedMap.fifo(GIVEN_UP_MAX);

  /** Jobs decided in one minute. */
  private static final class Minute {
    private long decided;
    private long without;
  }

  private final TreeMap<Long, Minute> minutes = new TreeMap<>();
  private long begunS = Long.MAX_VALUE;

  /** The node takes part from this moment of chain time. */
  public synchronized void begin(long nowS) {
    begunS = nowS;
  }

  /**
   * The committee decided a job.
   *
   * @param inTime this node had judged it by then
   */
  synchronized void decided(boolean inTime, long observedAtS) {
    if (begunS != Long.MAX_VALUE && observedAtS >= begunS + START_S) {
      minutes.headMap((observedAtS - WINDOW_S) / MINUTE_S).clear();
      Minute minute = minutes.computeIfAbsent(observedAtS / MINUTE_S, _ -> new Minute());
      minute.decided++;
      minute.without += inTime ? 0 : 1;
    }
  }

  /** All tries to judge a job failed by this node's own fault. */
  synchronized void gaveUp(long jobId, long nowS) {
    givenUp.put(jobId, nowS);
  }

  /** Never UP while duties are missed. */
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
