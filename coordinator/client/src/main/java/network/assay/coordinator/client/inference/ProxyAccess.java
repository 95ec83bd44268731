package network.assay.coordinator.client.inference;

import io.vertx.core.MultiMap;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.coordinator.client.keys.internal.NamedKey;
import network.assay.coordinator.client.keys.internal.NamedKeys;
import network.assay.oracle.inference.workload.RequestRefused;

/**
 * Who may use the proxy. It spends from a wallet, so other machines and web pages need an API key.
 */
public final class ProxyAccess {
  private static final String BASIC = "Basic ";
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
  private static final Pattern LOOPBACK_HOST =
      Pattern.compile(
          "(localhost|127(\\.[0-9]{1,3}){3}|\\[::1])(:[0-9]{1,5})?", Pattern.CASE_INSENSITIVE);

  /** Every program on this machine, and no web page. */
  public static final ProxyAccess LOCAL = new ProxyAccess(LOOPBACK, Set.of(), Optional.empty());

  private final InetAddress address;
  private final boolean startedWithKey;
  private final Set<String> origins;
  private final Optional<Bytes32> keyHash;

  /**
   * Creates the rules.
   *
   * @param origins such as {@code app://obsidian.md}, or {@code *} for any
   */
  public ProxyAccess(InetAddress address, Set<String> origins, Optional<String> apiKey) {
    this(address, origins, apiKey, false);
  }

  /** The same for a proxy that may have named keys. With those, its owner needs no key. */
  public ProxyAccess(
      InetAddress address, Set<String> origins, Optional<String> apiKey, boolean hasNamedKeys) {
    this.startedWithKey = apiKey.isPresent() || hasNamedKeys;
    if (!startedWithKey && (!address.isLoopbackAddress() || !origins.isEmpty())) {
      throw new IllegalArgumentException(
          "--listen and --allow-origin let others spend from your wallet, so they need --api-key-file or ASSAY_PROXY_API_KEY, or a key from assay proxy keys create.");
    }
    if (apiKey.filter(key -> !key.matches("[!-~]{16,512}")).isPresent()) {
      throw new IllegalArgumentException(
          "The API key must be one word of 16 to 512 ASCII characters.");
    }
    if (!origins.stream()
        .allMatch(origin -> origin.matches("\\*|[a-z][a-z0-9+.-]*://[\\w.:\\[\\]-]+"))) {
      throw new IllegalArgumentException(
          "An origin must look like http://localhost:3000, without a path.");
    }
    this.address = address;
    this.origins = Set.copyOf(origins);
    this.keyHash = apiKey.map(Keccak::hashUtf8);
  }

  InetAddress address() {
    return address;
  }

  /** The host under which this machine reaches the proxy. */
  String host() {
    InetAddress own = address.isAnyLocalAddress() ? LOOPBACK : address;
    return own instanceof Inet6Address
        ? "[" + (own.isLoopbackAddress() ? "::1" : own.getHostAddress()) + "]"
        : own.getHostAddress();
  }

  /** Browsers send Origin with every POST, and DNS rebinding leaves the page's name in Host. */
  void checkOrigin(MultiMap request, MultiMap response, NamedKeys keys) {
    String origin = request.get("Origin");
    boolean rebound =
        !needsKey(keys)
            && !LOOPBACK_HOST
                .matcher(Objects.requireNonNullElse(request.get("Host"), ""))
                .matches();
    if (rebound || (origin != null && !origins.contains(origin) && !origins.contains("*"))) {
      throw new RequestRefused(
          403,
          "FORBIDDEN",
          "",
          "The proxy spends from a wallet, so it refuses web pages. Call it as 127.0.0.1 or localhost without an Origin header, or see --listen and --allow-origin.");
    }
    if (origin != null) {
      response
          .set("Access-Control-Allow-Origin", origin)
          .set("Vary", "Origin")
          .set("Access-Control-Expose-Headers", "*")
          .set("Access-Control-Allow-Methods", "GET, POST, DELETE")
          .set(
              "Access-Control-Allow-Headers",
              Objects.requireNonNullElse(request.get("Access-Control-Request-Headers"), "*"));
    }
  }

  private boolean needsKey(NamedKeys keys) {
    return startedWithKey || keys.areInUse();
  }

  /**
   * Returns the name of the request's key. Compares hashes, so that the time of a refusal reveals
   * nothing about a secret.
   *
   * @param isPage whether a browser's login counts. Browsers resend it unasked, so it must buy
   *     nothing.
   */
  String checkKey(MultiMap request, NamedKeys keys, boolean isPage) {
    if (!needsKey(keys)) {
      return NamedKey.OWNER;
    }
    return Stream.of("Authorization", "X-Api-Key")
        .flatMap(name -> request.getAll(name).stream())
        .map(value ->
            isPage && value.startsWith(BASIC)
                ? password(value)
                : value.replaceFirst("(?i)^Bearer +", ""))
        .flatMap(secret -> nameOf(secret, keys).stream())
        .findFirst()
        .orElseThrow(() ->
            new RequestRefused(
                401,
                "invalid_api_key",
                "",
                "The API key is missing or wrong."
                    + (isPage
                        ? " In a browser, enter it as the password, with any user name."
                        : "")));
  }

  private Optional<String> nameOf(String secret, NamedKeys keys) {
    return keyHash.equals(Optional.of(Keccak.hashUtf8(secret)))
        ? Optional.of(NamedKey.OWNER)
        : keys.authenticate(secret).map(NamedKey::name);
  }

  private static String password(String header) {
    try {
      String login =
          new String(
              Base64.getDecoder().decode(header.substring(BASIC.length())), StandardCharsets.UTF_8);
      return login.substring(login.indexOf(':') + 1);
    } catch (IllegalArgumentException _) {
      return "";
    }
  }
}
