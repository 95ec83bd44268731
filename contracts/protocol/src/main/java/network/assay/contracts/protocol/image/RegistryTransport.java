package network.assay.contracts.protocol.image;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The HTTP client of a {@link RegistrySession}. It applies timeouts and follows no redirect. */
@FunctionalInterface
public interface RegistryTransport {
  /** Sends a GET request. */
  Response get(URI uri, Map<String, String> headers) throws IOException;

  /**
   * A response whose body is still to be read.
   *
   * @param header looks a header up by name, ignoring case
   */
  record Response(int status, Function<String, Optional<String>> header, InputStream body)
      implements Closeable {
    @Override
    public void close() throws IOException {
      body.close();
    }
  }
}
