package network.assay.coordinator.client.inference.internal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Predicate;
import java.util.stream.Stream;
import network.assay.contracts.service.AssayVersion;
import network.assay.oracle.inference.chat.request.ImageHeader;
import network.assay.oracle.inference.workload.Fields;
import network.assay.oracle.models.hub.Connections;

/**
 * Reads the bytes behind an image's URL.
 *
 * @param allowed the addresses that it may connect to. Whoever writes a prompt could otherwise read
 *     the consumer's own network. The connection finds the same addresses as the check, because the
 *     JVM caches a lookup for 30 seconds.
 */
public record ImageFetcher(Predicate<InetAddress> allowed) {
  static final int BYTES_MAX = 20_000_000;
  private static final int REDIRECTS_MAX = 5;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  byte[] read(Fields url) {
    byte[] bytes =
        url.text().startsWith("data:")
            ? ImageHeader.bytesOf(url.text())
                .orElseThrow(() -> url.refuse("must be a data URL of an image in Base64"))
            : fetch(url);
    if (bytes.length > BYTES_MAX) {
      throw url.refuse("holds more than the " + BYTES_MAX + " bytes that an image may have");
    }
    return bytes;
  }

  private byte[] fetch(Fields url) {
    Instant deadline = Instant.now().plus(TIMEOUT);
    try {
      URI place = URI.create(url.text());
      for (int redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
        HttpURLConnection connection = open(place, url);
        try {
          int status = connection.getResponseCode();
          String location = connection.getHeaderField("Location");
          if (status == HttpURLConnection.HTTP_OK) {
            return readUntil(deadline, connection.getInputStream());
          }
          if (status / 100 != 3 || location == null) {
            throw url.refuse("cannot be fetched: the server answered with HTTP " + status);
          }
          place = place.resolve(location);
        } finally {
          connection.disconnect();
        }
      }
      throw url.refuse("is redirected more than " + REDIRECTS_MAX + " times");
    } catch (IOException | IllegalArgumentException e) {
      throw url.refuse("cannot be fetched: " + e.getMessage());
    }
  }

  private HttpURLConnection open(URI place, Fields url) throws IOException {
    if (!String.valueOf(place.getScheme()).matches("(?i)https?") || place.getHost() == null) {
      throw url.refuse("must be a data, http or https URL");
    }
    if (!Stream.of(InetAddress.getAllByName(place.getHost())).allMatch(allowed)) {
      throw url.refuse(
          "leads to a private address, which the proxy fetches only with --private-images");
    }
    HttpURLConnection connection = new Connections(System.getenv()).open(place);
    connection.setInstanceFollowRedirects(false);
    connection.setConnectTimeout((int) TIMEOUT.toMillis());
    connection.setReadTimeout((int) TIMEOUT.toMillis());
    connection.setRequestProperty(
        "Accept", "image/png, image/jpeg, image/gif;q=0.9, image/webp;q=0.5");
    connection.setRequestProperty("User-Agent", "assay/" + AssayVersion.NUMBER);
    return connection;
  }

  /** Stops just beyond the limit. */
  private static byte[] readUntil(Instant deadline, InputStream in) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    byte[] buffer = new byte[1 << 16];
    for (int read = in.read(buffer);
        read >= 0 && bytes.size() <= BYTES_MAX;
        read = in.read(buffer)) {
      bytes.write(buffer, 0, read);
      if (Instant.now().isAfter(deadline)) {
        throw new IOException("it takes more than " + TIMEOUT.toSeconds() + " s");
      }
    }
    return bytes.toByteArray();
  }
}
