package network.assay.coordinator.client.inference;

import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.service.Amounts;
import network.assay.oracle.inference.routing.Router;
import network.assay.oracle.inference.workload.RequestRefused;

/**
 * Divides the consumer's budget among sessions and requests.
 *
 * <p>The sum of all sessions' liabilities never exceeds the budget. The contract limits a session
 * to its deposit, and the oracles limit a request to its signed maximum, so this holds whatever the
 * coordinator and the devices say.
 */
final class Budget {
  /** The most that a first session takes, unless its requests need more. */
  private static final BigInteger DEPOSIT_USUAL_MAX = BigInteger.valueOf(1_000_000);

  private static final BigInteger REQUESTS_PER_DEPOSIT = BigInteger.valueOf(8);

  /** A part of a session's deposit that one request may spend. */
  record Reservation(PaidSession session, BigInteger amountMax) {}

  private final BigInteger total;
  private final InstantSource clock;
  private final List<PaidSession> sessions = new ArrayList<>();
  private final List<PaidSession> toClose = new ArrayList<>();

  /** The final charges of sessions that are no longer tracked. */
  private BigInteger settled = BigInteger.ZERO;

  private BigInteger spent = BigInteger.ZERO;
  private boolean stopped;

  Budget(BigInteger total, InstantSource clock) {
    this.total = total;
    this.clock = clock;
  }

  /** What the responses with a receipt have cost. */
  synchronized BigInteger spent() {
    return spent;
  }

  /** The offers that have a session. */
  synchronized Set<Router.Target> inUse() {
    return live().map(session -> session.offer.target()).collect(Collectors.toSet());
  }

  /**
   * Drafts the next session for an offer whose newest one is running low or old. The caller opens
   * it.
   */
  synchronized Optional<PaidSession> prepareNext(
      ModelOffer offer,
      BigInteger costMax,
      int devices,
      Function<BigInteger, PaidSession> newSession) {
    boolean lasts =
        of(offer)
            .anyMatch(session ->
                session.room().compareTo(session.terms.budget().shiftRight(2)) > 0
                    && clock.instant().isBefore(session.renewAt));
    BigInteger deposit = lasts ? BigInteger.ZERO : deposit(offer, costMax, devices);
    if (lasts || stopped || free().compareTo(deposit.shiftLeft(1)) < 0) {
      return Optional.empty();
    }
    sessions.add(newSession.apply(deposit));
    return Optional.of(sessions.getLast());
  }

  /**
   * Reserves {@code costMax} in a session for the offer, or all that is left if that is less. Waits
   * while running requests hold what is missing.
   *
   * @param devices how many share the budget
   * @param cheapest a dearer offer gets neither the last of the budget nor another session's part
   * @param newSession drafts a session with the given deposit; the caller opens it
   */
  synchronized Reservation reserve(
      ModelOffer offer,
      BigInteger costMax,
      int devices,
      boolean cheapest,
      Function<BigInteger, PaidSession> newSession)
      throws InterruptedException {
    if (total.compareTo(offer.terms().depositMin()) < 0) {
      throw Errors.budgetBelow(offer.terms().depositMin());
    }
    while (!stopped) {
      retireIf(session -> clock.instant().isAfter(session.usableUntil));
      Optional<PaidSession> oldest =
          of(offer).filter(session -> session.room().compareTo(costMax) >= 0).findFirst();
      if (oldest.isPresent()) {
        return take(oldest.get(), costMax);
      }
      BigInteger free = free();
      BigInteger left = live().map(PaidSession::room).reduce(free, BigInteger::add);
      BigInteger amount = costMax.min(left).max(BigInteger.ONE);
      BigInteger depositMin = amount.max(offer.terms().depositMin());
      boolean isShort = left.compareTo(costMax.max(depositMin)) < 0;
      Optional<PaidSession> roomiest = of(offer).max(Comparator.comparing(PaidSession::room));
      BigInteger room = roomiest.map(PaidSession::room).orElse(BigInteger.ZERO);
      if (!cheapest && (isShort || free.compareTo(depositMin) < 0)) {
        throw Errors.insufficientQuota();
      }
      // A running request will return most of its reservation, which saves the gas of a new
      // session.
      if ((isShort || free.compareTo(depositMin) < 0)
          && (isShort ? sessions.stream() : of(offer)).anyMatch(session -> session.running > 0)) {
        wait();
      } else if (room.signum() > 0 && (room.equals(left) || left.compareTo(depositMin) < 0)) {
        return take(roomiest.orElseThrow(), room);
      } else if (free.compareTo(depositMin) >= 0) {
        PaidSession session = newSession.apply(deposit(offer, costMax, devices).min(free));
        sessions.add(session);
        return take(session, amount);
      } else if (left.compareTo(depositMin) >= 0) {
        retire(live().min(Comparator.comparing(session -> session.lastUsed)).orElseThrow());
      } else {
        throw Errors.insufficientQuota();
      }
    }
    throw Errors.stopping();
  }

  private Stream<PaidSession> of(ModelOffer offer) {
    return live()
        .filter(session -> session.offer.device().equals(offer.device()))
        .filter(session -> session.offer.model().equals(offer.model()))
        .filter(session -> session.offer.prices().equals(offer.prices()))
        .filter(session -> session.offer.enclave().equals(offer.enclave()))
        .filter(session -> session.offer.rules().equals(offer.rules()));
  }

  private BigInteger free() {
    return sessions.stream()
        .map(PaidSession::liability)
        .reduce(total.subtract(settled), BigInteger::subtract);
  }

  /**
   * A deposit is twice what the offer's sessions have used, within each device's share of the
   * budget.
   */
  private BigInteger deposit(ModelOffer offer, BigInteger costMax, int devices) {
    BigInteger used =
        of(offer).map(session -> session.used).reduce(BigInteger.ZERO, BigInteger::add);
    BigInteger share = total.divide(BigInteger.valueOf(Math.max(4, 2L * devices)));
    BigInteger concurrent =
        costMax.multiply(REQUESTS_PER_DEPOSIT).min(share.add(BigInteger.ONE).shiftLeft(2));
    return share
        .min(DEPOSIT_USUAL_MAX.max(used.shiftLeft(1)))
        .max(concurrent)
        .max(costMax)
        .max(offer.terms().depositMin());
  }

  private Reservation take(PaidSession session, BigInteger amount) {
    session.used = session.used.add(amount);
    session.running++;
    session.lastUsed = clock.instant();
    return new Reservation(session, amount);
  }

  /** The request no longer runs. Its maximum stays reserved until its cost is known. */
  synchronized void finish(Reservation reservation) {
    reservation.session().running--;
    reservation.session().lastUsed = clock.instant();
    notifyAll();
  }

  /** The device signed this cost, or the request was never signed and the cost is zero. */
  synchronized void charge(Reservation reservation, BigInteger cost) {
    PaidSession session = reservation.session();
    session.used = session.used.subtract(reservation.amountMax()).add(cost);
    spent = spent.add(cost);
    notifyAll();
  }

  /** A request was charged although it was refused. Its session is already liable for it. */
  synchronized void count(BigInteger cost) {
    spent = spent.add(cost);
  }

  /** The coordinator says that the request was not served. */
  synchronized void refuse(Reservation reservation) {
    charge(reservation, BigInteger.ZERO);
    reservation.session().refused = reservation.session().refused.add(reservation.amountMax());
  }

  /** No further request uses this session. */
  synchronized void retire(PaidSession session) {
    if (!session.retired) {
      session.retired = true;
      toClose.add(session);
      notifyAll();
    }
  }

  /** Retires idle and old sessions, and hands over the retired ones in which no request runs. */
  synchronized List<PaidSession> takeFinished(Duration idleMax) {
    Instant now = clock.instant();
    retireIf(session ->
        now.isAfter(session.usableUntil)
            || (session.running == 0 && now.isAfter(session.lastUsed.plus(idleMax))));
    List<PaidSession> finished = toClose.stream().filter(each -> each.running == 0).toList();
    toClose.removeAll(finished);
    finished.stream()
        .filter(session -> session.refused.signum() == 0 && session.used.signum() == 0)
        .forEach(sessions::remove);
    return finished;
  }

  /** Retired sessions whose liability the chain may lower. */
  synchronized List<PaidSession> unsettled() {
    return sessions.stream().filter(each -> each.retired && each.running == 0).toList();
  }

  /** Replaces a closed session's liability with what the chain charged it. */
  synchronized void settle(PaidSession session, BigInteger charged) {
    if (sessions.remove(session)) {
      settled = settled.add(charged);
      notifyAll();
    }
  }

  /** Takes an amount for a job, or returns a negative one. */
  synchronized void spendElsewhere(BigInteger amount) {
    if (amount.compareTo(free()) > 0) {
      throw new RequestRefused(
          402,
          Errors.INSUFFICIENT_QUOTA,
          "",
          "This costs %s, but the budget has %s outside its sessions. Raise --budget."
              .formatted(Amounts.dollars(amount), Amounts.dollars(free())));
    }
    settled = settled.add(amount);
    notifyAll();
  }

  /** Refuses all further reservations. */
  synchronized void stop() {
    stopped = true;
    notifyAll();
  }

  private void retireIf(Predicate<PaidSession> condition) {
    live().filter(condition).toList().forEach(this::retire);
  }

  private Stream<PaidSession> live() {
    return sessions.stream().filter(session -> !session.retired);
  }
}
