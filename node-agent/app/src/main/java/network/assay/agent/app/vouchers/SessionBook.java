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
 * Who may have requests served here, until when, and what each owes. The coordinator is believed
 * nothing: escrow and end are read from the chain, and every request must bring its consumer's word
 * for one price more than was served.
 */
final class SessionBook {
  /** A device's sessions at a time; the contract's offer says the same. */
  static final int SESSIONS_MAX = 1_000;

  private final DeviceSigner signer;
  private final Address provider;
  private final List<Bytes32> models;
  private final Market market;
  private final LongSupplier nowS;
  private final Map<Long, Session> sessions = new LinkedHashMap<>();

  /** The market of metered jobs. */
  interface Market {
    RateFacts job(long jobId);
  }

  private static final class Session {
    final Address consumer;
    final BigInteger price;
    final Bytes32 specHash;
    BigInteger funded = BigInteger.ZERO; // 0 before the chain was asked
    long runUntil;
    long served;
    BigInteger owed = BigInteger.ZERO;
    Signature voucher = Signature.NONE;

    Session(Order order, Offer offer) {
      this.consumer = order.consumer();
      this.price = offer.price();
      this.specHash = order.specHash();
    }

    void learn(RateFacts job) {
      funded = job.state() == JobState.RUNNING ? job.funded() : BigInteger.ZERO;
      runUntil = job.runUntil();
    }
  }

  /**
   * @param provider whom vouchers pay
   * @param nowS the chain's time, about: a voucher is good for a while after its session's end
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

  /** Agrees to a session at our own offer; refused by name where it is not that. */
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
        sessions.remove(sessions.keySet().iterator().next()); // asked about anew if it still lives
      }
      var _ = sessions.putIfAbsent(jobId, new Session(order, offer.message()));
    }
    return signer.accept(new Accept(jobId, orderHash, offerHash, Bytes32.ZERO)).signature();
  }

  /**
   * Takes a request's payment; refused where nobody would pay for it.
   *
   * @param cumulative what the consumer owes with this request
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

  /** What a session's consumer owes by his highest voucher. */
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

  /** What the chain says of a session now: its consumer may have stopped it. */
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

  /** A session that is over and paid. */
  void forget(long jobId) {
    synchronized (sessions) {
      sessions.remove(jobId);
    }
  }

  /** A request that failed here is not owed for. */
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
