package network.assay.contracts.protocol.service.internal;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;

/**
 * How a rental is served at an HTTPS address. The terms are variables of its signed specification,
 * so only the wallet can set them. See docs/design/protocol/services.md.
 *
 * @param health the path that must answer with a status below 400; empty if any answer of {@code /}
 *     below 500 is enough
 * @param tokenHash of the token that visitors need; empty for a public service
 * @param domains custom domains, each of which also needs its proof in DNS
 */
public record ServiceTerms(
    String name, int port, String health, Optional<String> tokenHash, List<String> domains) {
  public static final int DOMAINS_MAX = 4;
  public static final int REPLICAS_MAX = 8;

  /** The most connections that a coordinator may allow to one service. */
  public static final int CONNECTIONS_MAX = 512;

  /** The gRPC header with which an agent names its rental, or one connection to it. */
  public static final String TICKET_HEADER = "assay-ticket";

  /** The most data in one message of the relay. */
  public static final int CHUNK_BYTES = 32 * 1024;

  /** The most unread data that either end of the relay holds for one connection. */
  public static final int WINDOW_BYTES = 256 * 1024;

  /** A browser that opens this path with {@code ?token=} gets the token as a cookie. */
  public static final String LOGIN_PATH = "/.assay/login";

  /** Changes when the owner starts an ended service again. Release 0.5.0 does not set it. */
  public static final String START_VARIABLE = "ASSAY_SERVICE_START";

  /** The id of the revision that an order runs. Set only beside {@link #FALLBACK_VARIABLE}. */
  public static final String REVISION_VARIABLE = "ASSAY_SERVICE_REVISION";

  /** The id of the last healthy revision of a service with a volume. */
  public static final String FALLBACK_VARIABLE = "ASSAY_SERVICE_FALLBACK";

  private static final String NAME_VARIABLE = "ASSAY_SERVICE";
  private static final String PORT_VARIABLE = "ASSAY_SERVICE_PORT";
  private static final String HEALTH_VARIABLE = "ASSAY_SERVICE_HEALTH";
  private static final String ACCESS_VARIABLE = "ASSAY_SERVICE_ACCESS";
  private static final String DOMAINS_VARIABLE = "ASSAY_SERVICE_DOMAINS";
  private static final String PUBLIC = "public";

  /** 80 bits, so that nobody finds another wallet with the same host name. */
  private static final int OWNER_DIGITS = 20;

  private static final int DOMAIN_CHARS_MAX = 240;
  private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9-]{0,38}[a-z0-9])?");
  private static final Pattern PATH = Pattern.compile("(/[!-~]{0,200})?");
  private static final Pattern DOMAIN =
      Pattern.compile("([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\\.)+[a-z][a-z0-9-]{0,61}[a-z0-9]");

  public ServiceTerms {
    domains = List.copyOf(domains);
    requireName(name);
    require(port >= 1 && port <= 65_535, "a port from 1 to 65535", port);
    require(
        PATH.matcher(health).matches(),
        "a health path such as /health, with at most 200 ASCII characters and no space",
        health);
    require(tokenHash.stream().allMatch(ServiceTerms::isHash), "a token's hash", tokenHash);
    require(domains.size() <= DOMAINS_MAX, "at most " + DOMAINS_MAX + " domains", domains.size());
    domains.forEach(ServiceTerms::requireDomain);
  }

  /** Whether a container's variables say that it runs its service's last healthy revision. */
  public static boolean runsFallback(Map<String, String> env) {
    String fallback = env.getOrDefault(FALLBACK_VARIABLE, "");
    return !fallback.isEmpty() && fallback.equals(env.get(REVISION_VARIABLE));
  }

  /** Reads a container's variables. */
  public static ServiceTerms of(Map<String, String> env) {
    String port = env.getOrDefault(PORT_VARIABLE, "");
    require(port.matches("[0-9]{1,5}"), "a port in " + PORT_VARIABLE, port);
    String domains = env.getOrDefault(DOMAINS_VARIABLE, "");
    return new ServiceTerms(
        env.getOrDefault(NAME_VARIABLE, ""),
        Integer.parseInt(port),
        env.getOrDefault(HEALTH_VARIABLE, ""),
        Optional.of(env.getOrDefault(ACCESS_VARIABLE, "")).filter(text -> !text.equals(PUBLIC)),
        domains.isEmpty() ? List.of() : List.of(domains.split(",", -1)));
  }

  public ServiceTerms withHealth(String path) {
    return new ServiceTerms(name, port, path, tokenHash, domains);
  }

  public ServiceTerms withTokenHash(String hash) {
    return new ServiceTerms(name, port, health, Optional.of(hash), domains);
  }

  public Map<String, String> toVariables() {
    return Map.of(
        NAME_VARIABLE, name,
        PORT_VARIABLE, Integer.toString(port),
        HEALTH_VARIABLE, health,
        ACCESS_VARIABLE, tokenHash.orElse(PUBLIC),
        DOMAINS_VARIABLE, String.join(",", domains));
  }

  /** The first label of a service's host name, such as {@code chat-5f0c…}. */
  public static String label(Address wallet, String name) {
    requireName(name);
    return name
        + "-"
        + Keccak.hashUtf8(wallet.hex() + "/" + name).hex().substring(2, 2 + OWNER_DIGITS);
  }

  /** The TXT record that must hold a service's host name, so that it may use this domain. */
  public static String proofRecord(String domain) {
    return "_assay." + domain;
  }

  public static void requireName(String name) {
    require(
        NAME.matcher(name).matches(),
        "a name of 1 to 40 lower-case letters, digits and inner hyphens",
        name);
  }

  public static void requireDomain(String domain) {
    require(isDomain(domain), "a domain in lower-case ASCII, such as chat.example.org", domain);
  }

  public static boolean isDomain(String text) {
    return text.length() <= DOMAIN_CHARS_MAX && DOMAIN.matcher(text).matches();
  }

  private static boolean isHash(String text) {
    return text.matches("0x[0-9a-f]{64}");
  }

  private static void require(boolean holds, String expected, Object got) {
    if (!holds) {
      throw new ProtocolException("INVALID_SERVICE", expected, got);
    }
  }
}
