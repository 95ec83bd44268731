package network.assay.coordinator.app.webhooks;

import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import network.assay.contracts.support.PublicAddresses;
import network.assay.coordinator.app.problem.RefusedException;

/**
 * Validates a consumer's webhook URL. Only public addresses are allowed, so that a webhook cannot
 * reach the coordinator's internal network (SSRF).
 *
 * <p>The host name is resolved here, and again by the HTTP client a moment later. The JVM serves
 * the second lookup from its cache ({@code networkaddress.cache.ttl}, 30 s by default), which
 * guards against DNS rebinding between the two.
 */
public final class WebhookTarget {
  private static final int URL_CHARS_MAX = 2_048;

  private WebhookTarget() {}

  @FunctionalInterface
  public interface Lookup {
    List<InetAddress> all(String host) throws UnknownHostException;
  }

  public static final Lookup SYSTEM = host -> List.of(InetAddress.getAllByName(host));

  /**
   * Checks the URL's syntax and the addresses of its host.
   *
   * @param privateToo allows plain HTTP and private addresses, for development
   * @throws RefusedException BAD_WEBHOOK with the expected and the actual value
   */
  public static URI check(String url, boolean privateToo, Lookup lookup) {
    if (url.length() > URL_CHARS_MAX) {
      throw bad("a URL of at most " + URL_CHARS_MAX + " characters", url.length() + "");
    }
    URI uri;
    try {
      uri = new URI(url);
    } catch (URISyntaxException e) {
      throw bad("a URL", e.getReason());
    }
    String scheme = uri.getScheme() == null ? "" : uri.getScheme().toLowerCase(Locale.ROOT);
    if (!scheme.equals("https") && !(privateToo && scheme.equals("http"))) {
      throw bad("https", scheme.isEmpty() ? "no scheme" : scheme);
    }
    if (uri.getHost() == null || uri.getUserInfo() != null || uri.getFragment() != null) {
      throw bad("a host, no user name and no fragment", uri.getRawAuthority() + "");
    }
    if (!privateToo) {
      addresses(uri.getHost(), lookup).forEach(WebhookTarget::requirePublic);
    }
    return uri;
  }

  private static List<InetAddress> addresses(String host, Lookup lookup) {
    try {
      return lookup.all(host);
    } catch (UnknownHostException e) {
      throw bad("a host that has an address", host);
    }
  }

  private static void requirePublic(InetAddress address) {
    if (!PublicAddresses.isPublic(address)) {
      throw bad("a host with public addresses only", address.getHostAddress());
    }
  }

  private static RefusedException bad(String want, String got) {
    return RefusedException.malformed(
        "BAD_WEBHOOK", "Expected %s in webhook.url, but got %s.".formatted(want, got));
  }
}
