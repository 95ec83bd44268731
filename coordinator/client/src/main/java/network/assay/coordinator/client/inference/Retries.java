package network.assay.coordinator.client.inference;

import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import network.assay.contracts.protocol.Address;
import network.assay.coordinator.client.keys.internal.Occupied;
import network.assay.oracle.inference.conversation.internal.Conversations;
import network.assay.oracle.inference.routing.Router;
import network.assay.oracle.inference.workload.RequestRefused;

/** Decides what follows each failure of one purchase: another attempt, a wait, or the error. */
final class Retries {
  private static final int FAILURES_MAX = 6;
  private static final Duration POLL = Duration.ofSeconds(1);

  /** The timeout of OpenAI's clients. */
  private static final Duration WAIT_MAX = Duration.ofMinutes(10);

  /** An agent that restarts can refuse requests shortly before its offer vanishes. */
  private static final int UNAVAILABLE_REPEATS_MAX = 3;

  /** A part of a purchase that can be repeated. */
  interface Step<T> {
    T run() throws InterruptedException;
  }

  private enum Next {
    FAIL,
    /** Counts towards the limit of failures. */
    RETRY,
    /** Nothing has failed, and the next attempt differs. */
    CONTINUE,
    /** The next attempt may upload the prompt again, so the pauses grow. */
    BACK_OFF,
    AWAIT_OFFER,
    RECONNECT
  }

  private final Purchase.Context client;
  private final Purchase.Caller caller;
  private final String model;
  private final Optional<Address> pinned;
  private final ProviderLimits limits;

  /** A request with a further model to try waits for no device that has refused or vanished. */
  private final boolean hasFallback;

  private final Backoff backoff;
  private final SignedRequests signed;
  private final Set<Address> failedOnce = new HashSet<>();
  private final Set<Address> excluded = new HashSet<>();
  private final Set<Address> wasFull = new HashSet<>();
  private Optional<RequestRefused> lastFailure = Optional.empty();

  /** Empty if the step failed before it had chosen a device. */
  private Optional<Next> learned = Optional.empty();

  private int reconnects;
  private int failures;
  private int unavailableRepeats;
  private int tooShort;
  private boolean exceedsUsageBound;
  private boolean forbidden;

  Retries(
      Purchase.Context client,
      Purchase.Caller caller,
      String model,
      Optional<Address> pinned,
      ProviderLimits limits,
      boolean hasFallback) {
    this.client = client;
    this.caller = caller;
    this.model = model;
    this.pinned = pinned;
    this.limits = limits;
    this.hasFallback = hasFallback;
    this.backoff = new Backoff(client.settings(), WAIT_MAX);
    this.signed = new SignedRequests(client.settings().clock);
  }

  <T> T run(Step<T> step) throws InterruptedException {
    while (true) {
      caller.require();
      learned = Optional.empty();
      try {
        return step.run();
      } catch (RequestRefused refused) {
        prepareRetry(refused);
      } catch (Occupied occupied) {
        backoff.requireTime(
            new RequestRefused(503, Router.BUSY, "", String.valueOf(occupied.getMessage())));
        occupied.await();
      }
    }
  }

  private void prepareRetry(RequestRefused refused) throws InterruptedException {
    Next next = learned.orElseGet(() -> afterSearch(refused));
    failures += next == Next.RETRY ? 1 : 0;
    if (next == Next.FAIL || forbidden || failures == FAILURES_MAX) {
      throw refused;
    }
    // That another device is too dear, or that a repeat came too late, says less than the
    // earlier failure.
    boolean saysLess = refused.status() == 402 || refused.code().equals(Errors.REQUEST_EXPIRED);
    RequestRefused cause = lastFailure.filter(_ -> saysLess).orElse(refused);
    backoff.requireTime(cause);
    if (learned.isPresent()) {
      lastFailure = Optional.of(cause);
    }
    reconnects = next == Next.RECONNECT ? reconnects + 1 : 0;
    switch (next) {
      case BACK_OFF -> backoff.pause(client.api().retryAfter());
      case AWAIT_OFFER -> client.settings().sleep.sleep(POLL);
      case RECONNECT -> backoff.awaitCoordinator(reconnects, refused);
      default -> {}
    }
  }

  /** The search for an offer repeats the last failure once no offer is left. */
  private Next afterSearch(RequestRefused refused) {
    if (lastFailure.equals(Optional.of(refused))) {
      return Next.FAIL;
    } else if (Errors.isOutage(refused)) {
      return Next.RECONNECT;
    } else if (Errors.isOverload(refused)) {
      return Next.BACK_OFF;
    }
    Predicate<ModelOffer> suits = offer -> allows(offer.device()) && limits.allows(offer);
    boolean lacksOffer =
        refused.code().equals(Errors.NO_OFFER) || refused.param().startsWith(ProviderLimits.FIELD);
    return lacksOffer && !hasFallback && client.offers().expects(model, suits)
        ? Next.AWAIT_OFFER
        : Next.FAIL;
  }

  /** Whether a failed search for an offer is worth repeating. */
  boolean isTemporary(RequestRefused refused) {
    return afterSearch(refused) != Next.FAIL;
  }

  /** Like {@link #learn}. A purchase wakes each device at most twice. */
  void learnFromWake(ModelOffer offer, RequestRefused refused) {
    learned = Optional.of(afterWake(offer, refused));
  }

  private Next afterWake(ModelOffer offer, RequestRefused refused) {
    client.offers().forget(model);
    if (Wake.isWorthRepeating(refused) && failedOnce.add(offer.device())) {
      return Next.RETRY;
    }
    if (Wake.isWorthRepeating(refused) || Errors.isDevicesFault(refused)) {
      client.sleepers().pause(offer);
    } else if (!Errors.NO_MONEY.contains(refused.code())) {
      return Errors.isOverload(refused) ? Next.BACK_OFF : Next.FAIL;
    }
    excluded.add(offer.device());
    return Next.RETRY;
  }

  /** Notes what a failure says about the device, and whether another attempt could help. */
  void learn(Attempt attempt, RequestRefused refused) {
    Address device = attempt.offer().device();
    if (mayBeRestarting(attempt, refused)) {
      unavailableRepeats++;
      signed.interrupted(device);
      client.offers().forget(model);
      learned = Optional.of(Next.BACK_OFF);
      return;
    }
    signed.refused(device, refused);
    boolean isFull = refused.code().equals(Router.BUSY) || Errors.isOverload(refused);
    learned = Optional.of(isFull ? afterFull(attempt, refused) : afterFailure(attempt, refused));
  }

  /**
   * If so, the session stays open. An absent device cannot confirm its total, so closing it would
   * lock the deposit for the notice period.
   */
  boolean mayBeRestarting(Attempt attempt, RequestRefused refused) {
    return refused.code().equals(Errors.DEVICE_UNAVAILABLE)
        && client.settings().restartWait.isPositive()
        && attempt.devices() == 1
        && !hasFallback
        && unavailableRepeats < UNAVAILABLE_REPEATS_MAX;
  }

  /** A failed slot sends the next attempts to other devices, if there are any. */
  private Next afterFull(Attempt attempt, RequestRefused refused) {
    Address device = attempt.offer().device();
    boolean isFirst = wasFull.add(device);
    if (refused.code().equals(Router.BUSY) && !attempt.queues()) {
      attempt.slot().full();
      return Next.CONTINUE;
    }
    // A device can imitate the coordinator's codes, so only the first one is believed.
    if (isFirst && !Errors.isDevicesFault(refused)) {
      return Next.BACK_OFF;
    }
    attempt.slot().fail();
    if (hasFallback && Errors.isDevicesFault(refused)) {
      excluded.add(device);
      return Next.RETRY;
    }
    return Next.BACK_OFF;
  }

  private Next afterFailure(Attempt attempt, RequestRefused refused) {
    Address device = attempt.offer().device();
    String code = refused.code();
    if (code.equals(Errors.REQUEST_EXPIRED) && lastFailure.isPresent()) {
      return signed.unanswered(device).isEmpty() ? Next.CONTINUE : afterFull(attempt, refused);
    } else if (code.equals(Errors.INSUFFICIENT_FUNDS)
        && signed.unanswered(device).isEmpty()
        && (client.budget().expectsFunds()
            || client.api().recallFunds(attempt.purchase().costMax(attempt.offer())))) {
      return Next.BACK_OFF;
    } else if (code.equals(Errors.AMOUNT_TOO_LOW)
        && attempt.purchase().hasUsageBound()
        && !exceedsUsageBound) {
      exceedsUsageBound = true;
    } else if (code.equals(RequestRefused.TOO_LONG)) {
      tooShort = Math.max(tooShort, attempt.offer().contextTokens());
    } else if (Errors.SESSION_OVER.contains(code) && failedOnce.add(device)) {
      client.offers().forget(model);
    } else if (code.equals(Conversations.NOT_CACHED)) {
      // A device that often withholds its discount must lose its rank.
      attempt.slot().fail();
    } else if (Errors.NO_MONEY.contains(code)) {
      excluded.add(device);
    } else if (Errors.isDevicesFault(refused)) {
      excluded.add(device);
      client.offers().forget(model);
      attempt.slot().fail();
    } else {
      return Errors.isOutage(refused) ? afterOutage(attempt) : Next.FAIL;
    }
    return Next.RETRY;
  }

  /** In a real outage, the listing would have failed by now. A device can imitate the code. */
  private Next afterOutage(Attempt attempt) {
    if (reconnects > Backoff.QUICK_RECONNECTS) {
      attempt.slot().fail();
    }
    return Next.RECONNECT;
  }

  boolean allows(Address device) {
    return !excluded.contains(device)
        && signed.allows(device)
        && pinned.orElse(device).equals(device);
  }

  boolean wasFull(Address device) {
    return wasFull.contains(device);
  }

  /** The longest context that the request has exceeded. */
  int tooShort() {
    return tooShort;
  }

  /** Whether a device has counted more tokens than the workload's bound. */
  boolean exceedsUsageBound() {
    return exceedsUsageBound;
  }

  Optional<RequestRefused> lastFailure() {
    return lastFailure;
  }

  void noteIfFirst(RequestRefused failure) {
    lastFailure = lastFailure.or(() -> Optional.of(failure));
  }

  /** The caller has a part of the answer, so no other may start. */
  void forbid() {
    forbidden = true;
  }

  boolean areForbidden() {
    return forbidden;
  }

  SignedRequests signed() {
    return signed;
  }

  Duration timeLeft() {
    return backoff.timeLeft();
  }
}
