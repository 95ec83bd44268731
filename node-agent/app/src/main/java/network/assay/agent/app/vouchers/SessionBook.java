package network.assay.agent.app.vouchers;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import network.assay.agent.execute.DeviceSigner;
import network.assay.agent.execute.Signed;
import network.assay.contracts.client.assay.RateFacts;
import network.assay.contracts.protocol.Accept;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.payment.Sessions;
import network.assay.contracts.protocol.payment.Voucher;

/**
 * Tracks the open sessions, which are prepaid budgets for many requests, and the amount owed in
 * each. The coordinator is not trusted: escrow and deadline are read from the chain, and the
 * consumer's highest voucher must cover all served requests and the new one.
 */
final class SessionBook {
  /** The most concurrent sessions of a device, which its offer also states. */
  static final int SESSIONS_MAX = 1_000;

  private final DeviceSigner signer;
  private final Address provider;
  private final List<Bytes32> models;
  private final Market market;
  private final LongSupplier nowS;
  private final Map<Long, Session> sessions = new LinkedHashMap<>();

  interface Market {
    RateFacts job(long jobId);
  }

  private static final class Session {
    final Address consumer;
    final BigInteger price;
    final Bytes32 specHash;
    BigInteger funded = BigInteger.ZERO; // The escrow; 0 until the chain has been read.
    long runUntil;
    long served;
    volatile BigInteger owed = BigInteger.ZERO;
    Signature voucher = Signature.NONE;

    Session(Order order, Offer offer) {
      this.consumer = order.consumer();
      this.price = offer.price();
      this.specHash = order.specHash();
    }

    void learn(RateFacts job) {
      if (served == 0 && price.signum() > 0) {
        // After a restart, vouchers that the chain has already paid must buy nothing more.
        served = job.paid().divide(price).longValue();
      }
      funded = job.state() == JobState.RUNNING ? job.funded() : BigInteger.ZERO;
      runUntil = job.runUntil();
    }
  }

  /**
   * Creates a book without sessions.
   *
   * @param provider the payee of the vouchers
   * @param nowS the chain time; an estimate suffices, as vouchers stay redeemable after a session
   */
  SessionBook(
      DeviceSigner signer,
      Address provider,
      List<Bytes32> models,
      Market market,
      LongSupplier nowS) {
    this.nowS = nowS;
    this.signer = signer;
    this.provider = provider;
    this.models = List.copyOf(models);
    this.market = market;
  }

  private Eip712Domain domain() {
    return Sessions.domain(signer.markets());
  }

  /**
   * Registers a session and returns the signature of its Accept. Throws if the order names a
   * different offer, or a model that this device does not serve.
   */
  Signature open(Order order, Signed<Offer> offer) {
    Bytes32 offerHash = offer.message().digest(domain());
    require("ORDER_FOR_OTHER_OFFER", order.offerHash().equals(offerHash), order.offerHash());
    require(
        "UNKNOWN_MODEL",
        models.stream().map(Sessions::specHash).anyMatch(order.specHash()::equals),
        order.specHash());
    Bytes32 orderHash = order.digest(domain());
    long jobId = JobIds.metered(orderHash, 1);
    synchronized (sessions) {
      if (!sessions.containsKey(jobId) && sessions.size() >= SESSIONS_MAX) {
        sessions.remove(toEvict());
      }
      var _ = sessions.putIfAbsent(jobId, new Session(order, offer.message()));
    }
    return signer.accept(new Accept(jobId, orderHash, offerHash, Bytes32.ZERO)).signature();
  }

  /** Picks the session to evict: the oldest unpaid one, or else the oldest of all. */
  private long toEvict() {
    for (Map.Entry<Long, Session> entry : sessions.entrySet()) {
      if (entry.getValue().owed.signum() == 0) {
        return entry.getKey();
      }
    }
    return sessions.keySet().iterator().next();
  }

  /**
   * Records a request's voucher. Throws if it is invalid or does not cover the request.
   *
   * @param cumulative the total that the consumer owes, including this request
   */
  void pay(long jobId, Bytes32 model, BigInteger cumulative, Signature signature) {
    Session session;
    synchronized (sessions) {
      session = sessions.get(jobId);
    }
    if (session == null) {
      throw new ProtocolException("UNKNOWN_SESSION", "one that was opened here", jobId);
    }
    require("OTHER_MODEL", session.specHash.equals(Sessions.specHash(model)), model);
    Voucher voucher = new Voucher(jobId, provider, cumulative);
    Optional<Address> by = Secp256k1.recover(voucher.digest(domain()), signature);
    require("WRONG_VOUCHER", by.equals(Optional.of(session.consumer)), by);
    synchronized (session) {
      if (cumulative.compareTo(session.funded) > 0) {
        session.learn(market.job(jobId));
        require("NO_ESCROW", cumulative.compareTo(session.funded) <= 0, session.funded);
      }
      require("SESSION_OVER", nowS.getAsLong() < session.runUntil, session.runUntil);
      BigInteger owed = cumulative.max(session.owed);
      BigInteger due = session.price.multiply(BigInteger.valueOf(session.served + 1));
      require("NOT_PAID", owed.compareTo(due) >= 0, owed);
      if (cumulative.compareTo(session.owed) > 0) {
        session.owed = cumulative;
        session.voucher = signature;
      }
      session.served++;
    }
  }

  /** A session's highest voucher, and the total that it pays. */
  record Owed(long jobId, BigInteger cumulative, Signature voucher) {}

  List<Owed> owed() {
    List<Owed> all = new ArrayList<>();
    synchronized (sessions) {
      sessions.forEach((jobId, session) -> {
        synchronized (session) {
          if (session.owed.signum() > 0) {
            all.add(new Owed(jobId, session.owed, session.voucher));
          }
        }
      });
    }
    return all;
  }

  /** Updates a session with its state on chain, for example after the consumer stopped it. */
  void learn(long jobId, RateFacts job) {
    synchronized (sessions) {
      Session session = sessions.get(jobId);
      if (session != null) {
        synchronized (session) {
          session.learn(job);
        }
      }
    }
  }

  void forget(long jobId) {
    synchronized (sessions) {
      sessions.remove(jobId);
    }
  }

  /** Stops counting a request that failed on this device, so that it is not charged. */
  void forgive(long jobId) {
    synchronized (sessions) {
      Session session = sessions.get(jobId);
      if (session != null) {
        synchronized (session) {
          session.served--;
        }
      }
    }
  }

  private static void require(String reason, boolean holds, Object got) {
    if (!holds) {
      throw new ProtocolException(reason, "what this device agreed to", got.toString());
    }
  }
}
