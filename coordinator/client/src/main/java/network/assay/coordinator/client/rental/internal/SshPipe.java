package network.assay.coordinator.client.rental.internal;

import java.io.BufferedInputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** ssh's ProxyCommand: joins standard input and output to a rental, through the coordinator. */
public final class SshPipe implements WebSocket.Listener {
  private static final int CHUNK_BYTES = 256 * 1024;
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(20);

  private static final int OTHER_REPLICA = 421;
  private static final int TRIES_MAX = 40;

  private final FileChannel out = new FileOutputStream(FileDescriptor.out).getChannel();

  /** Why the connection ended; empty for a normal end. */
  private final CompletableFuture<String> ended = new CompletableFuture<>();

  private SshPipe() {}

  /** Takes the path of a rental's file. */
  public static void main(String[] arguments) throws IOException {
    // With the default of 16 KiB, most of the time goes to system calls and to waking threads.
    System.setProperty("jdk.httpclient.bufsize", Integer.toString(CHUNK_BYTES));
    System.setProperty("jdk.httpclient.websocket.writeBufferSize", Integer.toString(CHUNK_BYTES));
    Path file = Path.of(arguments[0]);
    String problem =
        Files.exists(file)
            ? new SshPipe().run(RentalStore.read(file))
            : "There is no such rental. See assay rent list.";
    if (!problem.isEmpty()) {
      System.err.println("assay: " + problem);
    }
    // A thread may still be reading standard input.
    Runtime.getRuntime().halt(problem.isEmpty() ? 0 : 1);
  }

  private String run(RentalFile rental) {
    try {
      WebSocket socket = connect(rental);
      Thread.ofPlatform().daemon().start(() -> send(socket));
      return ended.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof WebSocketHandshakeException refused) {
        return switch (refused.getResponse().statusCode()) {
          case 409 -> "The machine is not reachable, or the rental has ended. See assay rent list.";
          case OTHER_REPLICA ->
              "The machine is not connected to a coordinator at this address. Try again.";
          case 503 -> "The relay has too many connections. A rental may have 12.";
          default ->
              "The coordinator answered with HTTP " + refused.getResponse().statusCode() + ".";
        };
      }
      return "The coordinator at " + rental.coordinator() + " is not reachable.";
    }
  }

  /** Connects again until the load balancer picks the replica to which the machine reports. */
  private WebSocket connect(RentalFile rental) {
    String base =
        rental.coordinator().toString().replaceFirst("^http", "ws").replaceFirst("/$", "");
    WebSocket.Builder builder =
        HttpClient.newHttpClient()
            .newWebSocketBuilder()
            .connectTimeout(CONNECT_TIMEOUT)
            .header("Authorization", "Bearer " + rental.token());
    for (int tries = 1; ; tries++) {
      try {
        return builder.buildAsync(URI.create(base + rental.route() + "/ssh"), this).join();
      } catch (CompletionException e) {
        if (tries == TRIES_MAX
            || !(e.getCause() instanceof WebSocketHandshakeException refused)
            || refused.getResponse().statusCode() != OTHER_REPLICA) {
          throw e;
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10L * tries));
      }
    }
  }

  private void send(WebSocket socket) {
    byte[] buffer = new byte[CHUNK_BYTES];
    // The buffered stream keeps reading while more is available, which makes fewer and larger
    // messages.
    try (InputStream in = new BufferedInputStream(new FileInputStream(FileDescriptor.in))) {
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        WebSocket _ = socket.sendBinary(ByteBuffer.wrap(buffer, 0, read), true).join();
      }
      ended.complete("");
    } catch (IOException | CompletionException _) {
      ended.complete("The connection to the coordinator broke.");
    }
  }

  @Override
  public @Nullable CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean last) {
    try {
      while (data.hasRemaining()) {
        int _ = out.write(data);
      }
      socket.request(1);
    } catch (IOException _) {
      ended.complete("");
    }
    return null;
  }

  @Override
  public @Nullable CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
    ended.complete(reason.replaceAll("\\p{Cntrl}", " "));
    return null;
  }

  @Override
  public void onError(WebSocket socket, Throwable error) {
    ended.complete("The connection to the coordinator broke.");
  }
}
