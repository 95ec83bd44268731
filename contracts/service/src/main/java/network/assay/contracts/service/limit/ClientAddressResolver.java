package network.assay.contracts.service.limit;

import jakarta.servlet.http.HttpServletRequest;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.catalina.util.NetMask;

/**
 * Finds the client's address behind reverse proxies. A proxy appends it to X-Forwarded-For or to
 * Forwarded (RFC 7239), after whatever the client sent. So the headers are read from the end, and
 * only as far as trusted proxies wrote them.
 */
public final class ClientAddressResolver {
  private static final Pattern FOR = Pattern.compile("(?i)(?:^|;)\\s*for\\s*=\\s*\"?([^\";]*)");
  private static final Pattern WITH_PORT = Pattern.compile("\\[(.*)](?::\\d+)?|([^:]*):\\d+");

  private static final Pattern IPV6_HOST = Pattern.compile("(:\\p{XDigit}+){4}(%.*)?$");

  private final List<NetMask> trusted;

  ClientAddressResolver(List<NetMask> trusted) {
    this.trusted = List.copyOf(trusted);
  }

  /** Trusts the proxies at these addresses or networks. */
  public static ClientAddressResolver trusting(List<String> networks) {
    return new ClientAddressResolver(
        networks.stream().map(ClientAddressResolver::network).toList());
  }

  /** Parses an IP address or CIDR range. Rejects host names, whose addresses could change. */
  private static NetMask network(String text) {
    try {
      InetAddress _ = InetAddress.ofLiteral(text.replaceFirst("/.*", ""));
      return new NetMask(text);
    } catch (IllegalArgumentException _) {
      throw new IllegalArgumentException(
          "'trustedProxies' must list addresses such as 127.0.0.1 or 10.0.0.0/8, not %s."
              .formatted(text));
    }
  }

  /**
   * Returns the key by which requests are rate-limited: the client's IPv4 address, or the /64
   * prefix of its IPv6 address, because one host may own a whole /64.
   */
  public String key(HttpServletRequest request) {
    return IPV6_HOST.matcher(of(request)).replaceFirst("");
  }

  public String of(HttpServletRequest request) {
    return of(
        request.getRemoteAddr(),
        Collections.list(request.getHeaders("X-Forwarded-For")),
        Collections.list(request.getHeaders("Forwarded")));
  }

  /**
   * Returns the client's address, or the proxy's if the headers cannot be trusted.
   *
   * @param connected the address of the TCP peer
   */
  String of(String connected, List<String> forwardedFor, List<String> forwarded) {
    InetAddress peer = InetAddress.ofLiteral(connected);
    InetAddress one = behind(peer, elements(forwardedFor));
    InetAddress other =
        behind(peer, elements(forwarded).stream().map(ClientAddressResolver::named).toList());
    // A proxy might set one header and forward the other unchanged, so the client could forge that
    // one. If both headers are present, they must name the same client.
    boolean isPlain = forwardedFor.isEmpty() || forwarded.isEmpty() || one.equals(other);
    InetAddress client = forwardedFor.isEmpty() ? other : one;
    return (isPlain ? client : peer).getHostAddress();
  }

  private static List<String> elements(List<String> lines) {
    List<String> all = new ArrayList<>();
    lines.forEach(line -> all.addAll(Arrays.asList(line.split(",", -1))));
    return all;
  }

  private InetAddress behind(InetAddress peer, List<String> said) {
    InetAddress known = peer;
    for (String each : said.reversed()) {
      Optional<InetAddress> next = isTrusted(known) ? address(each.strip()) : Optional.empty();
      if (next.isEmpty()) {
        return known;
      }
      known = next.get();
    }
    return known;
  }

  private boolean isTrusted(InetAddress address) {
    return trusted.stream().anyMatch(mask -> mask.matches(address));
  }

  private static String named(String element) {
    Matcher named = FOR.matcher(element);
    return named.find() ? named.group(1) : "";
  }

  /** Parses an IP literal. Returns empty for "unknown" and host names, which are not resolved. */
  private static Optional<InetAddress> address(String text) {
    Matcher port = WITH_PORT.matcher(text);
    String literal =
        port.matches() ? Optional.ofNullable(port.group(1)).orElseGet(() -> port.group(2)) : text;
    try {
      return Optional.of(InetAddress.ofLiteral(literal));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
