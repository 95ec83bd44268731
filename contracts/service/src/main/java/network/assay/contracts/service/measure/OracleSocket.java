package network.assay.contracts.service.measure;

import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import network.assay.contracts.service.network.NetworkDescription;
import org.jspecify.annotations.Nullable;

/** One connection to an oracle. It reads the next test only when the last answer is sent. */
final class OracleSocket implements WebSocket.Listener {
  /** Pings keep a NAT's mapping alive, and find an oracle that vanished without closing. */
  private static final Duration PING = Duration.ofSeconds(15);

  /** Why a connection ended. Connecting again at once does not help after a refusal. */
  record End(String reason, boolean isRefusal) {}

  private final Function<TestMessage, Optional<byte[]>> answers;
  private final Runnable onAdmitted;
  private final ByteBuffer message = ByteBuffer.allocate(TestMessage.MESSAGE_BYTES_MAX);
  private final BlockingQueue<End> end = new ArrayBlockingQueue<>(1);
  private final AtomicBoolean heard = new AtomicBoolean(true);
  private long tests;

  OracleSocket(Function<TestMessage, Optional<byte[]>> answers, Runnable onAdmitted) {
    this.answers = answers;
    this.onAdmitted = onAdmitted;
  }

  /** Answers tests until the connection ends. */
  End serve(WebSocket socket) throws InterruptedException {
    try {
      while (heard.getAndSet(false)) {
        var _ = socket.sendPing(ByteBuffer.allocate(0));
        End ended = end.poll(PING.toMillis(), TimeUnit.MILLISECONDS);
        if (ended != null) {
          return ended;
        }
      }
      return new End("It stopped answering.", false);
    } finally {
      socket.abort();
    }
  }

  @Override
  public @Nullable CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean last) {
    heard.set(true);
    if (data.remaining() > message.remaining()) {
      end.offer(new End("It sent a test that is too large.", true));
      return null;
    }
    message.put(data);
    if (last) {
      answer(socket, TestMessage.decode(Arrays.copyOf(message.array(), message.position())));
    } else {
      socket.request(1);
    }
    return null;
  }

  private void answer(WebSocket socket, TestMessage test) {
    message.clear();
    // The first echo identifies the device, and the second tells it that it is admitted.
    if (++tests == 2) {
      onAdmitted.run();
    }
    Optional<byte[]> answer = answers.apply(test);
    if (answer.isEmpty()) {
      end.offer(new End("It asked for more than its daily traffic.", true));
      return;
    }
    var _ =
        socket
            .sendBinary(ByteBuffer.wrap(answer.get()), true)
            .whenComplete((_, _) -> socket.request(1));
  }

  @Override
  public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean last) {
    end.offer(new End("It sent text instead of a test.", true));
    return null;
  }

  @Override
  public @Nullable CompletionStage<?> onPong(WebSocket socket, ByteBuffer data) {
    heard.set(true);
    socket.request(1);
    return null;
  }

  @Override
  public @Nullable CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
    String text =
        reason.isEmpty() ? "It closed the connection." : NetworkDescription.printable(reason);
    end.offer(new End(text, code == TestMessage.REFUSED));
    return null;
  }

  @Override
  public void onError(WebSocket socket, Throwable error) {
    end.offer(new End("The connection broke.", false));
  }
}
