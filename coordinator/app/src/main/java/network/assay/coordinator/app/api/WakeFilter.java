package network.assay.coordinator.app.api;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Set;
import network.assay.contracts.service.network.NetworkDescription;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Ends the chain's idle pace for each request, except those that monitors and idle nodes repeat.
 */
public final class WakeFilter extends OncePerRequestFilter {
  private static final Set<String> POLLS = Set.of("/v1/health", "/" + NetworkDescription.FILE_NAME);

  private final Runnable wake;

  public WakeFilter(Runnable wake) {
    this.wake = wake;
  }

  @Override
  protected void doFilterInternal(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws ServletException, IOException {
    String path = request.getServletPath();
    if (!POLLS.contains(path) && !path.startsWith("/actuator/")) {
      wake.run();
    }
    chain.doFilter(request, response);
  }
}
