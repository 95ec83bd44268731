package network.assay.coordinator.app.pay;

import io.swagger.v3.oas.annotations.media.Schema;
import jakarta.servlet.http.HttpServletRequest;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.json.JobId;
import network.assay.coordinator.app.pay.PaymentFollower.Ordered;
import network.assay.coordinator.app.pay.PaymentFollower.Over;
import network.assay.coordinator.app.pay.PaymentFollower.Pending;
import network.assay.coordinator.app.pay.PaymentFollower.Progress;
import network.assay.coordinator.app.pay.PaymentFollower.Served;
import network.assay.coordinator.app.pay.PaymentFollower.Unusable;
import network.assay.coordinator.app.problem.ProblemJson.OpenAiError;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Payments.Payment;
import network.assay.coordinator.match.Filter;
import network.assay.coordinator.pay.ExactPayment;
import network.assay.coordinator.pay.PaymentPayload;
import network.assay.coordinator.pay.PaymentRequired;
import network.assay.coordinator.pay.Requirements;
import network.assay.coordinator.pay.SessionPayment;
import network.assay.coordinator.pay.SettlementResponse;
import network.assay.coordinator.pay.UptoPayment;
import network.assay.coordinator.pay.X402;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;

/**
 * Serves requests that are paid with x402. An unpaid request gets status 402 with the price, and a
 * paid request gets 200 with the result. Once a payment's transfer has been sent, repeating the
 * payment header returns the same purchase's response, never another 402.
 */
public final class PaidRequests {
  private static final Duration POLL_MIN = Duration.ofMillis(40);
  private static final Duration POLL_MAX = Duration.ofSeconds(1);
  private static final String JSON = "application/json";

  private final PaymentService paymentService;
  private final PaymentFollower follower;
  private final Optional<? extends SessionScheme> sessions;
  private final Facilitator facilitator;
  private final Timeouts timeouts;

  /**
   * How long a paid request waits for its outcome.
   *
   * @param order the timeout for a job order, shorter than common client and proxy timeouts
   * @param result the timeout on an OpenAI route, longer than a job's default deadlines
   */
  record Timeouts(Duration order, Duration result) {
    static final Timeouts DEFAULT = new Timeouts(Duration.ofSeconds(50), Duration.ofHours(1));
  }

  /**
   * @param sessions serves payments from sessions; empty if no RateMarket contract is deployed
   */
  public PaidRequests(
      PaymentService paymentService,
      PaymentFollower follower,
      Optional<? extends SessionScheme> sessions,
      Facilitator facilitator) {
    this(paymentService, follower, sessions, facilitator, Timeouts.DEFAULT);
  }

  PaidRequests(
      PaymentService paymentService,
      PaymentFollower follower,
      Optional<? extends SessionScheme> sessions,
      Facilitator facilitator,
      Timeouts timeouts) {
    this.timeouts = timeouts;
    this.facilitator = facilitator;
    this.paymentService = paymentService;
    this.follower = follower;
    this.sessions = sessions;
  }

  public Facilitator facilitator() {
    return facilitator;
  }

  /**
   * A request that costs money.
   *
   * @param payer the wallet that would pay, if the client named it
   * @param payment header {@value X402#SIGNATURE}
   * @param holder the client's IP address
   */
  public record Asked(
      String url, Optional<Address> payer, Optional<String> payment, String holder, Work work) {
    public static Asked of(HttpServletRequest request, Work work) {
      return new Asked(
          request.getRequestURL().toString(),
          payerOf(request),
          Optional.ofNullable(request.getHeader(X402.SIGNATURE)),
          request.getRemoteAddr(),
          work);
    }
  }

  public static Optional<Address> payerOf(HttpServletRequest request) {
    return Optional.ofNullable(request.getHeader("Authorization"))
        .filter(key -> key.startsWith("Bearer 0x") && key.length() == "Bearer ".length() + 42)
        .map(key -> Address.fromHex(key.substring("Bearer ".length())))
        .filter(payer -> !payer.isZero());
  }

  @Schema(description = "The job and its receipt, or the session and what it owes")
  public record Proof(
      @Nullable Bytes32 order,
      @Nullable JobId job,
      @Nullable Address device,
      @Nullable Bytes32 plaintextRoot,
      @Nullable String receipt,
      @Nullable JobId session,
      @Nullable BigInteger cumulative,
      @Schema(description = "The price of this request, in base units") BigInteger cost) {
    public static Proof ofSession(long session, BigInteger cumulative, BigInteger cost) {
      return new Proof(null, null, null, null, null, new JobId(session), cumulative, cost);
    }
  }

  public record PendingResponse(
      @Schema(allowableValues = "pending") String status,
      String transaction,
      Bytes32 order,
      String detail) {}

  record OrderedResponse(Bytes32 orderHash, JobId jobId) {}

  public record PaidError(OpenAiError error) {}

  /** Builds the HTTP response body from a job's decrypted result. */
  @FunctionalInterface
  public interface Answer {
    Object of(byte[] plaintext, long tokens, Proof proof);
  }

  /**
   * Returns the price of a job order if the request is unpaid, and otherwise takes the payment. The
   * response has status 202 if the outcome is still unknown at the timeout.
   */
  public ResponseEntity<?> serve(Asked asked, Answer answer) {
    return serve(asked, answer, false);
  }

  /**
   * Prices an OpenAI request, or takes its payment and waits for the result. It never answers 202,
   * which OpenAI's clients treat as success. If no device is available it answers 503, a status
   * that those clients retry.
   */
  public ResponseEntity<?> serveOpenAi(Asked asked, Answer answer) {
    try {
      return serve(asked, answer, true);
    } catch (RefusedException e) {
      throw e.reason().equals("NO_OFFER") ? e.asUnavailable() : e;
    }
  }

  private ResponseEntity<?> serve(Asked asked, Answer answer, boolean openAi) {
    if (asked.payment().isEmpty()) {
      return required(asked, asked.payer(), X402.SIGNATURE + " header is required", "");
    }
    long beganNs = System.nanoTime();
    PaymentPayload paid = PaymentPayload.decode(asked.payment().get());
    try {
      String scheme = paid.accepted().scheme();
      if (scheme.equals(ExactPayment.SCHEME)
          || (scheme.equals(UptoPayment.SCHEME) && paymentService.takesMaximum())) {
        return job(paid, asked, answer, openAi);
      }
      if (scheme.equals(SessionPayment.SCHEME) && sessions.isPresent()) {
        return sessions.get().serve(paid, asked.work(), answer, beganNs);
      }
      throw RefusedException.malformed(
          "UNSUPPORTED_SCHEME", "Use one of the offered payment schemes.");
    } catch (Unpaid e) {
      String network = paid.accepted().network();
      return required(
          asked,
          Optional.of(e.payer()),
          String.valueOf(e.getMessage()),
          SettlementResponse.failed(network, e.payer(), e.fault().reason()).encode());
    }
  }

  private ResponseEntity<?> job(PaymentPayload paid, Asked asked, Answer answer, boolean openAi) {
    Payment payment = paymentService.take(paid, asked.work(), asked.holder());
    String network = paid.accepted().network();
    Progress progress = await(payment.orderHash(), openAi ? timeouts.result() : timeouts.order());
    if (openAi && progress instanceof Pending pending) {
      return paid(504, payment, network, progress)
          .body(
              error(
                  "timeout",
                  "STILL_PENDING",
                  "The result is overdue: "
                      + pending.sentence()
                      + ". Send the same payment again to keep waiting."));
    }
    try {
      if (progress instanceof Served served) {
        asked.work().requireResult(served.plaintext());
      }
      return answer(payment, network, progress, answer);
    } catch (RefusedException e) {
      return paid(e.status(), payment, network, progress)
          .contentType(MediaType.APPLICATION_PROBLEM_JSON)
          .body(e.toProblem());
    }
  }

  private ResponseEntity<?> required(
      Asked asked, Optional<Address> payer, String error, String response) {
    Optional<Requirements> session =
        payer.flatMap(who -> sessions.flatMap(scheme -> scheme.price(who, asked.work())));
    List<Requirements> ways = new ArrayList<>();
    Optional<RefusedException> busy = Optional.empty();
    try {
      ways.addAll(paymentService.prices(payer.orElse(Address.ZERO), asked.work(), asked.holder()));
    } catch (RefusedException e) {
      if (session.isEmpty()) {
        throw e;
      }
      busy = Optional.of(e).filter(PaidRequests::isBusy).map(RefusedException::asUnavailable);
    }
    session.ifPresent(ways::add);
    // A device without capacity for jobs still serves sessions, so the 503 response also includes
    // the session price.
    ResponseEntity.BodyBuilder out =
        ResponseEntity.status(busy.isPresent() ? 503 : 402)
            .header(
                X402.REQUIRED,
                new PaymentRequired(
                        error, asked.url(), "Verified compute", JSON, ways, asked.work().model())
                    .encode())
            .header("Cache-Control", "no-store");
    if (!response.isEmpty()) {
      out.header(X402.RESPONSE, response);
    }
    return busy.isPresent()
        ? out.header("Retry-After", "2")
            .contentType(MediaType.APPLICATION_PROBLEM_JSON)
            .body(busy.get().toProblem())
        : out.body(paymentRequiredBody(error));
  }

  private static boolean isBusy(RefusedException refused) {
    return refused.refusals().stream().anyMatch(refusal -> refusal.filter() == Filter.CAPACITY);
  }

  public static PaidError paymentRequiredBody(String message) {
    return error("payment_required", "PAYMENT_REQUIRED", message);
  }

  private static PaidError error(String type, String code, String message) {
    return new PaidError(new OpenAiError(message, type, null, code));
  }

  private Progress await(Bytes32 orderHash, Duration timeout) {
    long start = System.nanoTime();
    long end = start + timeout.toNanos();
    while (true) {
      Progress progress = follower.poll(orderHash);
      if (!(progress instanceof Pending) || System.nanoTime() > end) {
        return progress;
      }
      try {
        // The poll interval grows with the time already waited, to reduce database load.
        Thread.sleep(
            Duration.ofNanos(
                Math.clamp(
                    (System.nanoTime() - start) / 100, POLL_MIN.toNanos(), POLL_MAX.toNanos())));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return progress;
      }
    }
  }

  private ResponseEntity<?> answer(
      Payment payment, String network, Progress progress, Answer answer) {
    return switch (progress) {
      case Served served ->
          paid(200, payment, network, progress)
              .body(answer.of(served.plaintext(), served.commit().rows(), proof(payment, served)));
      case Ordered ordered ->
          paid(200, payment, network, progress)
              .body(new OrderedResponse(payment.orderHash(), new JobId(ordered.jobId())));
      case Pending pending ->
          paid(202, payment, network, progress)
              .header("Retry-After", "2")
              .body(
                  new PendingResponse(
                      "pending",
                      pending.transaction(),
                      payment.orderHash(),
                      pending.sentence() + "; send the same payment again for its answer"));
      case Unusable unusable ->
          paid(502, payment, network, progress)
              .body(error("not_done", unusable.code(), unusable.message()));
      case Over over ->
          paid(502, payment, network, progress)
              .body(
                  error(
                      "not_done",
                      "NOT_DONE",
                      over.reason() + "; the payment is refunded to " + payment.payer()));
    };
  }

  /**
   * Builds the status and headers of the response to a paid request. One header tells the client
   * not to retry, because a retry would sign a new payment.
   */
  private ResponseEntity.BodyBuilder paid(
      int status, Payment payment, String network, Progress progress) {
    SettlementResponse response =
        progress instanceof Over && progress.transaction().isEmpty()
            ? SettlementResponse.failed(network, payment.payer(), "transaction_failed")
            : SettlementResponse.paid(
                progress.transaction(),
                network,
                payment.payer(),
                paymentService.moved(payment.order(), payment.orderHash()));
    return ResponseEntity.status(status)
        .header(X402.RESPONSE, response.encode())
        .header("X-Should-Retry", "false")
        .header("Cache-Control", "no-store");
  }

  private static Proof proof(Payment payment, Served served) {
    JobId job = new JobId(served.commit().jobId());
    return new Proof(
        payment.orderHash(),
        job,
        served.commit().device(),
        served.commit().plaintextRoot(),
        "/v1/jobs/" + job + "/receipt",
        null,
        null,
        served.price());
  }
}
