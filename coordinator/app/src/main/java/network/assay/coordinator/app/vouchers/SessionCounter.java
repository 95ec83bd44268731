package network.assay.coordinator.app.vouchers;

import static network.assay.coordinator.app.problem.RefusedException.conflict;

import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.payment.Voucher;
import network.assay.contracts.protocol.work.ChatAnswer;
import network.assay.contracts.service.GroupCommit;
import network.assay.coordinator.app.pay.Unpaid;
import network.assay.coordinator.app.pay.Work;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.SessionRows;
import network.assay.coordinator.app.store.SessionRows.Session;
import network.assay.coordinator.app.store.SessionRows.State;
import network.assay.coordinator.app.store.SessionRows.Taking;
import network.assay.coordinator.app.vouchers.SessionDevices.Done;
import network.assay.coordinator.pay.Fault;
import network.assay.coordinator.pay.SessionPayment;

/**
 * Serves the requests of a session. Each request is paid with one voucher, the consumer's signature
 * over the total owed. The voucher is recorded as used before the request is served, and released
 * if serving fails. Repeating a voucher with the same request returns the same response, as long as
 * that response is cached.
 */
public final class SessionCounter {
  /** The most voucher uses that are stored in one database transaction. */
  private static final int TOGETHER_MAX = 256;

  private static final int ANSWERS_MAX = 2_000;

  /** A response's size limit. It suffices for one request's embeddings, which need about 24 kB. */
  private static final int ANSWER_BYTES_MAX = ChatAnswer.BYTES_MAX;

  private static final int SESSIONS_MAX = 10_000;

  private final PaymentSessionService sessionService;
  private final LongSupplier nowS;
  private final GroupCommit<Taking, Boolean> takings;

  /** Caches open sessions. Only their immutable fields may be relied on. */
  private final Map<Long, Session> known = new ConcurrentHashMap<>();

  /**
   * A served request.
   *
   * @param deviceNs the time spent waiting for the device
   */
  public record Sold(Session session, Done done, long deviceNs) {}

  private record Key(long jobId, long ticket) {}

  private record Answer(Bytes32 asked, CompletableFuture<Sold> sold) {}

  private final Map<Key, Answer> answers =
      new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Key, Answer> eldest) {
          return size() > ANSWERS_MAX && eldest.getValue().sold().isDone();
        }
      };

  /**
   * @param nowS the approximate chain time; asking the chain would be slower than the request
   */
  public SessionCounter(
      Database database, PaymentSessionService sessionService, LongSupplier nowS) {
    this.nowS = nowS;
    this.sessionService = sessionService;
    this.takings = new GroupCommit<>(TOGETHER_MAX, all -> SessionRows.take(database, all));
  }

  /**
   * Serves one request.
   *
   * @throws Unpaid if the voucher is invalid, or the session's funds are used up
   */
  Sold serve(SessionPayment paid, Work work) {
    Session session = session(paid.jobId());
    long ticket = ticket(session, paid, work);
    Key key = new Key(paid.jobId(), ticket);
    Answer mine = new Answer(JobSpec.hash(work.spec()), new CompletableFuture<>());
    Answer first;
    synchronized (answers) {
      first = answers.putIfAbsent(key, mine);
    }
    if (first != null) {
      if (!first.asked().equals(mine.asked())) {
        throw used(key);
      }
      return SessionAnswers.join(first.sold());
    }
    try {
      Sold sold = buy(session, ticket, paid, work);
      mine.sold().complete(sold);
      return sold;
    } catch (RuntimeException e) {
      synchronized (answers) {
        answers.remove(key);
      }
      mine.sold().completeExceptionally(e);
      throw e;
    }
  }

  private Sold buy(Session session, long ticket, SessionPayment paid, Work work) {
    if (!takings.run(new Taking(session.jobId(), ticket, paid.voucher(), nowS.getAsLong()))) {
      known.remove(session.jobId());
      return repeat(sessionService.find(session.jobId()).orElse(session), ticket, paid, work);
    }
    long began = System.nanoTime();
    try {
      Done done = checked(SessionAnswers.join(sessionService.serve(session, paid, work)), work);
      return new Sold(session, done, System.nanoTime() - began);
    } catch (RuntimeException e) {
      boolean _ = takings.run(new Taking(session.jobId(), ticket, null, 0));
      throw e;
    }
  }

  /**
   * Returns the earlier response to a voucher that is already used. The replica that accepted the
   * voucher may have crashed before the consumer received that response.
   */
  private Sold repeat(Session session, long ticket, SessionPayment paid, Work work) {
    if (session.state() == State.OPENING) {
      throw PaymentSessionService.gone(session);
    }
    Optional<Done> earlier =
        session.tickets().isTaken(ticket)
            ? sessionService.repeat(session, paid, work)
            : Optional.empty();
    Done done = earlier.orElseThrow(() -> used(new Key(session.jobId(), ticket)));
    return new Sold(session, checked(done, work), 0);
  }

  private static Done checked(Done done, Work work) {
    if (done.plaintext().length > ANSWER_BYTES_MAX) {
      throw RefusedException.unavailable(
          "WRONG_RESULT",
          "The device may send at most %d bytes, but sent %d."
              .formatted(ANSWER_BYTES_MAX, done.plaintext().length));
    }
    work.requireResult(done.plaintext());
    return done;
  }

  private static RuntimeException used(Key key) {
    return conflict(
        "VOUCHER_USED",
        "Voucher %d of session %s was already used, is too far from the newest, or has expired. See /v1/sessions/%s"
            .formatted(key.ticket(), JobIds.text(key.jobId()), JobIds.text(key.jobId())));
  }

  private Session session(long jobId) {
    Session session = known.get(jobId);
    if (session != null) {
      return session;
    }
    Session row =
        sessionService
            .find(jobId)
            .orElseThrow(() ->
                conflict("UNKNOWN_SESSION", "Open session " + JobIds.text(jobId) + " first."));
    if (row.state() != State.OPEN) {
      throw PaymentSessionService.gone(row);
    }
    if (known.size() >= SESSIONS_MAX) {
      known.clear();
    }
    known.put(jobId, row);
    return row;
  }

  void forget(long jobId) {
    known.remove(jobId);
  }

  /** Checks the voucher's model, amount and signature, and returns its sequence number. */
  private long ticket(Session session, SessionPayment paid, Work work) {
    BigInteger[] parts = paid.cumulative().divideAndRemainder(session.price());
    if (!work.modelHash().equals(session.model())) {
      throw conflict("OTHER_MODEL", "The session is for the model " + session.model() + ".");
    }
    if (parts[1].signum() != 0 || parts[0].signum() == 0) {
      throw unpaid(session, "invalid_voucher_amount", "expected a multiple of " + session.price());
    }
    if (paid.cumulative().compareTo(session.funded()) > 0) {
      throw unpaid(session, "insufficient_funds", "the session has " + session.funded());
    }
    Voucher voucher = new Voucher(session.jobId(), session.acceptor(), paid.cumulative());
    Optional<Address> signer =
        Secp256k1.recover(voucher.digest(sessionService.domain()), paid.voucher());
    if (!signer.equals(Optional.of(session.consumer()))) {
      throw unpaid(session, "invalid_voucher_signature", "expected " + session.consumer());
    }
    return parts[0].longValueExact();
  }

  private static Unpaid unpaid(Session session, String reason, String detail) {
    return new Unpaid(session.consumer(), new Fault(reason, detail));
  }
}
