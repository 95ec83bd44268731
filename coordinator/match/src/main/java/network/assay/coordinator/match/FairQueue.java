package network.assay.coordinator.match;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import org.jspecify.annotations.Nullable;

/**
 * The queue of jobs that wait for capacity. The consumer with the lowest {@link FairShare} tag (a
 * count of the GPU seconds assigned to it) is served next, with its oldest job that fits an offer.
 *
 * <p>To prevent starvation, a node is reserved for a job that has waited longer than {@code
 * reserveAfterMs}. That node becomes free when its jobs' run windows end. Only one node is reserved
 * at a time, so that large jobs cannot block the network.
 */
public final class FairQueue {
  /** The most jobs tried per turn of a consumer, so that its backlog does not delay others. */
  private static final int EXAMINED_MAX = 32;

  private final FairShare share;
  private final long reserveAfterMs;
  private final Map<Address, Map<Bytes32, Waiting>> byConsumer = new HashMap<>();
  private final Map<Bytes32, Waiting> byId = new LinkedHashMap<>();
  private @Nullable Waiting reservedJob;
  private Address kept = Address.ZERO;

  public record Waiting(Bytes32 id, Address consumer, Request request, long sinceMs) {}

  public record Placed(Waiting job, OfferView offer) {}

  public FairQueue(FairShare share, long reserveAfterMs) {
    this.share = share;
    this.reserveAfterMs = reserveAfterMs;
  }

  /** Adds a job, unless it is already queued. */
  public void add(Waiting job) {
    if (byId.putIfAbsent(job.id(), job) == null) {
      byConsumer.computeIfAbsent(job.consumer(), c -> new LinkedHashMap<>()).put(job.id(), job);
    }
  }

  /** Removes the job from the queue, and releases the node reserved for it, if any. */
  public void remove(Bytes32 id, OfferBook book) {
    Waiting job = byId.remove(id);
    if (job == null) {
      return;
    }
    byConsumer.computeIfPresent(
        job.consumer(),
        (consumer, jobs) -> {
          jobs.remove(id);
          return jobs.isEmpty() ? null : jobs;
        });
    if (reservedJob != null && reservedJob.id().equals(id)) {
      book.endSetAside(kept);
      reservedJob = null;
    }
  }

  public int size() {
    return byId.size();
  }

  /**
   * Assigns offers, in fair order, to the queued jobs that fit now, and dequeues those jobs. Each
   * job takes capacity from its offer and is charged to its consumer's {@link FairShare}.
   */
  public List<Placed> drain(OfferBook book, Moment now) {
    List<Placed> out = new ArrayList<>();
    serveFavoured(book, now, out);
    Set<Request> refused = new HashSet<>();
    TreeSet<Turn> turns = new TreeSet<>(Turn.ORDER);
    byConsumer.keySet().forEach(consumer -> turns.add(new Turn(share.start(consumer), consumer)));
    while (!turns.isEmpty()) {
      Address consumer = turns.removeFirst().consumer();
      Optional<Placed> placed = serve(consumer, book, now, refused);
      if (placed.isPresent()) {
        out.add(placed.get());
        if (byConsumer.containsKey(consumer)) {
          turns.add(new Turn(share.start(consumer), consumer));
        }
      }
    }
    favour(book, now);
    return out;
  }

  /**
   * Returns the order in which the jobs would be placed if all of them fitted, without changing the
   * queue. The job with a reserved node is first.
   */
  public List<Waiting> order() {
    List<Waiting> out = new ArrayList<>(byId.size());
    if (reservedJob != null) {
      out.add(reservedJob);
    }
    Map<Address, Iterator<Waiting>> rest = new HashMap<>();
    TreeSet<Turn> turns = new TreeSet<>(Turn.ORDER);
    byConsumer.forEach((consumer, jobs) -> {
      rest.put(consumer, jobs.values().stream().filter(job -> !job.equals(reservedJob)).iterator());
      turns.add(new Turn(share.start(consumer), consumer));
    });
    while (!turns.isEmpty()) {
      Turn turn = turns.removeFirst();
      Iterator<Waiting> jobs = Objects.requireNonNull(rest.get(turn.consumer()));
      if (jobs.hasNext()) {
        Waiting job = jobs.next();
        out.add(job);
        turns.add(new Turn(turn.start() + FairShare.cost(job.request()), turn.consumer()));
      }
    }
    return out;
  }

  /** Returns the queued jobs in order of arrival. */
  public List<Waiting> waiting() {
    return List.copyOf(byId.values());
  }

  private record Turn(long start, Address consumer) {
    static final Comparator<Turn> ORDER =
        Comparator.comparingLong(Turn::start).thenComparing(Turn::consumer);
  }

  private Optional<Placed> serve(
      Address consumer, OfferBook book, Moment now, Set<Request> refused) {
    int examined = 0;
    for (Waiting job : byConsumer.getOrDefault(consumer, Map.of()).values()) {
      if (++examined > EXAMINED_MAX) {
        break;
      }
      if (refused.contains(job.request())) {
        continue; // Capacity only shrinks during a drain, so this request would fail again.
      }
      Optional<OfferView> offer = book.tryTake(job.request(), now);
      if (offer.isPresent()) {
        return Optional.of(settle(job, offer.get(), book));
      }
      refused.add(job.request());
    }
    return Optional.empty();
  }

  private Placed settle(Waiting job, OfferView offer, OfferBook book) {
    share.charge(job.consumer(), FairShare.cost(job.request()));
    remove(job.id(), book);
    return new Placed(job, offer);
  }

  private void serveFavoured(OfferBook book, Moment now, List<Placed> out) {
    Waiting job = reservedJob;
    if (job == null) {
      return;
    }
    if (!book.isSetAside(kept, job.request())) {
      book.endSetAside(kept);
      reservedJob = null; // The reserved node is gone, or no longer matches the request.
      return;
    }
    book.takeSetAside(kept, job.request(), now)
        .ifPresent(offer -> out.add(settle(job, offer, book)));
  }

  /**
   * Reserves a node for the oldest job that has waited {@code reserveAfterMs} and that some node
   * could run. Does nothing if a node is already reserved.
   */
  private void favour(OfferBook book, Moment now) {
    if (reservedJob != null) {
      return;
    }
    Set<Request> hopeless = new HashSet<>();
    for (Waiting job : byId.values()) {
      if (now.ms() - job.sinceMs() < reserveAfterMs || hopeless.contains(job.request())) {
        continue;
      }
      Optional<Address> node = book.setAside(job.request(), now);
      if (node.isPresent()) {
        reservedJob = job;
        kept = node.get();
        return;
      }
      hopeless.add(job.request());
    }
  }
}
