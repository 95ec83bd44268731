package network.assay.contracts.protocol.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.image.RegistryTransport.Response;
import tools.jackson.databind.JsonNode;

/**
 * Reads one repository of an untrusted registry (OCI distribution specification 1.1), with Basic or
 * token authentication. It uses plain HTTP only for a registry on loopback. Not thread-safe.
 */
public final class RegistrySession {
  private static final int REDIRECTS_MAX = 5;
  private static final int INDEX_DEPTH_MAX = 3;
  private static final int TOKEN_BYTES_MAX = 64 * 1024;
  private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);
  private static final Pattern PARAMETER =
      Pattern.compile("(\\w{1,32})=(?:\"([^\"]*)\"|([^,\\s]*))");
  private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.[0-9]{1,3}){3}");
  private static final String ACCEPT =
      String.join(
          ",",
          ImageManifest.OCI_TYPE,
          "application/vnd.oci.image.index.v1+json",
          "application/vnd.docker.distribution.manifest.v2+json",
          "application/vnd.docker.distribution.manifest.list.v2+json");

  private final RegistryTransport transport;
  private final ImageReference image;
  private final Optional<String> login;
  private final URI base;
  private Optional<String> authorization = Optional.empty();

  /**
   * Prepares a session; nothing is sent yet.
   *
   * @param login {@code user:password}, sent only when the registry asks for authentication
   */
  public RegistrySession(
      RegistryTransport transport, ImageReference image, Optional<String> login) {
    this.transport = transport;
    this.image = image;
    this.login = login;
    boolean hub = image.registry().equals(ImageReference.DOCKER_HUB);
    String host = hub ? "registry-1.docker.io" : image.registry();
    String scheme = LOOPBACK.matcher(host.replaceFirst(":.*", "")).matches() ? "http" : "https";
    this.base = URI.create(scheme + "://" + host + "/v2/" + image.repository() + "/");
  }

  /** The manifest of the reference. An index is followed to the entry for the platform. */
  public ImageManifest manifest(ImagePlatform platform) throws IOException {
    String name = image.digest().orElse(image.tag());
    for (int depth = 0; depth <= INDEX_DEPTH_MAX; depth++) {
      byte[] bytes = document("manifests/", name);
      JsonNode document = ImageManifest.json(bytes);
      if (!ImageManifest.isIndex(document)) {
        return ImageManifest.parse(bytes);
      }
      name = ImageManifest.select(document, platform);
    }
    throw ImageException.invalid("The indexes of " + image + " are nested too deeply.");
  }

  /** The image's configuration, checked against its digest. */
  public JsonNode configuration(ImageManifest manifest) throws IOException {
    return ImageManifest.json(document("blobs/", manifest.config().digest()));
  }

  /**
   * Opens a blob, which the caller must check against its digest.
   *
   * @return status 206 if the body starts at the offset, or 200 if it is the whole blob
   */
  public Response blob(ImageManifest.Blob blob, long offset) throws IOException {
    return get(
        "blobs/" + blob.digest(),
        offset == 0 ? Map.of() : Map.of("Range", "bytes=" + offset + "-"));
  }

  private byte[] document(String folder, String name) throws IOException {
    byte[] bytes;
    try (Response response = get(folder + name, Map.of("Accept", ACCEPT))) {
      bytes = response.body().readNBytes(ImageManifest.BYTES_MAX + 1);
    }
    if (bytes.length > ImageManifest.BYTES_MAX) {
      throw ImageException.invalid("A document of " + image + " is larger than 1 MiB.");
    }
    String got = ImageManifest.digestOf(bytes);
    if (name.startsWith("sha256:") && !got.equals(name)) {
      throw ImageException.invalid(
          "%s sent content with the digest %s instead of %s."
              .formatted(image.registry(), got, name));
    }
    return bytes;
  }

  private Response get(String path, Map<String, String> headers) throws IOException {
    URI uri = base.resolve(path);
    Response response = follow(uri, headers, authorization);
    if (response.status() == 401) {
      // This also replaces a token that expired during a long download.
      response.close();
      authorization =
          Optional.of(authorize(response.header().apply("WWW-Authenticate").orElse("")));
      response = follow(uri, headers, authorization);
    }
    if (response.status() != 200 && response.status() != 206) {
      response.close();
      throw failure(response.status());
    }
    return response;
  }

  /** Follows redirects, and sends the credentials only to the first request's origin. */
  private Response follow(URI first, Map<String, String> headers, Optional<String> credentials)
      throws IOException {
    URI uri = first;
    for (int hop = 0; hop <= REDIRECTS_MAX; hop++) {
      requireSecure(uri);
      Map<String, String> all = new HashMap<>(headers);
      if (uri.getScheme().equals(first.getScheme())
          && uri.getAuthority().equals(first.getAuthority())) {
        credentials.ifPresent(value -> all.put("Authorization", value));
      }
      Response response = transport.get(uri, all);
      if (!REDIRECTS.contains(response.status())) {
        return response;
      }
      response.close();
      uri = resolve(uri, response.header().apply("Location").orElse(""));
    }
    throw ImageException.missing("Registry " + image.registry() + " redirects too often.");
  }

  private URI resolve(URI from, String address) throws ImageException {
    try {
      return from.resolve(address);
    } catch (IllegalArgumentException e) {
      throw ImageException.missing("Registry " + image.registry() + " sent a malformed address.");
    }
  }

  private void requireSecure(URI uri) throws ImageException {
    String host = uri.getHost();
    if (host == null || uri.getPort() > 65_535) {
      throw ImageException.missing("Registry " + image.registry() + " has a malformed address.");
    }
    boolean local =
        base.getScheme().equals("http")
            && "http".equals(uri.getScheme())
            && LOOPBACK.matcher(host).matches();
    if (!local && !"https".equals(uri.getScheme())) {
      throw ImageException.missing(
          "Registry " + image.registry() + " refers to an address without HTTPS.");
    }
  }

  private String authorize(String challenge) throws IOException {
    Optional<String> basic =
        login.map(text -> "Basic " + Base64.getEncoder().encodeToString(text.getBytes(UTF_8)));
    if (!challenge.toLowerCase(Locale.ROOT).startsWith("bearer ")) {
      return basic.orElseThrow(() -> denied());
    }
    try (Response response = follow(tokenAddress(challenge), Map.of(), basic)) {
      if (response.status() != 200) {
        throw failure(response.status());
      }
      JsonNode answer = ImageManifest.json(response.body().readNBytes(TOKEN_BYTES_MAX));
      String token = answer.path(answer.has("token") ? "token" : "access_token").asString("");
      if (!token.matches("[!-~]+")) {
        throw denied();
      }
      return "Bearer " + token;
    }
  }

  private URI tokenAddress(String challenge) throws ImageException {
    Map<String, String> parameters = new HashMap<>();
    for (Matcher found = PARAMETER.matcher(challenge); found.find(); ) {
      String value = found.group(2) == null ? found.group(3) : found.group(2);
      parameters.put(found.group(1).toLowerCase(Locale.ROOT), value);
    }
    String realm = parameters.getOrDefault("realm", "");
    String scope = parameters.getOrDefault("scope", "repository:" + image.repository() + ":pull");
    String query = (realm.contains("?") ? "&" : "?") + "scope=" + encoded(scope);
    String service = parameters.getOrDefault("service", "");
    return resolve(base, realm + query + (service.isEmpty() ? "" : "&service=" + encoded(service)));
  }

  private static String encoded(String text) {
    StringBuilder out = new StringBuilder();
    for (byte b : text.getBytes(UTF_8)) {
      boolean plain = b > 0 && (Character.isLetterOrDigit(b) || "-._~".indexOf(b) >= 0);
      out.append(plain ? String.valueOf((char) b) : "%" + HexFormat.of().toHexDigits(b));
    }
    return out.toString();
  }

  /** A failure that may pass is a plain IOException, so that the caller can retry. */
  private IOException failure(int status) {
    if (status == 401 || status == 403) {
      return denied();
    }
    if (status == 404) {
      return ImageException.missing("Image " + image + " was not found. Check its name and tag.");
    }
    String message =
        status == 429
            ? "Registry " + image.registry() + " applies a rate limit. Try again later."
            : "Registry " + image.registry() + " responded with HTTP status " + status + ".";
    return status == 429 || status >= 500
        ? new IOException(message)
        : ImageException.missing(message);
  }

  private ImageException denied() {
    return ImageException.missing(
        login.isPresent()
            ? "The registry rejected the login for " + image + ", or the image does not exist."
            : "Image " + image + " does not exist, or is private and needs a registry login.");
  }
}
