package network.assay.coordinator.app.api;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Ends the chain's idle pace for each call of the API. Reading a page does not, or crawlers and
 * uptime checks would keep a coordinator awake all day.
 */
public final class WakeFilter extends OncePerRequestFilter {
  private final Runnable wake;

  public WakeFilter(Runnable wake) {
    this.wake = wake;
  }

  @Override
  protected void doFilterInternal(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws ServletException, IOException {
    String path = request.getServletPath();
    boolean isApi =
        path.startsWith("/x402/") || (path.startsWith("/v1/") && !path.equals("/v1/health"));
    if (isApi || request.getMethod().equals("POST")) {
      wake.run();
    }
    chain.doFilter(request, response);
  }
}
