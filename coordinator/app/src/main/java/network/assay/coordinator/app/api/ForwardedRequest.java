package network.assay.coordinator.app.api;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;

/**
 * A request with the URL that its client sent to a TLS proxy. Unlike Spring's
 * ForwardedHeaderFilter, it keeps the proxy's address. A quote can displace only reservations from
 * its own address, so with separate addresses, one client's free quotes could lock the others out.
 */
final class ForwardedRequest extends HttpServletRequestWrapper {
  ForwardedRequest(HttpServletRequest request) {
    super(request);
  }

  /** Any sender may state the scheme, as it does the host: both change only its own response. */
  @Override
  public StringBuffer getRequestURL() {
    StringBuffer url = super.getRequestURL();
    return "https".equalsIgnoreCase(getHeader("X-Forwarded-Proto"))
        ? url.replace(0, getScheme().length(), "https")
        : url;
  }
}
