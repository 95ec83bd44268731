package network.assay.coordinator.app.web;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * What a browser may do with our answers: run and load what comes from here, and nothing else. No
 * inline script or style, no frame around us, no address of ours told to others.
 */
public final class SecurityHeaders extends OncePerRequestFilter {
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; "
          + "connect-src 'self'%s; form-action 'self'; base-uri 'none'; frame-ancestors 'none'";
  private static final String DEFAULT_POLICY = POLICY.formatted("");

  /** The same for a page that may also ask these origins, which are separated by spaces. */
  static String policyWith(String origins) {
    return POLICY.formatted(" " + origins);
  }

  @Override
  protected void doFilterInternal(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws ServletException, IOException {
    response.setHeader("Content-Security-Policy", DEFAULT_POLICY);
    response.setHeader("X-Content-Type-Options", "nosniff");
    response.setHeader("Referrer-Policy", "no-referrer");
    // Some wallets sign in a window that they open.
    response.setHeader("Cross-Origin-Opener-Policy", "same-origin-allow-popups");
    chain.doFilter(request, response);
  }
}
