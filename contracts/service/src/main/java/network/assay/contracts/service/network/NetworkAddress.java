package network.assay.contracts.service.network;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.service.BoundedHttp;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.NewFiles;

/**
 * The value of {@code --network}: a file, any page of a coordinator or the URL of a description,
 * followed by {@code #ID}. The id is required for any host but loopback, because whoever serves a
 * description could otherwise name contracts of their own.
 */
public record NetworkAddress(String location, Optional<String> id) {
  /** The help text of the option. */
  public static final String HELP =
      "The network's address, URL#ID, or its description file. See docs/operate/network.md.";

  private static final Pattern WITH_ID =
      Pattern.compile("(.+)#([0-9a-fA-F]{" + NetworkDescription.ID_DIGITS + "})");
  private static final Pattern WITHOUT_SCHEME =
      Pattern.compile(
          "(localhost|[a-zA-Z0-9-]+(?:\\.[a-zA-Z0-9-]+){1,20})(:[0-9]{1,5})?(/[!-~]*)?");

  /** A page keeps its state after a #. Hexadecimal digits alone are a mistyped id. */
  private static final Pattern PAGE_STATE =
      Pattern.compile("^(https?://[^/#]+/[^#]+)#(?!\\p{XDigit}*$).*");

  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Path CACHE = Path.of(".assay", "networks");

  public static NetworkAddress parse(String text) {
    Matcher parts = WITH_ID.matcher(text.strip());
    return parts.matches()
        ? withScheme(parts.group(1), Optional.of(parts.group(2).toLowerCase(Locale.ROOT)))
        : withScheme(text.strip(), Optional.empty());
  }

  /** Browsers hide the scheme. A mistyped file's name must not be looked up as a host. */
  private static NetworkAddress withScheme(String typed, Optional<String> id) {
    String location = PAGE_STATE.matcher(typed).replaceFirst("$1");
    Matcher address = WITHOUT_SCHEME.matcher(location);
    if (!address.matches() || Files.exists(Path.of(location))) {
      return new NetworkAddress(location, id);
    }
    if (HostPort.isLoopback(address.group(1))) {
      return new NetworkAddress("http://" + location, id);
    }
    boolean isHost = id.isPresent() && !location.endsWith(".json");
    return new NetworkAddress(isHost ? "https://" + location : location, id);
  }

  /**
   * Reads or downloads the description and checks its id.
   *
   * @throws ConfigProblem if it is unreachable, invalid or not the one that the id names
   */
  public NetworkDescription load() {
    byte[] content = isUrl() ? download() : read(file());
    if (isUrl() && !isCoordinator() && isPage(content)) {
      return new NetworkAddress(url().resolve("/").toString(), id).load();
    }
    return trusted(NetworkDescription.parse(content, location));
  }

  /** One of a coordinator's pages, such as /chat, stands for that coordinator. */
  private static boolean isPage(byte[] content) {
    return content.length > 0 && content[0] == '<';
  }

  /** Like {@link #load}, but downloads a URL with an id only once. For short commands. */
  public NetworkDescription loadCached() {
    return loadCached(CACHE);
  }

  /** Oracles move, so this uses the cached description only while the download fails. */
  public NetworkDescription loadLatest() {
    NetworkDescription cached = loadCached();
    try {
      return load();
    } catch (ConfigProblem _) {
      return cached;
    }
  }

  /** Like {@link #load}, but uses a saved copy of the same network while the download fails. */
  public NetworkDescription loadOr(Path copy) {
    try {
      return load();
    } catch (ConfigProblem e) {
      return saved(copy).orElseThrow(() -> e);
    }
  }

  /** The description in that file, if this address is a URL with its id. */
  public Optional<NetworkDescription> saved(Path copy) {
    return DescribedOracles.read(copy)
        .filter(found -> isUrl() && id.equals(Optional.of(found.id())));
  }

  NetworkDescription loadCached(Path folder) {
    if (id.isEmpty() || !isCoordinator()) {
      return load();
    }
    Path copy = folder.resolve(id.get() + ".json");
    if (Files.exists(copy)) {
      return trusted(NetworkDescription.parse(read(copy), copy.toString()));
    }
    NetworkDescription loaded = load();
    try {
      NewFiles.create(copy, loaded.toJson());
    } catch (ConfigProblem e) {
      // The folder is read-only, or another command was faster. The copy is optional.
    }
    return loaded;
  }

  /**
   * The {@code network} setting for a node that joined with this address. A file is usually a copy
   * that nobody updates, so the coordinator that it names is preferred.
   */
  public String toFollow(NetworkDescription loaded) {
    return loaded
        .coordinator()
        .filter(_ -> !isUrl())
        .map(url -> url.resolve("/") + "#" + loaded.id())
        .orElseGet(() -> absolute(loaded));
  }

  /** This address in a form that works from any folder. */
  public String absolute(NetworkDescription loaded) {
    return isUrl() ? location + "#" + loaded.id() : file().toAbsolutePath().normalize().toString();
  }

  /** Applies the trust rules to a description that came from this address. */
  NetworkDescription trusted(NetworkDescription found) {
    if (id.isPresent() && !id.get().equals(found.id())) {
      throw new ConfigProblem(
          "%s describes the network %s, but the address names %s. Do not use it; ask the network's team for its current address."
              .formatted(location, found.id(), id.get()));
    }
    if (id.isEmpty() && isUrl() && !HostPort.isLoopback(url().getHost())) {
      throw new ConfigProblem(
          ("The address has no network id. %s describes the network %s. It decides which contracts get your money, "
                  + "so compare that id with the one from the network's team, and then use --network '%s#ID'.")
              .formatted(location, found.summary(), location));
    }
    return isCoordinator() ? found.withCoordinator(url().resolve("/")) : found;
  }

  /** As it is typed. */
  @Override
  public String toString() {
    return location + id.map(digits -> "#" + digits).orElse("");
  }

  public boolean isUrl() {
    return location.contains("://");
  }

  /** A URL without a path is a coordinator, which serves the description. */
  private boolean isCoordinator() {
    return isUrl() && url().getRawPath().length() <= 1;
  }

  private Path file() {
    return Path.of(location);
  }

  private URI url() {
    try {
      URI url = new URI(location);
      if (location.matches("https?://[^#]+")
          && url.getHost() != null
          && url.getUserInfo() == null) {
        return url;
      }
    } catch (URISyntaxException e) {
      // Reported below, without the text, which may contain a password.
    }
    throw new ConfigProblem(
        "Expected --network as a file or as https://HOST#ID, where ID has %d hexadecimal digits."
            .formatted(NetworkDescription.ID_DIGITS));
  }

  private byte[] download() {
    URI source = isCoordinator() ? url().resolve("/" + NetworkDescription.FILE_NAME) : url();
    try (BoundedHttp http = new BoundedHttp(TIMEOUT, NetworkDescription.BYTES_MAX)) {
      BoundedHttp.Answer response = http.get(source);
      if (!response.isOk()) {
        throw new ConfigProblem(
            "%s returned HTTP %d instead of a network description. Check the address with the network's team."
                .formatted(source, response.status()));
      }
      return response.body().toArray();
    } catch (IOException e) {
      throw new ConfigProblem(
          "Cannot download %s: %s. Check the network's address, and that its coordinator is running."
              .formatted(source, e.getMessage()),
          e);
    }
  }

  private static byte[] read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return in.readNBytes(NetworkDescription.BYTES_MAX + 1);
    } catch (NoSuchFileException e) {
      throw new ConfigProblem(
          "There is no network description " + file + ". A URL must start with https://.", e);
    } catch (IOException e) {
      throw new ConfigProblem("Cannot read " + file + ": " + e.getMessage(), e);
    }
  }
}
