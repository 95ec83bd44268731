package network.assay.contracts.service.image;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import network.assay.contracts.protocol.image.ImageException;
import network.assay.contracts.protocol.image.ImageManifest;
import network.assay.contracts.protocol.image.ImagePlatform;
import network.assay.contracts.protocol.image.ImageReference;
import network.assay.contracts.protocol.image.RegistrySession;
import network.assay.contracts.protocol.image.RegistryTransport;

/** Asks a registry which manifest a tag or an index stands for. It downloads no layer. */
public final class ImageResolver {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final RegistryLogins logins;

  public ImageResolver(RegistryLogins logins) {
    this.logins = logins;
  }

  /**
   * Resolves the reference anonymously, or else with the user's login.
   *
   * @throws IOException with a message for the user
   */
  public ResolvedImage resolve(ImageReference reference, ImagePlatform platform)
      throws IOException {
    HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    RegistryTransport transport = (uri, headers) -> get(http, uri, headers);
    try {
      return resolve(transport, reference, platform, Optional.empty());
    } catch (ImageException e) {
      Optional<String> login = e.isMissing() ? logins.of(reference.registry()) : Optional.empty();
      if (login.isEmpty()) {
        throw e;
      }
      return resolve(transport, reference, platform, login);
    } finally {
      http.shutdownNow();
    }
  }

  private static ResolvedImage resolve(
      RegistryTransport transport,
      ImageReference reference,
      ImagePlatform platform,
      Optional<String> login)
      throws IOException {
    RegistrySession registry = new RegistrySession(transport, reference, login);
    ImageManifest manifest = registry.manifest(platform);
    ImagePlatform built = ImagePlatform.of(registry.configuration(manifest));
    if (!built.equals(platform)) {
      throw ImageException.invalid(
          "Image " + reference + " is built for " + built + ", not for " + platform + ".");
    }
    return new ResolvedImage(
        reference.name(),
        manifest.digest(),
        platform,
        manifest.downloadBytes(),
        !manifest.isBasic(),
        login);
  }

  private static RegistryTransport.Response get(
      HttpClient http, URI uri, Map<String, String> headers) throws IOException {
    HttpRequest.Builder request = HttpRequest.newBuilder(uri);
    headers.forEach(request::header);
    try {
      HttpResponse<byte[]> response =
          http.sendAsync(
                  request.build(),
                  BodyHandlers.limiting(BodyHandlers.ofByteArray(), ImageManifest.BYTES_MAX))
              .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      return new RegistryTransport.Response(
          response.statusCode(),
          response.headers()::firstValue,
          new ByteArrayInputStream(response.body()));
    } catch (TimeoutException e) {
      throw new IOException(
          "Registry "
              + uri.getAuthority()
              + " did not respond within "
              + TIMEOUT.toSeconds()
              + " s.",
          e);
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      String why = Objects.requireNonNullElse(cause.getMessage(), "no connection");
      throw new IOException("Registry " + uri.getAuthority() + " cannot be read: " + why, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("Interrupted while waiting for " + uri.getAuthority() + ".", e);
    }
  }
}
