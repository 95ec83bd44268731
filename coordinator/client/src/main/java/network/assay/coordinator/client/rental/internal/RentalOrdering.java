package network.assay.coordinator.client.rental.internal;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.JobStatus;
import network.assay.coordinator.client.OrderFollower;
import network.assay.coordinator.client.OwnerWish;
import network.assay.coordinator.client.rental.internal.RentalClient.Reservation;
import tools.jackson.databind.JsonNode;

/** Orders a rental, and orders it again while its device is lost before any payment. */
record RentalOrdering(RentalClient client, Consumer<String> say) {
  private static final int TRIES_MAX = 4;
  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(45);

  /** The coordinator drops a silent device's offer, and its agent repeats it every 15 seconds. */
  private static final Duration OFFER_TIMEOUT = Duration.ofSeconds(30);

  /** An order's device and its volume's space were free a moment before these refusals. */
  private static final Set<String> JUST_TAKEN =
      Set.of("NO_OFFER", "UNKNOWN_INPUT_KEY", "QUOTA_EXCEEDED");

  /** Returns once the order is open on chain, or has taken long to open. */
  RentalFile order(
      List<JobRequest> forms,
      Function<List<JobRequest>, Reservation> reserve,
      Consumer<RentalFile> onSent)
      throws IOException {
    Set<Address> silent = new HashSet<>();
    for (int tries = 1; ; tries++) {
      client.orders().sendFiles(forms.getFirst());
      List<JobRequest> wanted = othersFirst(forms, silent);
      Reservation reserved =
          silent.isEmpty() ? reserve.apply(wanted) : awaitOffer(() -> reserve.apply(wanted));
      String problem = "The chosen machine was just taken.";
      if (send(reserved)) {
        onSent.accept(reserved.rental());
        if (!awaitLoss(reserved.rental())) {
          return reserved.rental();
        }
        client.store().delete(reserved.rental());
        silent.add(reserved.provider());
        problem = "The provider did not take the order.";
      }
      if (tries == TRIES_MAX) {
        throw new ConsumerException(
            "NO_OFFER", "%s Nothing was paid for any of %d orders.".formatted(problem, TRIES_MAX));
      }
      say.accept(problem + " Nothing was paid. Ordering again.");
    }
  }

  private static Reservation awaitOffer(Supplier<Reservation> reserve) {
    long endNs = System.nanoTime() + OFFER_TIMEOUT.toNanos();
    while (true) {
      try {
        return reserve.get();
      } catch (ConsumerException e) {
        if (!e.reason().equals("NO_OFFER") || System.nanoTime() - endNs > 0) {
          throw e;
        }
        LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(3));
      }
    }
  }

  /** A provider that did not take an order is asked again only if no other fits. */
  private static List<JobRequest> othersFirst(List<JobRequest> forms, Set<Address> silent) {
    Stream<JobRequest> others =
        forms.stream()
            .filter(form -> !silent.isEmpty() && form.hardware().owners().only().isZero())
            .map(form -> {
              Set<Address> excluded = new HashSet<>(form.hardware().owners().not());
              excluded.addAll(silent);
              return form.ownedBy(new OwnerWish(Address.ZERO, excluded));
            });
    return Stream.concat(others, forms.stream()).toList();
  }

  private boolean send(Reservation reserved) throws IOException {
    try {
      client.send(reserved);
      return true;
    } catch (ConsumerException e) {
      if (!JUST_TAKEN.contains(e.reason())) {
        throw e;
      }
      return false;
    }
  }

  /** Whether the order ends without having opened. If that is unknown, it may still be paid for. */
  private boolean awaitLoss(RentalFile rental) {
    long endNs = System.nanoTime() + OPEN_TIMEOUT.toNanos();
    try {
      JobStatus job = client.orders().status(rental.orderHash());
      while (job.newest().metered().isEmpty() && !job.settled() && System.nanoTime() - endNs < 0) {
        OrderFollower.pause();
        job = client.orders().status(rental.orderHash());
      }
      return job.state().equals("UNPLACED") && !wasStopped(rental);
    } catch (ConsumerException e) {
      if (!RentalClient.isTemporary(e)) {
        throw e;
      }
      return false;
    }
  }

  /** Another command of the wallet may have stopped it meanwhile. */
  private boolean wasStopped(RentalFile rental) {
    JsonNode timeline =
        client.api().get("/v1/jobs/" + rental.orderHash()).at("/attempts/0/timeline");
    return timeline.findValuesAsString("what").contains("STOPPED");
  }
}
