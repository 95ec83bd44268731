package network.assay.coordinator.app.api;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Set;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Ends the chain's idle pace for each call of the API. Reading a page does not, or crawlers and
 * uptime checks would keep a coordinator awake all day.
 */
public final class WakeFilter extends OncePerRequestFilter {
  /** Monitors and idle proxies repeat these, and they read nothing from the chain. */
  private static final Set<String> POLLS = Set.of("/v1/health", "/v1/inference/receipts");

  private final Runnable wake;

  public WakeFilter(Runnable wake) {
    this.wake = wake;
  }

  @Override
  protected void doFilterInternal(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws ServletException, IOException {
    String path = request.getServletPath();
    boolean isApi = path.startsWith("/v1/") || path.startsWith("/x402/");
    if ((isApi || request.getMethod().equals("POST")) && !POLLS.contains(path)) {
      wake.run();
    }
    chain.doFilter(request, response);
  }
}
