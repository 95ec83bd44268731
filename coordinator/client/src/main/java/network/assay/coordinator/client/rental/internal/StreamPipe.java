package network.assay.coordinator.client.rental.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * Joins standard input and output to an HTTP connection that is upgraded to plain SSH bytes. The
 * JDK's HTTP client can upgrade only to a WebSocket.
 */
final class StreamPipe {
  private static final int LINE_BYTES_MAX = 8_192;
  private static final int HEADERS_MAX = 100;
  private static final int SWITCHING_PROTOCOLS = 101;

  private final Socket socket;

  private StreamPipe(Socket socket) {
    this.socket = socket;
  }

  /** Relays until one side ends, and returns why; empty for a normal end. */
  static String run(SshTarget target) throws IOException {
    URI uri = target.uri();
    try (Socket tcp = new Socket()) {
      StreamPipe pipe = new StreamPipe(connect(tcp, uri));
      pipe.upgrade(uri, target.token());
      return pipe.relay();
    }
  }

  private static Socket connect(Socket tcp, URI uri) throws IOException {
    boolean secure = "https".equalsIgnoreCase(uri.getScheme());
    int defaultPort = secure ? 443 : 80;
    int port = uri.getPort() < 0 ? defaultPort : uri.getPort();
    tcp.connect(new InetSocketAddress(uri.getHost(), port), SshPipe.CONNECT_TIMEOUT_MS);
    tcp.setSoTimeout(SshPipe.CONNECT_TIMEOUT_MS);
    tcp.setTcpNoDelay(true);
    if (!secure) {
      return tcp;
    }
    SSLSocketFactory factory = (SSLSocketFactory) SSLSocketFactory.getDefault();
    SSLSocket tls = (SSLSocket) factory.createSocket(tcp, uri.getHost(), port, true);
    SSLParameters parameters = tls.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    tls.setSSLParameters(parameters);
    return tls;
  }

  private void upgrade(URI uri, String token) throws IOException {
    String request =
        String.join(
            "\r\n",
            "GET " + uri.getRawPath() + " HTTP/1.1",
            "Host: " + uri.getHost() + (uri.getPort() < 0 ? "" : ":" + uri.getPort()),
            "Authorization: Bearer " + token,
            "Connection: upgrade",
            "Upgrade: assay-ssh",
            "\r\n");
    socket.getOutputStream().write(request.getBytes(UTF_8));
    String statusLine = readLine();
    if (!statusLine.matches("HTTP/1\\.[01] [0-9]{3}( .*)?")) {
      throw new IOException("the answer is not HTTP");
    }
    int status = Integer.parseInt(statusLine.split(" ", 3)[1]);
    if (status != SWITCHING_PROTOCOLS) {
      throw new UpgradeRefusedException(status);
    }
    for (int headers = 0; !readLine().isEmpty(); headers++) {
      if (headers == HEADERS_MAX) {
        throw new IOException("the answer has too many headers");
      }
    }
    socket.setSoTimeout(0);
  }

  /** Reads single bytes, so that it takes none of those after the line. */
  private String readLine() throws IOException {
    InputStream in = socket.getInputStream();
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0 || line.size() == LINE_BYTES_MAX) {
        throw new EOFException("the line has no end");
      }
      line.write(next);
    }
    return line.toString(UTF_8).strip();
  }

  private String relay() {
    CompletableFuture<String> ended = new CompletableFuture<>();
    Thread.ofPlatform().daemon().start(() -> ended.complete(send()));
    Thread.ofPlatform().daemon().start(() -> ended.complete(receive()));
    return ended.join();
  }

  private String send() {
    byte[] buffer = new byte[SshPipe.CHUNK_BYTES];
    InputStream in = new FileInputStream(FileDescriptor.in);
    try {
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        socket.getOutputStream().write(buffer, 0, read);
      }
      return "";
    } catch (IOException _) {
      return SshPipe.BROKEN;
    }
  }

  private String receive() {
    byte[] buffer = new byte[SshPipe.CHUNK_BYTES];
    OutputStream out = new FileOutputStream(FileDescriptor.out);
    try {
      String failure = readLine();
      if (!failure.isEmpty()) {
        return failure;
      }
      InputStream in = socket.getInputStream();
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        try {
          out.write(buffer, 0, read);
        } catch (IOException _) {
          break; // ssh has ended.
        }
      }
      return "";
    } catch (IOException _) {
      return SshPipe.BROKEN;
    }
  }
}
