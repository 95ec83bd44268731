package network.assay.coordinator.app.web;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Sets the security headers of every response. Pages may load only same-origin resources. Inline
 * scripts and styles, framing and referrers are disabled.
 */
public final class SecurityHeaders extends OncePerRequestFilter {
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; "
          + "connect-src 'self'%s; form-action 'self'; base-uri 'none'; frame-ancestors 'none'";
  private static final String DEFAULT_POLICY = POLICY.formatted("");

  /** Returns the policy for a page that may also connect to these space-separated origins. */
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
    // Popups are allowed, because some wallets open a window for signing.
    response.setHeader("Cross-Origin-Opener-Policy", "same-origin-allow-popups");
    chain.doFilter(request, response);
  }
}
