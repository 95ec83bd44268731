package network.assay.coordinator.client;

import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Waits for a job's result. The job has several orders if it was reordered after a device failed.
 */
final class WorkFollower {
  private final OrderFollower orders;
  private final OrderStore store;
  private final WorkMover mover;
  private final CoordinatorApi api;

  WorkFollower(OrderFollower orders, OrderStore store, WorkMover mover, CoordinatorApi api) {
    this.api = api;
    this.orders = orders;
    this.store = store;
    this.mover = mover;
  }

  /** Waits for a result. {@code said} receives messages about reordering from another device. */
  JobStatus awaitResult(
      String id, Duration limit, Consumer<JobStatus> progress, Consumer<String> said) {
    long end = System.nanoTime() + limit.toNanos();
    String first = store.work(id.startsWith("0x") ? id : orders.status(id).orderHash()).getFirst();
    WorkMover.Watch moves = mover.watch(first, said);
    Map<String, OrderFollower.Watch> watches = new LinkedHashMap<>();
    ReceiptWait receipt = new ReceiptWait(api, System::nanoTime);
    JobStatus newest = orders.status(first);
    while (true) {
      for (String order : store.work(first)) {
        var _ = watches.computeIfAbsent(order, hash -> orders.new Watch(hash, progress));
      }
      Poll poll = poll(List.copyOf(watches.values()));
      newest = poll.seen().isEmpty() ? newest : poll.seen().getLast();
      Optional<JobStatus> delivered =
          poll.seen().stream().filter(JobStatus::isDelivered).findFirst();
      if (delivered.isPresent() || poll.isOver()) {
        mover.forget(first);
        return delivered.orElse(newest);
      }
      requireWanted(watches.values());
      receipt.check(newest);
      if (System.nanoTime() > end) {
        throw OrderFollower.stillOpen(newest, limit);
      }
      moves.step(poll.seen());
      OrderFollower.pause();
    }
  }

  private static void requireWanted(Collection<OrderFollower.Watch> watches) {
    if (watches.stream().allMatch(OrderFollower.Watch::isAbandoned)) {
      throw new ConsumerException(
          "ENDED_BY_WALLET",
          "The wallet has stopped this job. To see when it is refunded, run assay wallet balance.");
    }
  }

  /**
   * The result of polling all orders for the same work once.
   *
   * @param missed whether polling an order, or accepting its result, failed
   */
  private record Poll(List<JobStatus> seen, boolean missed) {
    boolean isOver() {
      return !missed && seen.stream().allMatch(JobStatus::isOver);
    }
  }

  /** Polls each order. If there are several, one failure does not end the wait for the others. */
  private static Poll poll(List<OrderFollower.Watch> watches) {
    List<JobStatus> seen = new ArrayList<>();
    boolean missed = false;
    for (OrderFollower.Watch watch : watches) {
      try {
        seen.add(watch.poll());
      } catch (ConsumerException e) {
        if (watches.size() == 1 || e.reason().equals("INTERRUPTED")) {
          throw e;
        }
        // UNKNOWN_JOB means that the order was signed but never sent, which is not a failure.
        missed |= !e.reason().equals("UNKNOWN_JOB");
      }
    }
    return new Poll(seen, missed);
  }

  WorkAccount account(String orderHash) {
    List<WorkAccount.Part> parts = new ArrayList<>();
    for (String order : store.work(orderHash)) {
      BigInteger amount =
          store.known(order).map(file -> file.toOrder().amount()).orElse(BigInteger.ZERO);
      sent(() -> Optional.of(orders.status(order)))
          .ifPresent(status -> parts.add(WorkAccount.Part.of(status, amount)));
    }
    return new WorkAccount(parts);
  }

  /**
   * Applies a lookup to an order and to the others for the same work, and returns the first hit.
   */
  <T> Optional<T> find(String orderHash, Function<String, Optional<T>> of) {
    List<String> work = store.work(orderHash);
    if (work.size() == 1) {
      return of.apply(orderHash);
    }
    // Once one container's result is accepted, the other orders' results are ignored.
    List<String> asked = new ArrayList<>(store.chosen(orderHash).map(List::of).orElse(work));
    if (asked.remove(orderHash)) {
      asked.addFirst(orderHash);
    }
    // Prefer paid orders: an abandoned order can get a receipt, but has no result.
    List<String> paid = asked.stream().filter(this::isPaid).toList();
    return (paid.isEmpty() ? asked : paid)
        .stream().flatMap(one -> sent(() -> of.apply(one)).stream()).findFirst();
  }

  private boolean isPaid(String order) {
    return sent(() -> Optional.of(orders.status(order)))
        .filter(status -> status.newest().isPaid())
        .isPresent();
  }

  /** Runs a lookup, and returns empty for an order that was signed but never sent. */
  private static <T> Optional<T> sent(Supplier<Optional<T>> asked) {
    try {
      return asked.get();
    } catch (ConsumerException e) {
      if (e.reason().equals("UNKNOWN_JOB")) {
        return Optional.empty();
      }
      throw e;
    }
  }
}
