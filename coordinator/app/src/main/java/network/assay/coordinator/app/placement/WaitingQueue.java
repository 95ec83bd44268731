package network.assay.coordinator.app.placement;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.offers.OfferService.Served;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Attempt;
import network.assay.coordinator.app.store.Jobs.Job;
import network.assay.coordinator.app.store.QueuePositions;
import network.assay.coordinator.app.store.QueuePositions.Place;
import network.assay.coordinator.app.store.QueuePositions.Queued;
import network.assay.coordinator.match.FairQueue;
import network.assay.coordinator.match.Request;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queues funded attempts that wait for a device in a {@link FairQueue}, which alternates fairly
 * between consumers and reserves a device for a job that has waited too long. Only the replica that
 * runs the keeper task has the queue. It publishes the positions in the database.
 */
public final class WaitingQueue {
  private static final Logger LOG = LoggerFactory.getLogger(WaitingQueue.class);

  /** After a job has waited this long, a device is reserved so that other jobs cannot starve it. */
  private static final long RESERVE_AFTER_MS = 30_000;

  /** The smoothing factor of the moving average of the time between placements. */
  private static final double LEARN = 0.2;

  private final Database database;
  private final Chain chain;
  private final OfferService offerService;
  private final Placer placer;
  private final LongSupplier clockMs;
  private final FairQueue queue;
  private List<Queued> published = List.of();
  private boolean isTold;
  private long servedAtMs = -1;
  private double eachMs = -1;

  public WaitingQueue(
      Database database,
      Chain chain,
      OfferService offerService,
      Placer placer,
      LongSupplier clockMs) {
    this.database = database;
    this.chain = chain;
    this.offerService = offerService;
    this.placer = placer;
    this.clockMs = clockMs;
    this.queue = offerService.queue(RESERVE_AFTER_MS);
  }

  /**
   * Updates the queue and places the attempts for which a device is free.
   *
   * @param funded funded attempts that have not expired and have no pending JOIN
   * @return whether a transaction was added to the outbox
   */
  public boolean step(List<Attempt> funded) {
    Map<Bytes32, Attempt> attempts = new HashMap<>();
    Map<Bytes32, Job> jobs = new HashMap<>();
    Map<Bytes32, Request> wishes = new HashMap<>();
    for (Attempt attempt : funded) {
      Job job = database.transaction(tx -> Jobs.find(tx, attempt.orderHash())).orElseThrow();
      Optional<Request> wish = placer.wish(job, attempt);
      if (wish.isPresent()) {
        attempts.put(job.orderHash(), attempt);
        jobs.put(job.orderHash(), job);
        wishes.put(job.orderHash(), wish.get());
      }
    }
    refill(jobs, wishes);
    boolean owed = false;
    for (Served served : offerService.serve(queue, chain.nowS())) {
      Bytes32 order = served.job().id();
      owed |=
          join(
              served,
              Objects.requireNonNull(jobs.get(order)),
              Objects.requireNonNull(attempts.get(order)));
    }
    publishPositions(attempts);
    return owed;
  }

  /** Replaces the queue's content with these jobs. Jobs with unchanged requests stay queued. */
  private void refill(Map<Bytes32, Job> jobs, Map<Bytes32, Request> wishes) {
    for (FairQueue.Waiting waiting : queue.waiting()) {
      if (!waiting.request().equals(wishes.get(waiting.id()))) {
        offerService.leave(queue, waiting.id());
      }
    }
    jobs.values().stream()
        .sorted(Comparator.comparingLong(Job::createdAtMs).thenComparing(Job::orderHash))
        .forEach(job ->
            queue.add(
                new FairQueue.Waiting(
                    job.orderHash(),
                    job.order().consumer(),
                    Objects.requireNonNull(wishes.get(job.orderHash())),
                    job.createdAtMs())));
  }

  private boolean join(Served served, Job job, Attempt attempt) {
    try {
      // A JOIN may be mined but not indexed yet, so check the chain before sending another.
      if (chain.state(attempt.jobId()) != JobState.FUNDED) {
        offerService.giveBack(served);
        return false;
      }
      placer.join(job, attempt, served.offer());
    } catch (RuntimeException e) {
      offerService.giveBack(served);
      LOG.warn("job {} stays queued: {}", JobIds.text(attempt.jobId()), e.getMessage());
      return false;
    }
    offerService.used(served);
    learn();
    return true;
  }

  private void learn() {
    long nowMs = clockMs.getAsLong();
    if (servedAtMs >= 0) {
      double lastMs = nowMs - servedAtMs;
      eachMs = eachMs < 0 ? lastMs : eachMs + LEARN * (lastMs - eachMs);
    }
    servedAtMs = nowMs;
  }

  private void publishPositions(Map<Bytes32, Attempt> attempts) {
    List<Queued> now = new ArrayList<>();
    List<FairQueue.Waiting> order = offerService.order(queue);
    long fallback =
        order.isEmpty() || eachMs >= 0 ? -1 : database.transaction(QueuePositions::lately);
    for (FairQueue.Waiting waiting : order) {
      long position = now.size();
      Attempt attempt = attempts.get(waiting.id());
      if (attempt != null) {
        long estimateMs = eachMs < 0 ? fallback : Math.round((position + 1) * eachMs);
        now.add(new Queued(attempt.jobId(), new Place(position, estimateMs)));
      }
    }
    if (!isTold || !now.equals(published)) {
      database.run(tx -> QueuePositions.put(tx, now));
      published = now;
      isTold = true;
    }
  }
}
