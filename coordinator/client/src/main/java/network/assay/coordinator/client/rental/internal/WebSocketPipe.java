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
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Joins standard input and output to a WebSocket. */
final class WebSocketPipe implements WebSocket.Listener {
  private final FileChannel out = new FileOutputStream(FileDescriptor.out).getChannel();

  /** Why the connection ended; empty for a normal end. */
  private final CompletableFuture<String> ended = new CompletableFuture<>();

  private WebSocketPipe() {}

  /** Relays until one side ends, and returns why; empty for a normal end. */
  static String run(SshTarget target) throws IOException {
    // With the default of 16 KiB, most of the time goes to system calls and to waking threads.
    String size = Integer.toString(SshPipe.CHUNK_BYTES);
    System.setProperty("jdk.httpclient.bufsize", size);
    System.setProperty("jdk.httpclient.websocket.writeBufferSize", size);
    WebSocketPipe pipe = new WebSocketPipe();
    WebSocket socket = pipe.connect(target);
    Thread.ofPlatform().daemon().start(() -> pipe.send(socket));
    return pipe.ended.join();
  }

  private WebSocket connect(SshTarget target) throws IOException {
    try {
      return HttpClient.newHttpClient()
          .newWebSocketBuilder()
          .connectTimeout(Duration.ofMillis(SshPipe.CONNECT_TIMEOUT_MS))
          .header("Authorization", "Bearer " + target.token())
          .buildAsync(URI.create(target.uri().toString().replaceFirst("^http", "ws")), this)
          .join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof WebSocketHandshakeException refused) {
        throw new UpgradeRefusedException(refused.getResponse().statusCode());
      }
      throw new IOException(e);
    }
  }

  private void send(WebSocket socket) {
    byte[] buffer = new byte[SshPipe.CHUNK_BYTES];
    // The buffered stream keeps reading while more is available, which makes fewer and larger
    // messages.
    try (InputStream in = new BufferedInputStream(new FileInputStream(FileDescriptor.in))) {
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        WebSocket _ = socket.sendBinary(ByteBuffer.wrap(buffer, 0, read), true).join();
      }
      ended.complete("");
    } catch (IOException | CompletionException _) {
      ended.complete(SshPipe.BROKEN);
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
    ended.complete(reason);
    return null;
  }

  @Override
  public void onError(WebSocket socket, Throwable error) {
    ended.complete(SshPipe.BROKEN);
  }
}
