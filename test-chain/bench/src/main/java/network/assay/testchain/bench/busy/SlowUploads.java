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
  /** Near the largest request, so that each holds as much memory as it can. */
  private static final int BODY_BYTES = 2_700_000;

  /** 24 such uploads just fit the default limit of 64 MB. A larger size would get one rejected. */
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
      // The run is over.
    }
  }

  /** Each sender has an address of its own, which it states as the operator's nginx would. */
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
