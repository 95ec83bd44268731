package network.assay.agent.runtime.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.Locale;

/**
 * The request line and headers of a request to a forward proxy (RFC 9112, 3.2.2 and 3.2.3).
 *
 * @param tunnel whether the method is CONNECT, in which case no headers are forwarded
 * @param head the rewritten request line and headers to send to the server
 */
record ProxyRequest(String host, int port, boolean tunnel, String head) {
  private static final int HEAD_BYTES_MAX = 32 * 1024;
  private static final int HTTP_PORT = 80;

  /** Reads up to the end of the headers and no further, with a limit of 32 KiB. */
  static ProxyRequest read(InputStream in) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    int ended = 0;
    while (ended < 2) {
      int next = in.read();
      if (next < 0 || bytes.size() >= HEAD_BYTES_MAX) {
        throw new IOException("The request's headers exceed " + HEAD_BYTES_MAX + " bytes.");
      }
      bytes.write(next);
      ended = next == '\n' ? ended + 1 : next == '\r' ? ended : 0;
    }
    return parse(bytes.toString(ISO_8859_1));
  }

  static ProxyRequest parse(String text) throws IOException {
    String[] lines = text.split("\r?\n", -1);
    String[] words = lines[0].split(" ", -1);
    if (words.length != 3 || !words[2].startsWith("HTTP/1.")) {
      throw new IOException("The request is not an HTTP/1 proxy request.");
    }
    try {
      return words[0].equals("CONNECT") ? tunnel(words[1]) : forward(words, lines);
    } catch (IllegalArgumentException e) {
      throw new IOException("Use CONNECT host:port or an http:// address.", e);
    }
  }

  private static ProxyRequest tunnel(String target) {
    int colon = target.lastIndexOf(':');
    if (colon < 1) {
      throw new IllegalArgumentException("no port");
    }
    return new ProxyRequest(
        target.substring(0, colon), Integer.parseInt(target.substring(colon + 1)), true, "");
  }

  /**
   * Rewrites a plain HTTP request for the server. It adds "Connection: close", because the client's
   * next request might be for another server.
   */
  private static ProxyRequest forward(String[] words, String[] lines) {
    URI uri = URI.create(words[1]);
    String host = uri.getHost();
    if (host == null || !"http".equalsIgnoreCase(uri.getScheme())) {
      throw new IllegalArgumentException("no http:// address");
    }
    int port = uri.getPort() < 0 ? HTTP_PORT : uri.getPort();
    String path = uri.getRawPath().isEmpty() ? "/" : uri.getRawPath();
    String query = uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery();
    StringBuilder head =
        new StringBuilder()
            .append("%s %s%s %s\r\n".formatted(words[0], path, query, words[2]))
            .append("Host: %s%s\r\n".formatted(host, uri.getPort() < 0 ? "" : ":" + port));
    for (int i = 1; i < lines.length; i++) {
      if (!lines[i].isEmpty() && !isOurs(lines[i])) {
        head.append(lines[i]).append("\r\n");
      }
    }
    return new ProxyRequest(host, port, false, head.append("Connection: close\r\n\r\n").toString());
  }

  private static boolean isOurs(String line) {
    String lower = line.toLowerCase(Locale.ROOT);
    return lower.startsWith("host:")
        || lower.startsWith("connection:")
        || lower.startsWith("keep-alive:")
        || lower.startsWith("proxy-");
  }
}
