package network.assay.coordinator.app.placement;

import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.coordinator.app.orders.Agents;
import network.assay.coordinator.app.orders.OrderIntake;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Attempt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks orders whose device was asked for its Accept, the signed promise to run the job. If the
 * device declines, disconnects or times out, the order moves to the next device before anything is
 * paid. If no other device can take the order, it is opened with a device that only timed out,
 * which may still accept on chain. An order that every device declined is never opened.
 */
public final class AcceptRequests implements Agents {
  private static final Logger LOG = LoggerFactory.getLogger(AcceptRequests.class);

  /**
   * The timeout for a device's Accept. It is shorter than {@link OrderIntake#ACCEPT_WAIT}, after
   * which the outbox sends the OPEN transaction anyway.
   */
  public static final Duration SILENCE = Duration.ofSeconds(2);

  /** The most devices that are asked in turn, because each one delays the consumer. */
  private static final int ASKED_MAX = 5;

  /** After this many declines, an order is not offered to further devices. */
  private static final int DECLINES_MAX = 16;

  /**
   * The most orders whose declines are cached. An order waits only seconds, so it has ended long
   * before it is evicted.
   */
  private static final int DECLINED_ORDERS_MAX = 10_000;

  /**
   * Matches an agent's refusal, which starts with an error code. Any other text reports a failed
   * call or a full queue, after which the device may still accept on chain.
   */
  private static final Pattern REFUSAL = Pattern.compile("[A-Z][A-Z0-9_]+: ");

  private final Agents agents;
  private final Database database;
  private final Placer placer;
  private final Duration silence;
  private final Map<Long, Round> rounds = new ConcurrentHashMap<>();

  private final Map<Long, Map<Address, String>> declines =
      Collections.synchronizedMap(BoundedMap.lru(DECLINED_ORDERS_MAX));

  /**
   * @param silence the timeout after which a device that was asked loses the order
   */
  public AcceptRequests(Agents agents, Database database, Placer placer, Duration silence) {
    this.agents = agents;
    this.database = database;
    this.placer = placer;
    this.silence = silence;
  }

  /** The devices that were asked to accept one order, and the current device's pending reply. */
  private static final class Round {
    private final Set<Address> asked = new HashSet<>();
    private Address now;
    private CompletableFuture<Boolean> answer = new CompletableFuture<>();

    Round(Address first) {
      asked.add(first);
      now = first;
    }

    synchronized void turnTo(Address next) {
      asked.add(next);
      now = next;
      answer = new CompletableFuture<>();
    }

    synchronized void answered(Address device, boolean accepted) {
      if (now.equals(device)) {
        answer.complete(accepted);
      }
    }

    private synchronized CompletableFuture<Boolean> answer() {
      return answer;
    }

    boolean accepts(Duration silence) throws InterruptedException {
      try {
        return answer().get(silence.toMillis(), TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        return false;
      } catch (ExecutionException e) {
        throw new IllegalStateException("an answer is yes or no", e);
      }
    }
  }

  @Override
  public boolean isConnected(Address device) {
    return agents.isConnected(device);
  }

  @Override
  public boolean reachesMetered(Address device) {
    return agents.reachesMetered(device);
  }

  @Override
  public void ask(long jobId) {
    Address device =
        database.transaction(tx -> Jobs.attempt(tx, jobId)).map(Attempt::device).orElse(null);
    if (device == null
        || !(JobIds.isMetered(jobId) ? reachesMetered(device) : isConnected(device))) {
      return; // the outbox sends this job's OPEN without waiting for an Accept
    }
    Round round = new Round(device);
    rounds.put(jobId, round);
    agents.ask(jobId);
    Thread.ofVirtual().name("asked-" + JobIds.text(jobId)).start(() -> follow(jobId, round));
  }

  private void follow(long jobId, Round round) {
    try {
      while (!round.accepts(silence) && round.asked.size() < ASKED_MAX) {
        Optional<Address> next =
            placer.passOn(jobId, round.asked, agents::isConnected, OrderIntake.ACCEPT_WAIT);
        if (next.isEmpty()) {
          return;
        }
        LOG.info("job {}: trying device {} next", JobIds.text(jobId), next.get());
        round.turnTo(next.get());
        agents.ask(jobId);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      // The outbox sends the OPEN for the current device when its delay ends.
      LOG.info("job {} is not passed on: {}", JobIds.text(jobId), e.getMessage());
    } finally {
      rounds.remove(jobId, round);
      leaveDecliningDevice(jobId);
    }
  }

  /** Records that a device declined a job, so that the order moves to another device. */
  public void declined(long jobId, Address device, String reason) {
    if (REFUSAL.matcher(reason).lookingAt()) {
      declines.computeIfAbsent(jobId, _ -> new ConcurrentHashMap<>()).put(device, reason);
    }
    Round round = rounds.get(jobId);
    if (round == null) {
      leaveDecliningDevice(jobId);
    } else {
      round.answered(device, false);
    }
  }

  /** If the order's device declined it, reassigns the order to another device or ends it unpaid. */
  private void leaveDecliningDevice(long jobId) {
    Map<Address, String> reasons = declines.get(jobId);
    if (reasons == null) {
      return;
    }
    try {
      synchronized (reasons) {
        leave(database.transaction(tx -> Jobs.attempt(tx, jobId)).orElseThrow(), reasons);
      }
    } catch (RuntimeException e) {
      LOG.warn("job {} stays with a device that declined: {}", JobIds.text(jobId), e.getMessage());
    }
  }

  private void leave(Attempt attempt, Map<Address, String> reasons) {
    Address device = attempt.device();
    String reason = device == null ? null : reasons.get(device);
    if (device == null || reason == null || attempt.settled() || attempt.state() != JobState.NONE) {
      return;
    }
    if (reasons.size() < DECLINES_MAX && placer.reassign(attempt, reasons.keySet())) {
      agents.ask(attempt.jobId());
    } else {
      placer.refuse(attempt.jobId(), device, reason);
    }
  }

  public void answered(long jobId, Address device, boolean accepted) {
    Round round = rounds.get(jobId);
    if (round != null) {
      round.answered(device, accepted);
    }
  }

  /** Treats the disconnection of a device's agent as a refusal of its pending requests. */
  public void hungUp(Address device) {
    rounds.values().forEach(round -> round.answered(device, false));
  }
}
