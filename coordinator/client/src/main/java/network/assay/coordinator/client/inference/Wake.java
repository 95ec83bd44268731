package network.assay.coordinator.client.inference;

import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.internal.SessionWake;
import network.assay.oracle.inference.workload.RequestRefused;

/**
 * One wake of a sleeping offer. It needs an open session, and signs nothing that can be charged.
 *
 * @param model as the request names it
 * @param costMax of the request that will follow
 */
record Wake(Purchase.Context client, String model, ModelOffer offer, BigInteger costMax) {
  /** The wait is this multiple of the time that the offer states, within the bounds. */
  private static final int WAIT_FACTOR = 3;

  private static final Duration WAIT_MIN = Duration.ofSeconds(30);
  private static final Duration WAIT_MAX = Duration.ofMinutes(9);

  /** A device withdraws the offer if the model fails to start. */
  private static final Duration ABSENT_MAX = Duration.ofSeconds(15);

  private static final Duration POLL = Duration.ofMillis(500);
  private static final Duration PROGRESS_PERIOD = Duration.ofSeconds(10);

  /**
   * Returns once the offer is awake at no higher price.
   *
   * @param requireCaller throws if nobody waits any more
   * @param timeLeft of the request's whole wait
   */
  void await(Runnable requireCaller, Duration timeLeft) throws InterruptedException {
    Reservation reservation = new Funding(client, offer, costMax, 1).reserve(true);
    try {
      Instant sentAt = send(reservation.session());
      Instant deadline = client.sleepers().beginWait(offer, sentAt, waitLimit());
      ModelOffer awake = poll(requireCaller, deadline, timeLeft);
      if (!offer.prices().covers(awake.prices())) {
        client.sleepers().raisedPrice(offer);
        client.budget().retire(reservation.session());
        throw failure("raised its price after the wake");
      }
      client.sleepers().woke(offer);
    } finally {
      client.budget().cancel(reservation);
      client.offers().forget(model);
    }
  }

  /** Wakes it for later requests. */
  void startInBackground() {
    Thread.startVirtualThread(() -> {
      try {
        Reservation reservation = new Funding(client, offer, costMax, 1).reserve(false);
        try {
          Instant _ = send(reservation.session());
        } finally {
          client.budget().cancel(reservation);
        }
      } catch (RequestRefused _) {
        client.sleepers().pause(offer);
      }
    });
  }

  /** Returns the time from which the device has kept the request waiting. */
  private Instant send(PaidSession session) {
    try {
      Instant sentAt = now();
      call(new SessionWake(session.id, sentAt.getEpochSecond()), session);
      return sentAt;
    } catch (RuntimeException e) {
      client.budget().retire(session);
      throw e;
    }
  }

  /** A wake holds nothing of the request, so no refusal can be the request's fault. */
  private void call(SessionWake wake, PaidSession session) {
    try {
      client.api().wake(wake, wake.sign(client.domain(), session.key));
    } catch (RequestRefused refused) {
      if (Errors.isDevicesFault(refused) || isWorthRepeating(refused)) {
        throw refused;
      }
      throw failure("was not woken (%s: %s)".formatted(refused.code(), refused.getMessage()));
    }
  }

  /** Whether a second wake could succeed. A device can fake these codes, so there is no third. */
  static boolean isWorthRepeating(RequestRefused refused) {
    return Errors.SESSION_OVER.contains(refused.code()) || Errors.isOutage(refused);
  }

  private Duration waitLimit() {
    return Duration.ofSeconds(
        Math.clamp((long) WAIT_FACTOR * offer.wakeS(), WAIT_MIN.toSeconds(), WAIT_MAX.toSeconds()));
  }

  private ModelOffer poll(Runnable requireCaller, Instant deadline, Duration timeLeft)
      throws InterruptedException {
    Instant start = now();
    Instant end = Collections.min(List.of(deadline, start.plusSeconds(timeLeft.toSeconds() + 1)));
    Instant reportAt = start;
    Instant listedAt = start;
    while (now().isBefore(end)) {
      Optional<ModelOffer> listed = client.offers().current(offer);
      if (listed.filter(each -> !each.isAsleep()).isPresent()) {
        return listed.get();
      }
      if (listed.isPresent()) {
        listedAt = now();
      } else if (now().isAfter(listedAt.plus(ABSENT_MAX))) {
        break;
      }
      if (!now().isBefore(reportAt)) {
        report(Duration.between(now(), end));
        reportAt = now().plus(PROGRESS_PERIOD);
      }
      requireCaller.run();
      Thread.sleep(POLL);
    }
    Duration waited = Duration.between(start, now());
    throw failure("did not wake the model within " + waited.toSeconds() + " s");
  }

  private void report(Duration left) {
    client
        .settings()
        .warnings
        .accept(
            "Waking %s on device %s. That took %d s last time, and the request waits %d s more at most."
                .formatted(model, offer.device(), offer.wakeS(), left.toSeconds()));
  }

  private RequestRefused failure(String what) {
    return new RequestRefused(
        503,
        Errors.WAKE_FAILED,
        "",
        "Device %s %s. Nothing was paid.".formatted(offer.device(), what));
  }

  private Instant now() {
    return client.settings().clock.instant();
  }
}
