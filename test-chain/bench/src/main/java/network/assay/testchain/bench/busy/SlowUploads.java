package network.assay.testchain.bench.busy;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** Sends unsigned uploads to the coordinator that never finish, and retries rejected ones. */
final class SlowUploads implements AutoCloseable {
  /** Close to the request size limit, so that each upload occupies as much memory as possible. */
  private static final int BODY_BYTES = 2_700_000;

  /** Chosen so that 24 uploads just fit into the coordinator's default memory limit of 64 MB. */
  private static final int SENT_BYTES = 2_666_000;

  private static final int PAUSE_MS = 3_000;

  private final byte[] bodyStart = " ".repeat(SENT_BYTES).getBytes(UTF_8);
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final AtomicLong started = new AtomicLong();
  private final int port;

  SlowUploads(int port, int count) {
    this.port = port;
    IntStream.rangeClosed(1, count).forEach(sender -> threads.execute(() -> repeat(sender)));
  }

  private void repeat(int sender) {
    try {
      while (true) {
        Instant next = Instant.now().plusMillis(PAUSE_MS);
        upload(sender);
        Thread.sleep(Math.max(1, Duration.between(Instant.now(), next).toMillis()));
      }
    } catch (InterruptedException _) {
      // The benchmark has ended.
    }
  }

  /** Sends one upload. Each sender has its own client address in X-Forwarded-For. */
  private void upload(int sender) {
    String head =
        """
        POST /v1/inference/requests HTTP/1.1\r
        Host: 127.0.0.1:%s\r
        X-Forwarded-For: 127.0.1.%s\r
        Content-Type: application/json\r
        Content-Length: %s\r
        \r
        """
            .formatted(port, sender, BODY_BYTES);
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      started.incrementAndGet();
      socket.setSoTimeout(PAUSE_MS);
      socket.getOutputStream().write(head.getBytes(UTF_8));
      socket.getOutputStream().write(bodyStart);
      while (staysSilent(socket)) {
        socket.getOutputStream().write(' ');
      }
    } catch (IOException _) {
      // The coordinator has closed the connection.
    }
  }

  private static boolean staysSilent(Socket socket) throws IOException {
    try {
      var _ = socket.getInputStream().read();
      return false;
    } catch (SocketTimeoutException _) {
      return true;
    }
  }

  long started() {
    return started.get();
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
