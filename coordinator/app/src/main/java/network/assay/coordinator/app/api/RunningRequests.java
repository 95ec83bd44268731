package network.assay.coordinator.app.api;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.IdentityHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import network.assay.coordinator.app.uploads.Upload;
import network.assay.oracle.inference.workload.RequestRefused;
import org.springframework.web.filter.OncePerRequestFilter;

/** Counts the requests that a stopping coordinator waits for. Clients can repeat a GET. */
public final class RunningRequests extends OncePerRequestFilter {
  /** Released proxies wait and retry after this code. */
  private static final String RETRY_LATER = "OVERLOADED";

  private static final long RETRY_AFTER_S = 5;

  /** An unpaid request that never ends must not keep a coordinator from restarting. */
  private static final Duration TIME_TO_PAY = Duration.ofSeconds(30);

  private final IdentityHashMap<HttpServletRequest, Instant> answers = new IdentityHashMap<>();
  private final AtomicInteger all = new AtomicInteger();
  private final InstantSource clock;
  private volatile boolean refusesAnswers;

  public RunningRequests(InstantSource clock) {
    this.clock = clock;
  }

  /** The requests for an answer that are paid, or may be in a moment. */
  public synchronized long answers() {
    Instant young = clock.instant().minus(TIME_TO_PAY);
    return answers.entrySet().stream()
        .filter(each -> each.getValue().isAfter(young) || Upload.isPaid(each.getKey()))
        .count();
  }

  /** Every request that may change something, such as an order. */
  public int all() {
    return all.get();
  }

  /** A response that a device has already signed can still be fetched. */
  public void refuseNewAnswers(boolean refuses) {
    refusesAnswers = refuses;
  }

  @Override
  protected boolean shouldNotFilter(HttpServletRequest request) {
    return request.getMethod().equals("GET");
  }

  @Override
  protected void doFilterInternal(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws ServletException, IOException {
    boolean isAnswer =
        LimitFilter.isInference(request) && !request.getServletPath().endsWith("/stored");
    if (isAnswer && refusesAnswers) {
      String message = "The coordinator is stopping. Retry after its restart.";
      LimitFilter.refuse(
          response, new RequestRefused(503, RETRY_LATER, "", message), RETRY_AFTER_S);
      return;
    }
    begin(request, isAnswer);
    try {
      chain.doFilter(request, response);
    } finally {
      end(request);
    }
  }

  private synchronized void begin(HttpServletRequest request, boolean isAnswer) {
    all.incrementAndGet();
    if (isAnswer) {
      answers.put(request, clock.instant());
    }
  }

  private synchronized void end(HttpServletRequest request) {
    all.decrementAndGet();
    answers.remove(request);
  }
}
