package network.assay.oracle.models.hub;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.service.CacheFiles;
import network.assay.oracle.inference.manifest.ModelException;

/** The environment variables of the hub's Python client, with the same defaults. */
final class HubSettings {
  private static final Pattern TOKEN = Pattern.compile("[!-~]{1,4096}");
  private static final int TIMEOUT_DEFAULT_MS = 10_000;

  private final Map<String, String> environment;

  HubSettings(Map<String, String> environment) {
    this.environment = Map.copyOf(environment);
  }

  /** The first of these variables that is set. */
  private Optional<String> variable(String... names) {
    return Stream.of(names)
        .flatMap(name -> CacheFiles.variable(environment, name).stream())
        .findFirst();
  }

  private Optional<Path> path(String... names) {
    String home = variable("HOME").orElse(System.getProperty("user.home"));
    return variable(names)
        .map(value -> value.startsWith("~/") ? Path.of(home, value.substring(2)) : Path.of(value));
  }

  private Path home() {
    return path("HF_HOME").orElse(CacheFiles.cacheHome(environment).resolve("huggingface"));
  }

  Path cache() {
    return path("HF_HUB_CACHE", "HUGGINGFACE_HUB_CACHE")
        .orElse(home().resolve("hub"))
        .toAbsolutePath();
  }

  /** Without a trailing slash. */
  URI endpoint() {
    return url(
        "HF_ENDPOINT",
        variable("HF_ENDPOINT").orElse("https://huggingface.co").replaceAll("/+$", ""));
  }

  private static URI url(String name, String value) {
    try {
      URI url = URI.create(value);
      if (url.getHost() != null
          && List.of("http", "https").contains(String.valueOf(url.getScheme()))) {
        return url;
      }
    } catch (IllegalArgumentException malformed) {
      // Reported below without the value, which may contain a password.
    }
    throw new ModelException(name + " must be a URL that starts with http:// or https://.");
  }

  boolean isOffline() {
    return variable("HF_HUB_OFFLINE", "TRANSFORMERS_OFFLINE")
        .filter(value -> value.matches("(?i)1|on|yes|true"))
        .isPresent();
  }

  Optional<String> token() throws IOException {
    Optional<String> token = variable("HF_TOKEN", "HUGGING_FACE_HUB_TOKEN");
    Path file = path("HF_TOKEN_PATH").orElse(home().resolve("token"));
    if (token.isEmpty() && Files.isRegularFile(file)) {
      token = Optional.of(Files.readString(file).strip()).filter(text -> !text.isEmpty());
    }
    if (token.isPresent() && !TOKEN.matcher(token.get()).matches()) {
      throw new ModelException("HF_TOKEN or the file " + file + " does not hold a valid token.");
    }
    return token;
  }

  int metadataTimeoutMs() {
    return timeoutMs("HF_HUB_ETAG_TIMEOUT");
  }

  int downloadTimeoutMs() {
    return timeoutMs("HF_HUB_DOWNLOAD_TIMEOUT");
  }

  private int timeoutMs(String name) {
    try {
      return variable(name)
          .map(seconds -> Math.max(1, (int) (Double.parseDouble(seconds) * 1000)))
          .orElse(TIMEOUT_DEFAULT_MS);
    } catch (NumberFormatException e) {
      throw new ModelException(name + " must be a number of seconds.", e);
    }
  }

  /** The proxy for a URL, unless there is none or {@code no_proxy} exempts the host. */
  Optional<URI> proxy(URI target) {
    String host = target.getHost().toLowerCase(Locale.ROOT);
    boolean exempt =
        Pattern.compile("[,\\s]+")
            .splitAsStream(variable("no_proxy", "NO_PROXY").orElse("").toLowerCase(Locale.ROOT))
            .map(entry -> entry.replaceFirst("^\\*?\\.", ""))
            .anyMatch(entry ->
                entry.equals("*")
                    || entry.equals(host + ":" + target.getPort())
                    || ("." + host).endsWith("." + entry));
    String name = target.getScheme() + "_proxy";
    return variable(name, name.toUpperCase(Locale.ROOT), "all_proxy", "ALL_PROXY")
        .filter(_ -> !exempt)
        .map(value ->
            url(
                "The proxy in " + name + " or all_proxy",
                value.contains("://") ? value : "http://" + value));
  }

  /** A PEM file whose certificates replace the JDK's. */
  Optional<Path> certificates() {
    return path("SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE");
  }

  /**
   * The settings for the coordinator in {@code ASSAY_MODEL_MIRROR}, which must not get the hub's
   * token.
   */
  Optional<HubSettings> mirror() {
    return variable("ASSAY_MODEL_MIRROR")
        .map(url -> {
          Map<String, String> other = new HashMap<>(environment);
          other.keySet().removeIf(name -> name.contains("TOKEN"));
          other.putAll(Map.of("HF_ENDPOINT", url, "HF_TOKEN_PATH", "/"));
          return new HubSettings(other);
        });
  }
}
