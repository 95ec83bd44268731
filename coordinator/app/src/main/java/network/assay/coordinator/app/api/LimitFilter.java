package network.assay.coordinator.app.api;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import network.assay.contracts.service.limit.ClientAddressResolver;
import network.assay.contracts.service.limit.RateLimiter;
import network.assay.coordinator.app.json.ApiJson;
import network.assay.coordinator.app.problem.ProblemJson;
import network.assay.coordinator.app.uploads.BodyPool;
import network.assay.coordinator.app.uploads.Payers;
import network.assay.coordinator.app.uploads.Upload;
import network.assay.oracle.inference.workload.RequestRefused;
import org.springframework.http.MediaType;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Applies the {@link HttpLimits}. Inference has its own share of connections and memory, so it
 * cannot starve orders or health checks. Paid inference has memory that no other request can take,
 * and no rate limit.
 */
public final class LimitFilter extends OncePerRequestFilter {
  private static final String SIGNED = "/v1/inference/requests";
  private static final String COUNT = "/v1/inference/count";
  private static final String EVIDENCE = "/v1/inference/evidence/";
  private static final Set<String> INFERENCE =
      Set.of(SIGNED, SIGNED + "/stored", "/v1/chat/completions", "/v1/embeddings", "/v1/rerank");

  /** An x402 route keeps the body as it arrived, as it was cleaned, and with its salt. */
  private static final int X402_COPIES = 3;

  private static final long RETRY_AFTER_S = 2;

  /** Tokenising a body of this size costs about as much as a small request. */
  private static final int BYTES_PER_REQUEST = 8 * 1024;

  private final Semaphore streams;
  private final BodyPool paid;
  private final BodyPool unpaid;
  private final Upload.Pools otherRoutes;
  private final Payers payers;
  private final Optional<RateLimiter<String>> rate;
  private final ClientAddressResolver clients;
  private final LongSupplier clockMs;

  public LimitFilter(HttpLimits limits, Payers payers, LongSupplier clockMs) {
    this.streams = new Semaphore(limits.streams());
    long paidBytes = limits.paidBytes(Runtime.getRuntime().maxMemory());
    this.paid = new BodyPool("paid inference", paidBytes, limits.uploads(), clockMs);
    this.unpaid =
        new BodyPool("unpaid inference", limits.bufferedBytes(), limits.uploads(), clockMs);
    var other = new BodyPool("other requests", limits.bufferedBytes(), limits.uploads(), clockMs);
    this.otherRoutes = new Upload.Pools(other, paid, X402_COPIES, new Semaphore(Integer.MAX_VALUE));
    this.payers = payers;
    this.rate =
        Optional.of(limits.perMinute())
            .filter(requests -> requests > 0)
            .map(RateLimiter::perMinute);
    this.clients = ClientAddressResolver.trusting(limits.trustedProxies());
    this.clockMs = clockMs;
  }

  @Override
  protected boolean shouldNotFilter(HttpServletRequest request) {
    return request.getServletPath().equals("/v1/health")
        || request.getServletPath().startsWith("/actuator/");
  }

  @Override
  protected void doFilterInternal(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws ServletException, IOException {
    boolean inference = isInference(request);
    var pools = inference ? new Upload.Pools(unpaid, paid, copies(request), streams) : otherRoutes;
    try (Upload upload = Upload.attach(request, clients.key(request), pools, clockMs)) {
      if (inference) {
        payers.of(request).ifPresent(upload::paidBy);
      }
      if (upload.isPaid()) {
        chain.doFilter(new ForwardedRequest(request), response);
      } else {
        serveWithinRate(request, response, chain);
      }
    } catch (RequestRefused refusal) {
      refuse(response, refusal, RETRY_AFTER_S);
    }
  }

  /** Inference is charged only at its end, because its route may still find a payment. */
  private void serveWithinRate(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws ServletException, IOException {
    long waitS =
        rate.map(limit -> limit.retryAfterS(rateKey(request), clockMs.getAsLong())).orElse(0L);
    if (waitS > 0) {
      String message = "This address sends too many requests. Retry in " + waitS + " s.";
      refuse(response, new RequestRefused(429, "RATE_LIMITED", "", message), waitS);
      return;
    }
    boolean inference = isInference(request);
    Upload upload = Upload.of(request);
    try {
      charge(request, inference ? -1 : 0);
      chain.doFilter(new ForwardedRequest(request), response);
    } finally {
      if (!inference || (!upload.isPaid() && response.getStatus() >= 400)) {
        charge(request, (inference ? 1 : 0) + upload.completeBytes() / BYTES_PER_REQUEST);
      }
    }
  }

  /** A hosted key's route charges its further copies itself. */
  private static int copies(HttpServletRequest request) {
    return request.getServletPath().startsWith(SIGNED) || KeyRequests.includes(request)
        ? 1
        : X402_COPIES;
  }

  static boolean isInference(HttpServletRequest request) {
    return INFERENCE.contains(request.getServletPath()) || KeyRequests.includes(request);
  }

  /**
   * A proxy of release 0.5.0 counts every long prompt, and must still reach offers and sessions. So
   * must a sealed proxy that has just fetched the evidence of every offer.
   */
  private String rateKey(HttpServletRequest request) {
    String path = request.getServletPath();
    if (path.startsWith(EVIDENCE)) {
      return clients.key(request) + EVIDENCE;
    }
    return clients.key(request) + (path.equals(COUNT) ? COUNT : "");
  }

  private void charge(HttpServletRequest request, int requests) {
    rate.ifPresent(limit -> limit.charge(rateKey(request), requests, clockMs.getAsLong()));
  }

  static void refuse(HttpServletResponse response, RequestRefused refusal, long waitS)
      throws IOException {
    response.setStatus(refusal.status());
    response.setHeader("Retry-After", Long.toString(waitS));
    response.setContentType(MediaType.APPLICATION_PROBLEM_JSON_VALUE);
    response
        .getOutputStream()
        .write(ApiJson.MAPPER.writeValueAsBytes(ProblemJson.of(refusal, List.of())));
  }
}
