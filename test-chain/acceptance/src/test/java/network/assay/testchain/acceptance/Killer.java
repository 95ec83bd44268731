package network.assay.testchain.acceptance;

import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import network.assay.testchain.acceptance.KilledNetwork.Victim;
import org.awaitility.core.ConditionTimeoutException;

/** Kills at random while jobs go through, in step with them, so that each has something to kill. */
final class Killer {
  private static final List<Victim> VICTIMS = List.of(Victim.values());

  /** A container lives for a second or two: it is waited for. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final KilledNetwork network;
  private final Random random;
  private final int kills;
  private final int jobs;
  private final int inFlight;
  private final Map<Victim, Integer> killed = new EnumMap<>(Victim.class);
  private int done;
  private int ended;

  /**
   * A killer at rest.
   *
   * @param kills in all, over so many jobs
   * @param inFlight jobs at a time
   */
  Killer(KilledNetwork network, Random random, int kills, int jobs, int inFlight) {
    this.network = network;
    this.random = random;
    this.kills = kills;
    this.jobs = jobs;
    this.inFlight = inFlight;
  }

  /** Waits until as many were killed as this job's turn wants. */
  synchronized void awaitTurn(int job) throws InterruptedException {
    while (done * (long) jobs < (job - inFlight) * (long) kills) {
      wait();
    }
  }

  /** How many jobs have ended, this one included. */
  synchronized int jobEnded() {
    ended++;
    notifyAll();
    return ended;
  }

  /** Who was killed how often. */
  synchronized Map<Victim, Integer> killed() {
    return new EnumMap<>(killed);
  }

  /** The last ones are due while the last jobs are under way. */
  private synchronized void awaitDue() throws InterruptedException {
    while (done * (long) (jobs - inFlight) > ended * (long) kills) {
      wait();
    }
  }

  /** Kills until all are killed. */
  void run() throws IOException, InterruptedException {
    boolean struck = true;
    while (done < kills) {
      Thread.sleep(100 + random.nextInt(900));
      awaitDue();
      // A short run must reach every kind of victim too. After a miss any will do, so jobs go on.
      List<Victim> spared = VICTIMS.stream().filter(it -> !killed().containsKey(it)).toList();
      List<Victim> candidates = struck && !spared.isEmpty() ? spared : VICTIMS;
      Victim victim = candidates.get(random.nextInt(candidates.size()));
      struck = strike(victim);
      if (struck) {
        synchronized (this) {
          done++;
          killed.merge(victim, 1, Integer::sum);
          notifyAll();
        }
      }
    }
  }

  private boolean strike(Victim victim) throws IOException, InterruptedException {
    if (victim != Victim.CONTAINER_RUNTIME) {
      return network.kill(victim);
    }
    try {
      Steps.polling("a container to kill")
          .pollInterval(Duration.ofMillis(200))
          .atMost(PATIENCE)
          .until(() -> network.kill(victim));
      return true;
    } catch (ConditionTimeoutException noContainer) {
      return false;
    }
  }
}
