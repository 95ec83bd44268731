package network.assay.coordinator.app.vouchers;

import static network.assay.coordinator.app.problem.RefusedException.conflict;
import static network.assay.coordinator.app.problem.RefusedException.malformed;

import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.MarketCalls.Payment;
import network.assay.contracts.client.assay.RateFacts;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.contracts.protocol.payment.PaymentMethods;
import network.assay.contracts.protocol.payment.Sessions;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.orders.Deposits;
import network.assay.coordinator.app.orders.OrderGas;
import network.assay.coordinator.app.pay.Unpaid;
import network.assay.coordinator.app.pay.Work;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Call;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Outbox;
import network.assay.coordinator.app.store.SessionRows;
import network.assay.coordinator.app.store.SessionRows.Session;
import network.assay.coordinator.app.store.SessionRows.State;
import network.assay.coordinator.app.vouchers.SessionDevices.Standing;
import network.assay.coordinator.pay.Fault;
import network.assay.coordinator.pay.Requirements;
import network.assay.coordinator.pay.SessionPayment;
import network.assay.coordinator.pay.Tickets;
import org.springframework.util.function.SingletonSupplier;

/**
 * Opens sessions. One wallet signature moves funds into the RateMarket's escrow for one provider,
 * which has accepted the session. Unused funds are refunded when the session ends.
 */
public final class PaymentSessionService {
  /** A proposed Order pays for this many requests. The client may change the Order's amount. */
  private static final BigInteger REQUESTS = BigInteger.valueOf(1_000);

  private static final long ORDER_S = 240;
  private static final long RUN_S = 3_600;

  /** A fee limit of 100 %, in basis points. The provider pays the fee, not the consumer. */
  private static final int ANY_FEE = 10_000;

  private final Database database;
  private final Chain chain;
  private final SessionDevices devices;
  private final BigInteger depositMin;
  private final BiConsumer<SessionPayment.Opening, Bytes32> deposits;
  private final LongSupplier clockMs;
  private final Runnable wake;
  private final SingletonSupplier<Eip712Domain> domain;
  private final SecureRandom random = new SecureRandom();

  /**
   * @param depositMin in base units; a smaller session is not worth the gas of opening and settling
   *     it
   * @param deposits waits until an Order's deposit address is funded, and throws if it is not
   * @param wake called after a transaction is added to the outbox
   */
  public PaymentSessionService(
      Database database,
      Chain chain,
      SessionDevices devices,
      BigInteger depositMin,
      BiConsumer<SessionPayment.Opening, Bytes32> deposits,
      LongSupplier clockMs,
      Runnable wake) {
    this.deposits = deposits;
    this.database = database;
    this.chain = chain;
    this.devices = devices;
    this.depositMin = depositMin;
    this.clockMs = clockMs;
    this.wake = wake;
    // The EIP-712 domain is computed lazily, because it exists only if a RateMarket is deployed.
    this.domain = SingletonSupplier.of(() -> Sessions.domain(chain.deployment().markets()));
  }

  Eip712Domain domain() {
    return domain.obtain();
  }

  String network() {
    return Requirements.network(chain.deployment().chainId());
  }

  /** Quotes one request of a new session, or returns empty if no device serves this model. */
  public Optional<Requirements> price(Address payer, Bytes32 model) {
    return devices.cheapest(model).map(standing -> price(payer, model, standing));
  }

  /** Quotes one request of a new session, or returns empty if its device cannot do this work. */
  Optional<Requirements> price(Address payer, Work work) {
    return devices
        .cheapest(work.modelHash())
        .filter(standing -> takes(standing.offer().device(), work))
        .map(standing -> price(payer, work.modelHash(), standing));
  }

  private boolean takes(Address device, Work work) {
    return !work.hasLongPassages() || devices.takesLongPassages(device);
  }

  private Requirements price(Address payer, Bytes32 model, Standing standing) {
    Deployment at = chain.deployment();
    Order order = order(payer, model, standing, chain.nowS());
    SortedMap<String, String> extra = new TreeMap<>();
    extra.put(Requirements.FLOW, "escrow");
    extra.put("name", at.tokenName());
    extra.put("version", at.tokenVersion());
    extra.put("vault", at.vault().hex());
    extra.put("market", domain().verifyingContract().hex());
    extra.put("order", Hex.encode(order.words()));
    extra.put("minDeposit", depositMin.max(order.priceMax()).toString());
    Deposits.of(at)
        .ifPresent(addresses -> {
          extra.put("depositFactory", addresses.factory().hex());
          extra.put("depositCode", addresses.code().hex());
        });
    return new Requirements(
        SessionPayment.SCHEME,
        network(),
        standing.offer().price(),
        at.token(),
        chain.device(standing.offer().device()).provider(),
        ORDER_S,
        extra);
  }

  private Order order(Address payer, Bytes32 model, Standing standing, long nowS) {
    Offer offer = standing.offer();
    Chain.Bounds bounds = chain.bounds();
    long runS = Math.min(RUN_S, Math.min(offer.durationMaxS(), bounds.windowMaxS()));
    return new Order(
        payer,
        Sessions.specHash(model),
        standing.offerHash(),
        chain.self(),
        Bytes32.ZERO,
        0,
        Grade.ACCEPTED.code(),
        1,
        offer.price().multiply(REQUESTS).max(depositMin),
        offer.price(),
        ANY_FEE,
        1,
        nowS + ORDER_S,
        bounds.windowMinS(),
        runS,
        bounds.windowMinS(),
        Bytes32.ZERO,
        Address.ZERO,
        0,
        random.nextLong(Long.MAX_VALUE));
  }

  /**
   * Returns the existing session, or creates it and adds its opening transaction to the outbox.
   *
   * @throws Unpaid if the payment is invalid; nothing was sent
   */
  Session open(SessionPayment payment, Bytes32 model) {
    SessionPayment.Opening opening = payment.opening().orElseThrow();
    Order order = opening.order();
    Bytes32 orderHash = order.digest(domain());
    if (payment.jobId() != JobIds.metered(orderHash, 1)
        || !order.specHash().equals(Sessions.specHash(model))) {
      throw malformed("OTHER_SESSION", "The voucher, the order and the model do not match.");
    }
    Optional<Session> known = find(payment.jobId());
    if (known.isPresent()) {
      return known.get();
    }
    chain.requireGas();
    if (order.amount().compareTo(depositMin) < 0) {
      throw new Unpaid(
          order.consumer(),
          new Fault(
              "invalid_session_deposit_below_min_deposit",
              "expected at least " + depositMin + " in escrow, got " + order.amount()));
    }
    Standing standing =
        devices
            .cheapest(model)
            .filter(now -> now.offerHash().equals(order.offerHash()))
            .orElseThrow(() ->
                conflict(
                    "OFFER_GONE",
                    "The session's offer is no longer the best one. Repeat the request."));
    Call call = call(opening, orderHash, standing);
    Address device = standing.offer().device();
    Session session =
        new Session(
            payment.jobId(),
            order.consumer(),
            device,
            chain.device(device).provider(),
            model,
            standing.offer().price(),
            order.amount(),
            order.orderDeadline(),
            State.OPENING,
            Tickets.NONE,
            0,
            null,
            0);
    new OrderGas(chain, order, orderHash, opening.validBefore().longValueExact())
        .reserve(JobIds.text(session.jobId()));
    database.transaction(tx -> {
      long nowMs = clockMs.getAsLong();
      return SessionRows.add(tx, session, nowMs)
          && Outbox.add(
              tx,
              new Outbox.Entry(
                  key(session.jobId()), Outbox.Kind.OPEN_SESSION, session.jobId(), call),
              nowMs);
    });
    wake.run();
    return session;
  }

  private Call call(SessionPayment.Opening opening, Bytes32 orderHash, Standing standing) {
    Order order = opening.order();
    if (order.lane() == PaymentMethods.DEPOSIT) {
      deposits.accept(opening, orderHash);
    } else {
      requireSigned(opening, orderHash);
    }
    try {
      Call call =
          chain.openAccepted(
              order,
              new Payment(0, opening.validBefore().longValueExact(), opening.payment()),
              standing.offer(),
              Bytes32.ZERO,
              devices.open(standing.offer().device(), order).join());
      Optional<String> why = chain.wouldRevert(call);
      if (why.isPresent()) {
        throw new Unpaid(order.consumer(), new Fault("invalid_transaction_state", why.get()));
      }
      return call;
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  private void requireSigned(SessionPayment.Opening opening, Bytes32 orderHash) {
    Order order = opening.order();
    Deployment at = chain.deployment();
    PaymentAuthorization authorization =
        PaymentAuthorization.forOrder(
            order, orderHash, at.vault(), BigInteger.ZERO, opening.validBefore());
    Optional<Address> signer =
        Secp256k1.recover(authorization.digest(at.tokenDomain()), opening.payment());
    if (!signer.equals(Optional.of(order.consumer()))) {
      throw new Unpaid(
          order.consumer(),
          new Fault(
              "invalid_session_payment_signature",
              "expected ReceiveWithAuthorization of " + order.consumer() + " to the vault"));
    }
  }

  Call stop(Session session) {
    return chain.metered().orElseThrow().stop(session.jobId());
  }

  Optional<Session> find(long jobId) {
    return database.transaction(tx -> SessionRows.find(tx, jobId));
  }

  /** Updates a session from the outcome of its opening transaction, and returns it. */
  Session opened(Session session) {
    if (session.state() != State.OPENING) {
      return session;
    }
    Optional<Outbox.End> end = database.transaction(tx -> Outbox.end(tx, key(session.jobId())));
    String state = end.map(Outbox.End::state).orElse("DUE");
    if (state.equals("DUE")) {
      return session;
    }
    if (state.equals("DONE")) {
      RateFacts job = chain.metered().orElseThrow().job(session.jobId());
      if (job.state() != JobState.NONE) {
        return moved(session, State.OPEN, job.runUntil());
      }
      if (chain.nowS() <= session.expiresAt()) {
        return session; // a reorg removed the transaction, and it may be mined again
      }
    }
    return moved(session, State.REFUSED, session.expiresAt());
  }

  private Session moved(Session session, State to, long untilS) {
    return database.transaction(tx -> {
      SessionRows.set(tx, session.jobId(), to, untilS);
      return SessionRows.find(tx, session.jobId()).orElseThrow();
    });
  }

  Optional<Outbox.End> opening(long jobId) {
    return database.transaction(tx -> Outbox.end(tx, key(jobId)));
  }

  private static String key(long jobId) {
    return "session/" + JobIds.text(jobId);
  }

  CompletableFuture<SessionDevices.Done> serve(Session session, SessionPayment paid, Work work) {
    if (!takes(session.device(), work)) {
      throw malformed(
          "WRONG_INPUT", "This session's device takes texts of at most 600 characters.");
    }
    return devices.serve(session.device(), request(paid, work));
  }

  /** Returns the earlier response to this voucher and work, even if another replica served it. */
  Optional<SessionDevices.Done> repeat(Session session, SessionPayment paid, Work work) {
    return SessionAnswers.join(devices.repeat(session.device(), request(paid, work)));
  }

  private static SessionDevices.Request request(SessionPayment paid, Work work) {
    return new SessionDevices.Request(
        paid.jobId(),
        paid.cumulative(),
        paid.voucher(),
        work.modelHash(),
        work.input(),
        work.hasLongPassages());
  }

  static RefusedException gone(Session session) {
    if (session.state() == State.OPENING) {
      return RefusedException.unavailable(
          "SESSION_OPENING",
          "The session's escrow is not on chain now. Send the same payment again.");
    }
    return conflict(
        "SESSION_OVER",
        "The session " + JobIds.text(session.jobId()) + " is " + session.state() + ".");
  }
}
