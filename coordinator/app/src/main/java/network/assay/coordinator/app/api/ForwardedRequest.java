package network.assay.coordinator.app.api;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import network.assay.contracts.service.limit.ClientAddressResolver;

/**
 * A request as its client sent it to a reverse proxy. Spring's ForwardedHeaderFilter does not fit,
 * because it accepts an address from any sender.
 */
final class ForwardedRequest extends HttpServletRequestWrapper {
  private final String client;

  ForwardedRequest(HttpServletRequest request, ClientAddressResolver clients) {
    super(request);
    this.client = clients.key(request);
  }

  /** Routes count reservations and demand by this value, so for IPv6 it is the /64 network. */
  @Override
  public String getRemoteAddr() {
    return client;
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
