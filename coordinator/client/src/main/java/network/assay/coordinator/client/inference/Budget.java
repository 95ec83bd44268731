package network.assay.coordinator.client.inference;

import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.Amounts;
import network.assay.coordinator.client.keys.internal.Occupied;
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

  /** A smaller session would be used up before it is worth its gas. */
  private static final BigInteger DEPOSIT_USUAL_MIN = BigInteger.valueOf(100_000);

  private static final BigInteger REQUESTS_PER_DEPOSIT = BigInteger.valueOf(8);

  /** A closed session's rest is normally back in the wallet within this time. */
  private static final Duration REFUND_TIME = Duration.ofSeconds(30);

  /** A session that is unused for this long gives its money to any request that lacks some. */
  private static final Duration UNUSED_TIME = Duration.ofMinutes(10);

  private final WalletFunds wallet;
  private final BigInteger total;
  private final InstantSource clock;
  private final List<PaidSession> sessions = new ArrayList<>();
  private final List<PaidSession> toClose = new ArrayList<>();
  private final Set<Bytes32> modelsAsked = new HashSet<>();

  /** The final charges of sessions that are no longer tracked. */
  private BigInteger settled = BigInteger.ZERO;

  /** What can be deposited once the sessions that were closed for their money are refunded. */
  private BigInteger freeAfterRefunds = BigInteger.ZERO;

  private BigInteger spent = BigInteger.ZERO;
  private Instant refundExpectedUntil = Instant.MIN;
  private CountDownLatch nextFinish = new CountDownLatch(1);
  private boolean stopped;

  Budget(BigInteger total, WalletFunds wallet, InstantSource clock) {
    this.wallet = wallet;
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
    if (lasts
        || stopped
        || wallet.depositMax().isPresent()
        || wallet.affordable(free()).compareTo(deposit.shiftLeft(1)) < 0) {
      return Optional.empty();
    }
    sessions.add(newSession.apply(deposit));
    return Optional.of(sessions.getLast());
  }

  /**
   * Reserves {@code costMax} in a session for the offer, or all that is left if that is less.
   * Throws {@link Occupied} while running requests hold what is missing.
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
      Function<BigInteger, PaidSession> newSession) {
    if (total.compareTo(offer.terms().depositMin()) < 0) {
      throw Errors.budgetBelow(offer.terms().depositMin());
    }
    modelsAsked.add(offer.model());
    while (!stopped) {
      Optional<Reservation> inOpenSession = takeFromOldest(offer, costMax);
      if (inOpenSession.isPresent()) {
        return inOpenSession.get();
      }
      BigInteger free = wallet.affordable(free());
      BigInteger freeSoon = freeSoon();
      BigInteger left = freeSoon.add(inSessions());
      BigInteger amount = costMax.min(left).max(BigInteger.ONE);
      BigInteger depositMin = amount.max(offer.terms().depositMin());
      boolean isShort = left.compareTo(costMax.max(depositMin)) < 0;
      Optional<PaidSession> roomiest = of(offer).max(Comparator.comparing(PaidSession::room));
      BigInteger room = roomiest.map(PaidSession::room).orElse(BigInteger.ZERO);
      boolean mustReclaim = freeSoon.compareTo(depositMin) < 0;
      if (mustReclaim && !isShort && reclaimIdle(UNUSED_TIME)) {
        continue;
      }
      if (!cheapest && (isShort || free.compareTo(depositMin) < 0)) {
        throw insufficient(costMax.max(depositMin));
      }
      // A running request will return most of its reservation, which saves the gas of a new
      // session.
      if ((isShort || free.compareTo(depositMin) < 0)
          && (isShort ? sessions.stream() : of(offer)).anyMatch(session -> session.running > 0)) {
        throw occupied();
      } else if (room.signum() > 0 && (room.equals(left) || left.compareTo(depositMin) < 0)) {
        return take(roomiest.orElseThrow(), room);
      } else if (free.compareTo(depositMin) >= 0) {
        PaidSession session = newSession.apply(deposit(offer, costMax, devices).min(free));
        sessions.add(session);
        freeAfterRefunds = BigInteger.ZERO;
        return take(session, amount);
      } else if (mustReclaim && left.compareTo(depositMin) >= 0) {
        reclaim(live().min(Comparator.comparing(session -> session.lastUsed)).orElseThrow());
      } else {
        throw insufficient(costMax.max(depositMin));
      }
    }
    throw Errors.stopping();
  }

  /**
   * Retires the least recently used session for its money, if no request has run in it for this
   * long. Returns whether there was one.
   */
  synchronized boolean reclaimIdle(Duration idleMin) {
    Instant usedUntil = clock.instant().minus(idleMin);
    Optional<PaidSession> idle =
        live()
            .filter(session -> session.running == 0 && !session.lastUsed.isAfter(usedUntil))
            .min(Comparator.comparing(session -> session.lastUsed));
    idle.ifPresent(this::reclaim);
    return idle.isPresent();
  }

  private void reclaim(PaidSession session) {
    freeAfterRefunds = freeSoon().add(session.room());
    retire(session);
  }

  /** Counts refunds that are under way, or a small wallet would close all of its sessions. */
  private BigInteger freeSoon() {
    BigInteger now = wallet.affordable(free());
    return clock.instant().isBefore(refundExpectedUntil)
        ? freeAfterRefunds.min(free()).max(now)
        : now;
  }

  /** The offer as it was for the newest of its sessions whose prices are still allowed. */
  synchronized Optional<ModelOffer> ofOpenSession(ModelOffer offer, Predicate<ModelOffer> allowed) {
    return of(offer).map(session -> session.offer).filter(allowed).reduce((_, newer) -> newer);
  }

  /** Like {@link #reserve}, but without a new session. */
  synchronized Reservation reserveInOpenSession(ModelOffer offer, BigInteger costMax) {
    if (stopped) {
      throw Errors.stopping();
    }
    boolean isInUse = of(offer).anyMatch(session -> session.running > 0);
    return takeFromOldest(offer, costMax)
        .orElseThrow(() -> isInUse ? occupied() : Errors.earlierPriceIsOver());
  }

  /**
   * Keeps a conversation in its session, because oracles read its prefix again for each one. If
   * that is full, it moves to the roomiest, where it displaces no other.
   */
  synchronized Optional<Reservation> reserveForRun(
      ModelOffer offer, BigInteger costMax, Bytes32 own) {
    return withRoom(offer, costMax)
        .filter(session -> !stopped && session.isOpen())
        .max(
            Comparator.comparing((PaidSession session) -> session.id.equals(own))
                .thenComparing(PaidSession::room))
        .map(session -> take(session, costMax));
  }

  synchronized Occupied occupied() {
    return new Occupied("the budget or the wallet's balance", nextFinish);
  }

  private Optional<Reservation> takeFromOldest(ModelOffer offer, BigInteger costMax) {
    return withRoom(offer, costMax).findFirst().map(session -> take(session, costMax));
  }

  private Stream<PaidSession> withRoom(ModelOffer offer, BigInteger costMax) {
    retireIf(session -> clock.instant().isAfter(session.usableUntil));
    return of(offer).filter(session -> session.room().compareTo(costMax) >= 0);
  }

  private Stream<PaidSession> of(ModelOffer offer) {
    return live()
        .filter(session -> session.offer.device().equals(offer.device()))
        .filter(session -> session.offer.model().equals(offer.model()))
        // A device honours a session's prices for a while after it has raised its own.
        .filter(session -> offer.prices().covers(session.offer.prices()))
        .filter(session -> session.offer.enclave().equals(offer.enclave()))
        .filter(session -> session.offer.rules().equals(offer.rules()));
  }

  /**
   * The refusal of a request that the budget cannot pay. Sessions that hold money for failed
   * requests are closed, so that their devices state what they really cost.
   */
  synchronized RequestRefused insufficient(BigInteger needed) {
    BigInteger left = left();
    BigInteger spendable = spendable();
    retireIf(session -> session.running == 0 && session.reserved.signum() > 0);
    if (spendable.compareTo(left) < 0) {
      return Errors.insufficientFunds(spendable, needed);
    }
    BigInteger held =
        total
            .subtract(left)
            .subtract(settled)
            .subtract(
                sessions.stream()
                    .map(session -> session.used.subtract(session.reserved))
                    .reduce(BigInteger.ZERO, BigInteger::add));
    return Errors.insufficientQuota(left, needed, held);
  }

  /** What is left of the budget, whatever the wallet has. */
  synchronized BigInteger left() {
    return free().add(inSessions());
  }

  /** What requests can still reserve. */
  synchronized BigInteger spendable() {
    return wallet.affordable(free()).add(inSessions());
  }

  /** An equal part of the funds for each model that was asked, if there are several. */
  synchronized Optional<BigInteger> shareOfModel() {
    return Optional.of(modelsAsked.size())
        .filter(models -> models > 1)
        .map(models -> freeSoon().add(inSessions()).divide(BigInteger.valueOf(models)));
  }

  synchronized boolean hasRoom(ModelOffer offer, BigInteger costMax) {
    return of(offer).anyMatch(session -> session.room().compareTo(costMax) >= 0);
  }

  /** Whether a running request or a session that has just ended will soon return money. */
  synchronized boolean expectsFunds() {
    return clock.instant().isBefore(refundExpectedUntil)
        || sessions.stream().anyMatch(session -> session.running > 0 && session.isOpen());
  }

  private BigInteger inSessions() {
    return live().map(PaidSession::room).reduce(BigInteger.ZERO, BigInteger::add);
  }

  private BigInteger free() {
    return sessions.stream()
        .map(PaidSession::liability)
        .reduce(total.subtract(settled), BigInteger::subtract);
  }

  /**
   * A deposit is twice what the offer's sessions have used, within each device's share of the
   * budget. A first one is smaller if it must leave money for the sessions of other models.
   */
  private BigInteger deposit(ModelOffer offer, BigInteger costMax, int devices) {
    BigInteger used =
        of(offer).map(session -> session.used).reduce(BigInteger.ZERO, BigInteger::add);
    BigInteger funds = wallet.affordable(total).add(inSessions()).min(total);
    BigInteger share = funds.divide(BigInteger.valueOf(Math.max(4, 2L * devices)));
    int models = Math.max(1, modelsAsked.size());
    BigInteger usual = DEPOSIT_USUAL_MAX.min(funds.divide(BigInteger.valueOf(4L * models)));
    boolean expectsBursts = models == 1 || of(offer).mapToInt(session -> session.running).sum() > 1;
    BigInteger requests = expectsBursts ? REQUESTS_PER_DEPOSIT : BigInteger.TWO;
    BigInteger concurrent = costMax.multiply(requests).min(share.add(BigInteger.ONE).shiftLeft(2));
    BigInteger wanted = share.min(usual.max(used.shiftLeft(1))).max(concurrent);
    if (!expectsBursts) {
      BigInteger withMargin = costMax.add(costMax.shiftRight(2));
      wanted = wanted.max(DEPOSIT_USUAL_MIN).min(shareOfModel().orElseThrow().max(withMargin));
    }
    // Other replicas need a session too, and would otherwise close this one for its money.
    wanted = wallet.isHosted() ? wanted.min(funds.shiftRight(1)) : wanted;
    return wanted
        .min(wallet.depositMax().orElse(wanted))
        .max(costMax)
        .max(offer.terms().depositMin());
  }

  private Reservation take(PaidSession session, BigInteger amount) {
    session.running++;
    session.lastUsed = clock.instant();
    return new Reservation(session, amount);
  }

  /** The same signed request runs again. Returns false if its session takes no more requests. */
  synchronized boolean resume(Reservation reservation) {
    // Others may have taken its room since the refusal, and the device would end the session.
    if (!stopped && reservation.lacksRoom() && reservation.session().running > 0) {
      throw occupied();
    }
    if (stopped || reservation.session().retired) {
      return false;
    }
    reservation.become(Reservation.State.HELD);
    reservation.session().running++;
    return true;
  }

  /** The request no longer runs. Its maximum stays reserved until its cost is known. */
  synchronized void finish(Reservation reservation) {
    reservation.session().running--;
    reservation.session().lastUsed = clock.instant();
    nextFinish.countDown();
    nextFinish = new CountDownLatch(1);
  }

  /** The device signed this cost, or the request was never signed and the cost is zero. */
  synchronized void charge(Reservation reservation, BigInteger cost) {
    if (reservation.become(Reservation.State.CHARGED)) {
      reservation.session().used = reservation.session().used.add(cost);
      spent = spent.add(cost);
    }
  }

  /** Nothing was signed for it. */
  synchronized void cancel(Reservation reservation) {
    charge(reservation, BigInteger.ZERO);
    finish(reservation);
  }

  /** The coordinator says that the request was not served. */
  synchronized void refuse(Reservation reservation) {
    reservation.become(Reservation.State.REFUSED);
  }

  /** No further request uses this session. */
  synchronized void retire(PaidSession session) {
    if (!session.retired) {
      session.retired = true;
      if (session.isOpen()) {
        refundExpectedUntil = clock.instant().plus(REFUND_TIME);
      }
      toClose.add(session);
    }
  }

  synchronized void retireIdle(ModelOffer offer) {
    of(offer)
        .filter(session -> session.running == 0 && session.isOpen())
        .toList()
        .forEach(this::retire);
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

  /** Retired sessions whose liability the chain may have lowered since they were last read. */
  synchronized List<PaidSession> unsettled() {
    return sessions.stream()
        .filter(each -> each.retired && each.running == 0)
        .filter(PaidSession::isChargeDue)
        .toList();
  }

  /** Lowers a retired session's liability to what the chain allows. */
  synchronized void settle(PaidSession session, ChainView.Charge charge) {
    session.chargeMax = session.chargeMax.min(charge.most());
    if (charge.isFinal() && sessions.remove(session)) {
      settled = settled.add(charge.most());
    }
  }

  /** Takes an amount for a job, or returns a negative one. */
  synchronized void spendElsewhere(BigInteger amount) {
    boolean mayReclaim = amount.compareTo(freeSoon().add(inSessions())) <= 0;
    while (mayReclaim && amount.compareTo(freeSoon()) > 0) {
      mayReclaim = reclaimIdle(Duration.ZERO);
    }
    if (amount.compareTo(free()) > 0) {
      throw new RequestRefused(
          402,
          Errors.INSUFFICIENT_QUOTA,
          "",
          "This costs %s, but the budget has %s outside its sessions. Raise --budget."
              .formatted(Amounts.dollars(amount), Amounts.dollars(free())));
    }
    settled = settled.add(amount);
  }

  /** Refuses all further reservations. */
  synchronized void stop() {
    stopped = true;
  }

  private void retireIf(Predicate<PaidSession> condition) {
    live().filter(condition).toList().forEach(this::retire);
  }

  private Stream<PaidSession> live() {
    return sessions.stream().filter(session -> !session.retired);
  }
}
