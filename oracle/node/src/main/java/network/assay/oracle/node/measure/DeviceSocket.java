package network.assay.oracle.node.measure;

import jakarta.websocket.CloseReason;
import jakarta.websocket.Endpoint;
import jakarta.websocket.EndpointConfig;
import jakarta.websocket.MessageHandler;
import jakarta.websocket.Session;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.telemetry.Measurement;
import network.assay.contracts.service.measure.ChunkOpening;
import network.assay.contracts.service.measure.SponsoredFile;
import network.assay.contracts.service.measure.TestMessage;
import org.apache.tomcat.websocket.Constants;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The WebSocket of a device or a sponsor. Answers arrive in the order of the tests. */
public final class DeviceSocket extends Endpoint {
  private static final Logger LOG = LoggerFactory.getLogger(DeviceSocket.class);
  private static final long TIMEOUT_MS = Measurement.LATENCY_MAX_MS;
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final byte[] NO_ANSWER = {};

  /** The limit of a WebSocket's close frame. */
  private static final int REASON_CHARS_MAX = 120;

  /** The answer to an echo, with the files that its signer claims to hold. */
  record Signed(Address signer, int latencyMs, List<Long> files) {}

  private final Queue<CompletableFuture<byte[]>> pending = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<Session> session = new CompletableFuture<>();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final Lock sending = new ReentrantLock(true);
  private final Consumer<DeviceSocket> onOpen;

  DeviceSocket(Consumer<DeviceSocket> onOpen) {
    this.onOpen = onOpen;
  }

  static Bytes32 randomSeed() {
    byte[] bytes = new byte[Bytes32.SIZE];
    RANDOM.nextBytes(bytes);
    return Bytes32.of(bytes);
  }

  @Override
  public void onOpen(Session opened, EndpointConfig config) {
    opened.setMaxBinaryMessageBufferSize(TestMessage.MESSAGE_BYTES_MAX);
    opened.setMaxIdleTimeout(6 * TIMEOUT_MS);
    opened.getUserProperties().put(Constants.BLOCKING_SEND_TIMEOUT_PROPERTY, TIMEOUT_MS);
    MessageHandler.Whole<byte[]> handler = this::onAnswer;
    opened.addMessageHandler(byte[].class, handler);
    session.complete(opened);
    // Threads that this one starts must not inherit Tomcat's class loader, which it reports as a
    // leak.
    Thread.ofVirtual().inheritInheritableThreadLocals(false).start(() -> onOpen.accept(this));
  }

  private void onAnswer(byte[] answer) {
    CompletableFuture<byte[]> oldest = pending.poll();
    if (oldest == null) {
      refuse("An answer came without a test.");
    } else {
      oldest.complete(answer);
    }
  }

  /** Completes with the answer, or with no bytes after a refusal, a failure or the timeout. */
  CompletableFuture<byte[]> ask(TestMessage test) {
    if (!isOpen()) {
      return CompletableFuture.completedFuture(NO_ANSWER);
    }
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    CompletableFuture<byte[]> bounded =
        answer
            .orTimeout(TIMEOUT_MS, TimeUnit.MILLISECONDS)
            .exceptionally(_ -> {
              drop("A test was not answered within " + TIMEOUT_MS / 1_000 + " s.");
              return NO_ANSWER;
            });
    sending.lock();
    try {
      pending.add(answer);
      session.join().getBasicRemote().sendBinary(ByteBuffer.wrap(test.encode()));
    } catch (IOException | IllegalStateException e) {
      answer.completeExceptionally(e);
    } finally {
      sending.unlock();
    }
    return bounded;
  }

  Optional<Signed> echo(Eip712Domain domain, Address oracle) {
    var echo = new TestMessage.Echo(randomSeed());
    long startNanos = System.nanoTime();
    ByteReader in = new ByteReader(ask(echo).join());
    int latencyMs =
        (int) Math.min(TIMEOUT_MS, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
    try {
      Signature signature = Signature.of(in.raw(Signature.SIZE));
      SortedSet<Long> files = new TreeSet<>();
      while (in.remaining() > 0 && files.size() < Measurement.FILES_MAX) {
        files.add(in.u32());
      }
      return Secp256k1.recover(echo.digest(domain, oracle), signature)
          .map(signer -> new Signed(signer, latencyMs, List.copyOf(files)));
    } catch (ProtocolException _) {
      return Optional.empty();
    }
  }

  CompletableFuture<Optional<ChunkOpening>> open(SponsoredFile file, long chunk) {
    return ask(new TestMessage.Open(file.id(), chunk))
        .thenApply(answer -> ChunkOpening.readValid(new ByteReader(answer), file.content(), chunk));
  }

  boolean isOpen() {
    return !closed.get();
  }

  /** Closes the connection for a reason that connecting again will not change. */
  void refuse(String reason) {
    close(CloseReason.CloseCodes.getCloseCode(TestMessage.REFUSED), reason);
  }

  void drop(String reason) {
    close(CloseReason.CloseCodes.GOING_AWAY, reason);
  }

  /** The close frame has its own thread, because a device that does not read would block it. */
  private void close(CloseReason.CloseCode code, String reason) {
    if (closed.getAndSet(true)) {
      return;
    }
    pending.forEach(answer -> answer.complete(NO_ANSWER));
    var frame =
        new CloseReason(code, reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX)));
    Thread.startVirtualThread(() -> {
      try {
        session.join().close(frame);
      } catch (IOException | IllegalStateException e) {
        LOG.debug("A device's connection was already closed: {}", e.getMessage());
      }
    });
  }

  @Override
  public void onClose(Session ended, CloseReason reason) {
    drop("");
  }

  @Override
  public void onError(Session failed, Throwable error) {
    drop("");
  }
}
