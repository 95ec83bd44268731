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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import network.assay.contracts.service.limit.ClientAddressResolver;
import network.assay.contracts.service.limit.RateLimiter;
import network.assay.coordinator.app.json.ApiJson;
import network.assay.coordinator.app.json.RequestBodies;
import network.assay.coordinator.app.problem.ProblemJson;
import network.assay.oracle.inference.workload.RequestRefused;
import org.springframework.http.MediaType;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Applies the {@link HttpLimits}. Inference has its own share of connections and memory, so it
 * cannot starve orders or health checks.
 */
public final class LimitFilter extends OncePerRequestFilter {
  private static final Set<String> INFERENCE =
      Set.of("/v1/inference/requests", "/v1/chat/completions", "/v1/embeddings", "/v1/rerank");

  /** Tokenising a body of this size costs about as much as a small request. */
  private static final int BYTES_PER_REQUEST = 8 * 1024;

  private final Semaphore streams;
  private final Semaphore inferenceBytes;
  private final Semaphore otherBytes;
  private final Optional<RateLimiter<String>> rate;
  private final ClientAddressResolver clients;
  private final LongSupplier clockMs;

  public LimitFilter(HttpLimits limits, LongSupplier clockMs) {
    this.streams = new Semaphore(limits.streams());
    this.inferenceBytes = new Semaphore(limits.bufferedMb() * 1_000_000);
    this.otherBytes = new Semaphore(limits.bufferedMb() * 1_000_000);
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
    boolean inference = INFERENCE.contains(request.getServletPath());
    long waitS =
        rate.map(limit -> limit.retryAfterS(clients.key(request), clockMs.getAsLong())).orElse(0L);
    if (waitS > 0) {
      refuse(
          response,
          new RequestRefused(
              429,
              "RATE_LIMITED",
              "",
              "This address sends too many requests. Retry in " + waitS + " s."),
          waitS);
    } else if (inference && !streams.tryAcquire()) {
      refuse(response, overloaded("streams"), 2);
    } else {
      serve(request, response, chain, inference);
    }
  }

  /**
   * Paid inference does not count against an address. Memory is charged as the bytes arrive, so
   * announcing a large body reserves none.
   */
  private void serve(
      HttpServletRequest request,
      HttpServletResponse response,
      FilterChain chain,
      boolean inference)
      throws ServletException, IOException {
    Semaphore memory = inference ? inferenceBytes : otherBytes;
    AtomicInteger held = new AtomicInteger();
    RequestBodies.meter(
        request,
        bytes -> {
          if (!memory.tryAcquire(bytes)) {
            throw overloaded("request bodies");
          }
          held.addAndGet(bytes);
        });
    try {
      charge(request, inference ? -1 : 0);
      chain.doFilter(new ForwardedRequest(request), response);
    } finally {
      memory.release(held.get());
      streams.release(inference ? 1 : 0);
      if (!inference || response.getStatus() >= 400) {
        charge(request, (inference ? 1 : 0) + held.get() / BYTES_PER_REQUEST);
      }
    }
  }

  private void charge(HttpServletRequest request, int requests) {
    rate.ifPresent(limit -> limit.charge(clients.key(request), requests, clockMs.getAsLong()));
  }

  private static RequestRefused overloaded(String what) {
    return new RequestRefused(
        503, "OVERLOADED", "", "This coordinator holds too many " + what + ". Retry shortly.");
  }

  private static void refuse(HttpServletResponse response, RequestRefused refusal, long waitS)
      throws IOException {
    response.setStatus(refusal.status());
    response.setHeader("Retry-After", Long.toString(waitS));
    response.setContentType(MediaType.APPLICATION_PROBLEM_JSON_VALUE);
    response
        .getOutputStream()
        .write(ApiJson.MAPPER.writeValueAsBytes(ProblemJson.of(refusal, List.of())));
  }
}
