package network.assay.coordinator.app.api;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import network.assay.oracle.inference.workload.RequestRefused;
import org.springframework.web.filter.OncePerRequestFilter;

/** Counts the requests that a stopping coordinator waits for. Clients can repeat a GET. */
public final class RunningRequests extends OncePerRequestFilter {
  /** Released proxies wait and retry after this code. */
  private static final String RETRY_LATER = "OVERLOADED";

  private static final long RETRY_AFTER_S = 5;

  private final AtomicInteger answers = new AtomicInteger();
  private final AtomicInteger writes = new AtomicInteger();
  private volatile boolean refusesAnswers;

  public int answers() {
    return answers.get();
  }

  /** The other requests that may change something, such as an order. */
  public int writes() {
    return writes.get();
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
    boolean isAnswer = LimitFilter.isInference(request);
    if (isAnswer && refusesAnswers && !request.getServletPath().endsWith("/stored")) {
      String message = "The coordinator is stopping. Retry after its restart.";
      LimitFilter.refuse(
          response, new RequestRefused(503, RETRY_LATER, "", message), RETRY_AFTER_S);
      return;
    }
    AtomicInteger running = isAnswer ? answers : writes;
    running.incrementAndGet();
    try {
      chain.doFilter(request, response);
    } finally {
      running.decrementAndGet();
    }
  }
}
