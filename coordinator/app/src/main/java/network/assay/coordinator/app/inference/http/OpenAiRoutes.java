package network.assay.coordinator.app.inference.http;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.math.BigInteger;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ModelNames;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.coordinator.app.inference.InferenceModule;
import network.assay.coordinator.app.inference.Purchases;
import network.assay.coordinator.app.inference.StoredSession;
import network.assay.coordinator.app.json.RequestBodies;
import network.assay.coordinator.app.pay.PaidRequests;
import network.assay.coordinator.app.pay.Unpaid;
import network.assay.coordinator.app.uploads.Upload;
import network.assay.coordinator.pay.PaymentPayload;
import network.assay.coordinator.pay.PaymentRequired;
import network.assay.coordinator.pay.Requirements;
import network.assay.coordinator.pay.SettlementResponse;
import network.assay.coordinator.pay.X402;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.chat.request.internal.ThinkingBudget;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.inference.workload.ResponseFormat;
import network.assay.oracle.inference.workload.Workload;
import org.springframework.http.MediaType;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.ServerResponse;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Serves OpenAI's routes for manifest models, paid with x402; see docs/buy/x402.md. */
final class OpenAiRoutes {
  /** x402's clients send a made-up key and need the status 402, so this cannot be a 401. */
  private static final String NO_PAYMENT =
      X402.SIGNATURE
          + " header is required, or an API key from this coordinator's page /account. The request has neither.";

  private static final String KEY_CANNOT_PAY =
      "This API key is closed, expired, used up or for another model. Create one at /account, or pay with x402.";

  private static final String AUDIT_HEADER = "Assay-Audit";
  private static final int USUAL_ANSWER_TOKENS = 4_096;
  private static final Set<String> PROXY_ROUTES =
      Set.of("/v1/responses", "/v1/messages", "/v1/completions");

  private final InferenceModule inference;
  private final Purchases purchases;
  private final Set<String> routes;

  /** A request for a manifest model, which the client called {@code name}. */
  private record Target(String name, Workload workload, Purchases.Ask ask, Set<String> ignored) {}

  OpenAiRoutes(InferenceModule inference) {
    this.inference = inference;
    this.purchases = inference.purchases();
    this.routes = inference.models().routes();
  }

  /**
   * Matches requests for manifest models. Other requests go on to the built-in models' controllers.
   */
  RouterFunction<ServerResponse> router() {
    return request -> {
      if (PROXY_ROUTES.contains(request.path())) {
        throw proxyOnly(request.path());
      }
      return target(request.servletRequest())
          .map(target -> _ -> new DirectResponse((in, out) -> serveAndCount(target, in, out)));
    };
  }

  private RequestRefused proxyOnly(String path) {
    return new RequestRefused(
        404,
        "NO_SUCH_PAGE",
        "",
        "%s needs a hosted key from /account, or `assay proxy`. x402 can buy POST %s."
            .formatted(path, String.join(", ", new TreeSet<>(routes))));
  }

  private Optional<Target> target(HttpServletRequest request) {
    if (!request.getMethod().equals("POST") || !routes.contains(request.getRequestURI())) {
      return Optional.empty();
    }
    byte[] body = RequestBodies.bytes(request, Payload.BODY_BYTES_MAX);
    String name = RequestBodies.field(body, "model");
    // Anyone can register any name, so the built-in names are reserved.
    Optional<ListedModel> model =
        ModelNames.find(name).isPresent() ? Optional.empty() : inference.models().find(name);
    return model.map(listed -> {
      Workload workload = workload(listed, request.getRequestURI());
      Set<String> ignored = new TreeSet<>();
      byte[] cleaned = workload.clean(body, field -> ignored.add(field.replace(' ', '_')));
      byte[] signed =
          listed.manifest().modelKind().needsOwnEngine() && namesNobody(request)
              ? withTokenLimit(cleaned)
              : cleaned;
      ThinkingBudget.refuseForOnePayment(body, signed, workload, listed.manifest());
      return new Target(
          name,
          workload,
          new Purchases.Ask(listed, signed, wantsAudit(request), deposit(request)),
          ignored);
    });
  }

  private Workload workload(ListedModel model, String route) {
    Optional<Workload> workload = inference.models().workload(model);
    return workload
        .filter(each -> each.route().equals(route))
        .orElseThrow(() ->
            new RequestRefused(
                400,
                "WRONG_MODEL",
                "model",
                workload
                    .map(each -> "This model is served at POST " + each.route() + ".")
                    .orElse(
                        "This coordinator cannot serve models of kind "
                            + model.manifest().kind()
                            + ".")));
  }

  private boolean namesNobody(HttpServletRequest request) {
    return PaidRequests.payerOf(request).isEmpty()
        && purchases.sessionOfKey(request.getHeader("Authorization")).isEmpty();
  }

  /**
   * A checkpoint's answer may fill its context, and that maximum can exceed a client's default cap.
   */
  private static byte[] withTokenLimit(byte[] body) {
    ObjectNode request = (ObjectNode) JsonMapper.shared().readTree(body);
    return request.hasNonNull("max_tokens") || request.hasNonNull("max_completion_tokens")
        ? body
        : JsonMapper.shared().writeValueAsBytes(request.put("max_tokens", USUAL_ANSWER_TOKENS));
  }

  private static boolean wantsAudit(HttpServletRequest request) {
    String value = request.getHeader(AUDIT_HEADER);
    if (value != null && !value.equalsIgnoreCase("always")) {
      throw RequestRefused.invalid(
          "", "The only value of the header " + AUDIT_HEADER + " is \"always\".");
    }
    return value != null;
  }

  private static BigInteger deposit(HttpServletRequest request) {
    String value = Objects.requireNonNullElse(request.getHeader("Assay-Deposit"), "0");
    if (!value.matches("[0-9]{1,15}")) {
      throw RequestRefused.invalid(
          "", "The header Assay-Deposit must be an amount in token base units.");
    }
    return new BigInteger(value);
  }

  /** False if the deposit cannot pay. */
  private boolean spend(
      Target target,
      StoredSession session,
      HttpServletRequest request,
      HttpServletResponse response)
      throws IOException {
    if (!session.terms().model().equals(target.ask().model().id())) {
      return false;
    }
    EventStream events = new EventStream(response);
    try {
      var reply = new OpenAiReply(request, response, events, signed -> format(target, signed));
      reply.finish(purchases.relay().spend(target.ask(), session, reply));
    } catch (RuntimeException e) {
      if (e instanceof RequestRefused refused
          && purchases.relay().endsDeposit(target.ask(), session, refused)
          && !events.hasStarted()) {
        purchases.relay().endAll(session);
        return false;
      }
      countFailure(target, request, e);
      events.fail("", e);
    }
    return true;
  }

  private void serveAndCount(
      Target target, HttpServletRequest request, HttpServletResponse response) throws IOException {
    try {
      serve(target, request, response);
    } catch (RequestRefused refused) {
      countFailure(target, request, refused);
      throw refused;
    }
  }

  /** A failure that passes here twice still counts once. */
  private void countFailure(Target target, HttpServletRequest request, RuntimeException failure) {
    inference.demandCounter().failed(target.ask().model().id(), request.getRemoteAddr(), failure);
  }

  private void serve(Target target, HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    response.setHeader("Cache-Control", "no-store");
    target.ignored().stream()
        .filter(field -> field.matches("[\\w.\\[\\]-]{1,80}"))
        .limit(32)
        .forEach(field -> response.addHeader("Assay-Ignored", field));
    String header = request.getHeader(X402.SIGNATURE);
    if (header == null) {
      Optional<StoredSession> deposit = purchases.sessionOfKey(request.getHeader("Authorization"));
      if (deposit.isPresent() && spend(target, deposit.get(), request, response)) {
        return;
      }
      Address payer =
          deposit
              .map(session -> session.terms().consumer())
              .or(() -> PaidRequests.payerOf(request))
              .orElse(Address.ZERO);
      String error = deposit.isPresent() ? KEY_CANNOT_PAY : NO_PAYMENT;
      requirePayment(target, payer, error, request, response);
      return;
    }
    PaymentPayload payment = PaymentPayload.decode(header);
    try {
      deliver(target, purchases.accept(target.ask(), payment), request, response);
    } catch (Unpaid e) {
      response.setHeader(
          X402.RESPONSE,
          SettlementResponse.failed(network(), e.payer(), e.fault().reason()).encode());
      requirePayment(target, e.payer(), String.valueOf(e.getMessage()), request, response);
    }
  }

  private void requirePayment(
      Target target,
      Address payer,
      String error,
      HttpServletRequest request,
      HttpServletResponse response)
      throws IOException {
    PaymentRequired required =
        new PaymentRequired(
            error,
            request.getRequestURL().toString(),
            "Verified inference. What the request does not use is refunded.",
            MediaType.APPLICATION_JSON_VALUE,
            List.of(purchases.quote(target.ask(), payer)),
            target.name());
    response.setStatus(HttpServletResponse.SC_PAYMENT_REQUIRED);
    response.setHeader(X402.REQUIRED, required.encode());
    OpenAiReply.writeJson(response, PaidRequests.paymentRequiredBody(error));
  }

  private void deliver(
      Target target,
      StoredSession accepted,
      HttpServletRequest request,
      HttpServletResponse response)
      throws IOException {
    accepted.payer().ifPresent(Upload.of(request)::paidBy);
    // A client that retried by itself would sign a second payment.
    response.setHeader("X-Should-Retry", "false");
    EventStream events = new EventStream(response);
    try {
      StoredSession paid = purchases.open(accepted);
      response.setHeader(X402.RESPONSE, settlement(paid).encode());
      if (target.ask().deposit().signum() > 0) {
        response.setHeader("Assay-Api-Key", purchases.apiKey(accepted));
      }
      var reply = new OpenAiReply(request, response, events, signed -> format(target, signed));
      reply.finish(purchases.relay().serve(target.ask(), paid, reply));
    } catch (RequestRefused e) {
      countFailure(target, request, e);
      events.fail(
          "",
          new RequestRefused(
              e.status(),
              e.code(),
              e.param(),
              e.getMessage()
                  + " What was paid and not used is refunded to "
                  + accepted.terms().consumer()
                  + "."));
    } catch (RuntimeException e) {
      events.fail("", e);
    }
  }

  private ResponseFormat format(Target target, InferenceRequest signed) {
    return target
        .workload()
        .format(
            target.ask().body(),
            new ResponseFormat.Header(
                signed.digest(inference.chain().terms().domain()).hex(),
                target.name(),
                signed.issuedAt()),
            signed.rules());
  }

  private SettlementResponse settlement(StoredSession session) {
    InferenceSession terms = session.terms();
    return SettlementResponse.paid(
        session.purchase().orElseThrow().transaction(),
        network(),
        terms.consumer(),
        terms.budget().add(session.spare()));
  }

  private String network() {
    return Requirements.network(inference.chain().terms().chainId());
  }
}
