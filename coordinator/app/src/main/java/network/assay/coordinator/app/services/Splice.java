package network.assay.coordinator.app.services;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.protocol.service.internal.RateBudget;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.contracts.wire.ServiceData;

/** Copies one connection between Caddy's socket and an agent's stream, within a traffic limit. */
final class Splice {
  /** A connection ends when no byte has moved in either direction for this long. */
  private static final Duration IDLE_MAX = Duration.ofMinutes(10);

  /** Small messages cost as much CPU time as large ones. */
  private static final int MESSAGE_BYTES_MIN = 256;

  private final SocketChannel caddy;
  private final AgentStream<ServiceData> agent;
  private final RateBudget traffic;
  private volatile long movedAtNs = System.nanoTime();

  Splice(SocketChannel caddy, AgentStream<ServiceData> agent, RateBudget traffic) {
    this.caddy = caddy;
    this.agent = agent;
    this.traffic = traffic;
  }

  /** Returns when either side has ended, or the socket is closed. */
  void run() {
    Thread.ofVirtual().name("service-up").start(this::upload);
    try {
      download();
    } catch (IOException _) {
      // The visitor has left, and the closed stream tells the machine.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      close();
      agent.close();
    }
  }

  boolean isIdle(long nowNs) {
    return nowNs - movedAtNs > IDLE_MAX.toNanos();
  }

  private void download() throws IOException, InterruptedException {
    for (Optional<ServiceData> next = agent.read(); next.isPresent(); next = agent.read()) {
      ByteBuffer data = next.get().getData().asReadOnlyByteBuffer();
      pace(data.remaining());
      while (data.hasRemaining()) {
        caddy.write(data);
      }
    }
  }

  private void upload() {
    ByteBuffer buffer = ByteBuffer.allocate(ServiceTerms.CHUNK_BYTES);
    try {
      while (caddy.read(buffer.clear()) >= 0) {
        pace(buffer.position());
        ByteString data = ByteString.copyFrom(buffer.flip());
        if (!agent.write(ServiceData.newBuilder().setData(data).build(), IDLE_MAX)) {
          return; // What the machine has sent still goes to the visitor.
        }
      }
    } catch (IOException _) {
      // The socket is closed.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    close();
  }

  private void pace(int bytes) throws InterruptedException {
    movedAtNs = System.nanoTime();
    TimeUnit.NANOSECONDS.sleep(traffic.reserveNs(Math.max(MESSAGE_BYTES_MIN, bytes), movedAtNs));
  }

  /** Wakes both directions, so that {@link #run} returns. */
  void close() {
    agent.onCompleted();
    try {
      caddy.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
