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
 * Follows orders whose device was asked for its Accept. One that declines, hangs up or is silent
 * loses the order before anything is paid, and the next is asked at once. Where nobody else can
 * take it, the order is opened with a device that was only silent, which may still accept on chain.
 * An order that every device declined is never opened.
 */
public final class AcceptRequests implements Agents {
  private static final Logger LOG = LoggerFactory.getLogger(AcceptRequests.class);

  /**
   * Less than the outbox waits ({@link OrderIntake#ACCEPT_WAIT}): after that it sends what it has.
   */
  public static final Duration SILENCE = Duration.ofSeconds(2);

  /** A consumer waits for each. */
  private static final int ASKED_MAX = 5;

  /** An order that so many devices declined is not offered to more. */
  private static final int DECLINES_MAX = 16;

  /** Orders wait for seconds only, so the oldest entry is long over. */
  private static final int DECLINED_ORDERS_MAX = 10_000;

  /**
   * Agents start a refusal with its error code. Any other text reports a failed call or a full
   * queue, after which the device may still accept on chain.
   */
  private static final Pattern REFUSAL = Pattern.compile("[A-Z][A-Z0-9_]+: ");

  private final Agents agents;
  private final Database database;
  private final Placer placer;
  private final Duration silence;
  private final Map<Long, Round> rounds = new ConcurrentHashMap<>();

  /** For each job, the devices that declined it and their reasons. */
  private final Map<Long, Map<Address, String>> declines =
      Collections.synchronizedMap(BoundedMap.lru(DECLINED_ORDERS_MAX));

  /**
   * @param silence after which an asked device has lost the order
   */
  public AcceptRequests(Agents agents, Database database, Placer placer, Duration silence) {
    this.agents = agents;
    this.database = database;
    this.placer = placer;
    this.silence = silence;
  }

  /** One order's way from device to device. */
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
      return; // its OPEN does not wait either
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
      // The outbox sends what it has.
      LOG.info("job {} is not passed on: {}", JobIds.text(jobId), e.getMessage());
    } finally {
      rounds.remove(jobId, round);
      leaveDecliningDevice(jobId);
    }
  }

  /** The device does not accept the job, for this reason. */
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

  /** If the order's device declined it, the order goes to one that has not, or ends unpaid. */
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

  /** The device said what it does with the job. */
  public void answered(long jobId, Address device, boolean accepted) {
    Round round = rounds.get(jobId);
    if (round != null) {
      round.answered(device, accepted);
    }
  }

  /** The device's agent hung up: it answers nothing any more. */
  public void hungUp(Address device) {
    rounds.values().forEach(round -> round.answered(device, false));
  }
}
