package network.assay.coordinator.app.vouchers;

import io.swagger.v3.oas.annotations.media.Schema;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Hex;
import network.assay.coordinator.app.pay.PaidRequests;
import network.assay.coordinator.app.pay.SessionScheme;
import network.assay.coordinator.app.pay.Unpaid;
import network.assay.coordinator.app.pay.Work;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Call;
import network.assay.coordinator.app.store.Outbox;
import network.assay.coordinator.app.store.SessionRows.Session;
import network.assay.coordinator.app.store.SessionRows.State;
import network.assay.coordinator.pay.Fault;
import network.assay.coordinator.pay.PaymentPayload;
import network.assay.coordinator.pay.Requirements;
import network.assay.coordinator.pay.SessionPayment;
import network.assay.coordinator.pay.SettlementResponse;
import network.assay.coordinator.pay.X402;
import org.springframework.http.ResponseEntity;

/** Serves requests that are paid with vouchers, the signed running totals of a session. */
public final class PaidSessions implements SessionScheme {
  /** The most texts in one request. The price is per request, whatever the number of texts. */
  public static final int TEXTS_MAX = 16;

  /** The timeout for opening a session. It equals the lifetime of the session's Order. */
  private static final Duration WAIT = Duration.ofMinutes(4);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(40);

  private final PaymentSessionService sessionService;
  private final SessionCounter counter;

  public PaidSessions(PaymentSessionService sessionService, SessionCounter counter) {
    this.sessionService = sessionService;
    this.counter = counter;
  }

  @Override
  public Optional<Requirements> price(Address payer, Work work) {
    return work.passages() <= TEXTS_MAX ? sessionService.price(payer, work) : Optional.empty();
  }

  @Override
  public ResponseEntity<?> serve(
      PaymentPayload payload, Work work, PaidRequests.Answer answer, long beganNs) {
    if (work.passages() > TEXTS_MAX) {
      throw RefusedException.malformed(
          "TOO_MANY_TEXTS",
          "A session request may have at most %d texts, but this one has %d."
              .formatted(TEXTS_MAX, work.passages()));
    }
    SessionPayment paid = SessionPayment.of(payload.payload());
    String transaction = "";
    if (paid.opening().isPresent()) {
      Session session = opened(sessionService.open(paid, work.modelHash()));
      Optional<Outbox.End> end = sessionService.opening(session.jobId());
      String hash = end.map(Outbox.End::txHash).orElse(null);
      transaction = hash == null ? "" : hash;
      if (session.state() == State.OPENING) {
        throw PaymentSessionService.gone(session);
      }
      if (session.state() == State.REFUSED) {
        String why = end.map(Outbox.End::reason).orElse("refused");
        throw new Unpaid(session.consumer(), new Fault("transaction_failed", why));
      }
    }
    SessionCounter.Sold sold = counter.serve(paid, work);
    long payNs = System.nanoTime() - beganNs - sold.deviceNs();
    PaidRequests.Proof proof =
        PaidRequests.Proof.ofSession(paid.jobId(), paid.cumulative(), sold.session().price());
    return ResponseEntity.ok()
        .header(X402.RESPONSE, response(sold.session(), transaction))
        .header("Server-Timing", timing(payNs, sold.deviceNs()))
        .header("Cache-Control", "no-store")
        .body(answer.of(sold.done().plaintext(), sold.done().tokens(), proof));
  }

  /** Formats the Server-Timing header, with the time spent on payment and on the device. */
  private static String timing(long payNs, long deviceNs) {
    return "pay;dur=" + millis(payNs) + ", device;dur=" + millis(deviceNs);
  }

  private static String millis(long nanos) {
    return BigDecimal.valueOf(nanos / 1_000, 3).toPlainString();
  }

  private String response(Session session, String transaction) {
    return SettlementResponse.paid(
            transaction, sessionService.network(), session.consumer(), session.price())
        .encode();
  }

  private Session opened(Session session) {
    long end = System.nanoTime() + WAIT.toNanos();
    Session now = sessionService.opened(session);
    while (now.state() == State.OPENING && System.nanoTime() < end) {
      try {
        Thread.sleep(POLL_INTERVAL);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return now;
      }
      now = sessionService.opened(now);
    }
    return now;
  }

  private Session find(String id) {
    long jobId;
    try {
      jobId = Long.parseUnsignedLong(id);
    } catch (NumberFormatException e) {
      throw RefusedException.malformed("MALFORMED_NUMBER", "The session id must be a number.");
    }
    return sessionService
        .find(jobId)
        .orElseThrow(() ->
            RefusedException.notFound("UNKNOWN_SESSION", "Session " + id + " was not found."));
  }

  public record StopTransaction(Address from, Address to, String data) {}

  public record SessionResponse(
      String session,
      String state,
      @Schema(description = "Of one request") BigInteger price,
      BigInteger funded,
      @Schema(description = "What is owed in all") BigInteger cumulative,
      long requests,
      Address acceptor,
      long expiresAtS) {}

  /** Returns the transaction that ends a session early. Only the consumer may send it. */
  public StopTransaction stopTransaction(String id) {
    Session session = find(id);
    if (session.state() != State.OPEN) {
      throw PaymentSessionService.gone(session);
    }
    Call stop = sessionService.stop(session);
    return new StopTransaction(session.consumer(), stop.to(), Hex.encode(stop.data()));
  }

  /** Returns a session's status, from which a client can recover the total that it owes. */
  public SessionResponse view(String id) {
    Session session = find(id);
    BigInteger owed = session.price().multiply(BigInteger.valueOf(session.tickets().highest()));
    return new SessionResponse(
        id,
        session.state().name(),
        session.price(),
        session.funded(),
        owed,
        session.served(),
        session.acceptor(),
        session.expiresAt());
  }
}
