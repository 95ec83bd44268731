package network.assay.coordinator.client.inference;

import io.vertx.core.MultiMap;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.oracle.inference.workload.RequestRefused;

/**
 * Who may use the proxy. It spends from a wallet, so other machines and web pages need an API key.
 */
public final class ProxyAccess {
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
  private static final Pattern LOOPBACK_HOST =
      Pattern.compile(
          "(localhost|127(\\.[0-9]{1,3}){3}|\\[::1])(:[0-9]{1,5})?", Pattern.CASE_INSENSITIVE);

  /** Every program on this machine, and no web page. */
  public static final ProxyAccess LOCAL = new ProxyAccess(LOOPBACK, Set.of(), Optional.empty());

  private final InetAddress address;
  private final Set<String> origins;
  private final Optional<Bytes32> keyHash;

  /**
   * Creates the rules.
   *
   * @param origins such as {@code app://obsidian.md}, or {@code *} for any
   */
  public ProxyAccess(InetAddress address, Set<String> origins, Optional<String> apiKey) {
    if (apiKey.isEmpty() && (!address.isLoopbackAddress() || !origins.isEmpty())) {
      throw new IllegalArgumentException(
          "--listen and --allow-origin let others spend from your wallet, so they need --api-key-file or ASSAY_PROXY_API_KEY.");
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
  void checkOrigin(MultiMap request, MultiMap response) {
    String origin = request.get("Origin");
    boolean rebound =
        keyHash.isEmpty()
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

  /** Compares hashes, so that the time of a refusal reveals nothing about the key. */
  void checkKey(MultiMap request) {
    if (keyHash.isPresent()
        && Stream.of("Authorization", "X-Api-Key")
            .flatMap(name -> request.getAll(name).stream())
            .noneMatch(value ->
                Keccak.hashUtf8(value.replaceFirst("(?i)^Bearer +", "")).equals(keyHash.get()))) {
      throw new RequestRefused(401, "invalid_api_key", "", "The API key is missing or wrong.");
    }
  }
}
