package network.assay.oracle.node.peer;

import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.wire.Accepted;
import network.assay.contracts.wire.BundleChunk;
import network.assay.contracts.wire.BundleQuery;
import network.assay.contracts.wire.Decision;
import network.assay.contracts.wire.DecisionQuery;
import network.assay.contracts.wire.OraclePeerGrpc;
import network.assay.contracts.wire.PeerMessage;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.loop.EventLoop;
import network.assay.oracle.node.metrics.Metrics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection to one other oracle. Messages wait in a bounded priority queue, and several are in
 * flight at once. A message is retried after a connection failure, but not if the peer rejected it.
 */
final class PeerLink implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

  /**
   * The limit on bytes in flight, which occupy off-heap buffers. A larger message is sent alone.
   * This allows 10 MB/s with a round trip of 100 ms.
   */
  private static final int UNDER_WAY_BYTES_MAX = 1024 * 1024;

  private static final long DELIVER_MS = 15_000;
  private static final long QUERY_MS = 20_000;
  private static final long BACKOFF_MS_MIN = 100;
  private static final long BACKOFF_MS_MAX = 5_000;

  /** The minimum interval between the reconnects that a peer's incoming messages trigger. */
  private static final long HEARD_MS_MIN = 1_000;

  private final Address oracle;
  private final ManagedChannel channel;
  private final Metrics metrics;
  private final OutQueue queue;
  private final Semaphore bytesUnderWay = new Semaphore(UNDER_WAY_BYTES_MAX);
  private final Thread sender;
  private final Consumer<Address> onConnected;
  private volatile long backoffMs;
  private volatile boolean closed;
  private volatile boolean ready;
  private volatile long heardMs = EventLoop.monotonicMs() - HEARD_MS_MIN;

  PeerLink(Address oracle, ManagedChannel channel, Metrics metrics, Consumer<Address> onConnected) {
    this.oracle = oracle;
    this.channel = channel;
    this.metrics = metrics;
    this.onConnected = onConnected;
    this.queue = new OutQueue(() -> metrics.count("peer_messages_dropped"));
    this.sender = Thread.ofVirtual().name("assay-peer-" + oracle).unstarted(this::send);
  }

  void start() {
    watch(channel.getState(true));
    sender.start();
  }

  /** Reconnects immediately, for example once the peer's TLS key hash is read from the chain. */
  void retry() {
    if (!ready) {
      channel.resetConnectBackoff();
    }
  }

  /** Reconnects now because the peer has called this node. gRPC's backoff can last two minutes. */
  void heard() {
    long nowMs = EventLoop.monotonicMs();
    if (!ready && nowMs - heardMs >= HEARD_MS_MIN) {
      heardMs = nowMs;
      retry();
    }
  }

  Channel channel() {
    return channel;
  }

  boolean connected() {
    return ready;
  }

  void add(PeerMessage message) {
    queue.add(message);
  }

  int waiting() {
    return queue.size();
  }

  /** Whether the peer is connected and has no backlog of this node's observations. */
  boolean keepsUp() {
    return ready && queue.hasSaidAll();
  }

  /** Watches the channel's state, and keeps watching even if handling a change throws. */
  private void watch(ConnectivityState state) {
    try {
      note(state);
    } finally {
      if (state != ConnectivityState.SHUTDOWN && !closed) {
        channel.notifyWhenStateChanged(state, () -> watch(channel.getState(false)));
      }
    }
  }

  private void note(ConnectivityState state) {
    boolean now = state == ConnectivityState.READY;
    if (now && !ready) {
      ready = true;
      backoffMs = 0;
      LockSupport.unpark(sender); // Wakes the sender thread if it is waiting to retry.
      onConnected.accept(oracle);
    } else if (!now) {
      ready = false;
    }
    if (state == ConnectivityState.IDLE && !closed) {
      channel.getState(true); // Reopens a lost connection, with gRPC's own backoff.
    }
  }

  /** Sends messages until the link is closed. A failure of one message does not end the loop. */
  private void send() {
    boolean failed = false;
    while (!closed) {
      try {
        if (failed) {
          failed = false;
          metrics.count("peer_sends_failed");
        }
        sendNext();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      } catch (RuntimeException | Error e) {
        // Update the failure metric in the next iteration: after an OutOfMemoryError it may throw.
        failed = true;
      }
    }
  }

  private void sendNext() throws InterruptedException {
    PeerMessage message = queue.take();
    Answer answer = new Answer(message);
    try {
      bytesUnderWay.acquire(answer.bytes);
    } catch (InterruptedException e) {
      queue.arrived(message);
      throw e;
    }
    try {
      if (backoffMs > 0) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(backoffMs));
      }
      OraclePeerGrpc.newStub(channel)
          .withDeadlineAfter(DELIVER_MS, TimeUnit.MILLISECONDS)
          .deliver(message, answer);
    } catch (RuntimeException | Error e) {
      answer.onError(e);
      throw e;
    }
  }

  /** Handles the result of sending one message. */
  private final class Answer implements StreamObserver<Accepted> {
    private final PeerMessage message;
    private final int bytes;
    private final AtomicBoolean ended = new AtomicBoolean();

    Answer(PeerMessage message) {
      this.message = message;
      this.bytes = Math.min(message.getSerializedSize(), UNDER_WAY_BYTES_MAX);
    }

    /** Releases the message's in-flight capacity. Returns false if that was already done. */
    private boolean end() {
      boolean first = ended.compareAndSet(false, true);
      if (first) {
        bytesUnderWay.release(bytes);
        queue.arrived(message);
      }
      return first;
    }

    @Override
    public void onNext(Accepted accepted) {
      backoffMs = 0;
    }

    @Override
    public void onError(Throwable failure) {
      if (!end()) {
        return;
      }
      Status status = Status.fromThrowable(failure);
      switch (status.getCode()) {
        case UNAVAILABLE, DEADLINE_EXCEEDED, RESOURCE_EXHAUSTED, CANCELLED -> again();
        default -> {
          if (status.getCause() instanceof Error || status.getCause() instanceof IOException) {
            again(); // The failure is local, so retry. A peer's rejection has no Java cause.
            return;
          }
          metrics.count("peer_messages_refused");
          LOG.debug("{} refused {}: {}", oracle, message.getBodyCase(), failure.getMessage());
        }
      }
    }

    private void again() {
      if (!closed) {
        backoffMs = Math.clamp(backoffMs * 2, BACKOFF_MS_MIN, BACKOFF_MS_MAX);
        queue.putBack(message);
      }
    }

    @Override
    public void onCompleted() {
      var _ = end();
    }
  }

  /** Fetches a consensus decision. Blocks. Empty if the peer lacks it or does not respond. */
  Optional<Decision> decision(long epoch, long seq) {
    try {
      return Optional.of(
          OraclePeerGrpc.newBlockingStub(channel)
              .withDeadlineAfter(QUERY_MS, TimeUnit.MILLISECONDS)
              .getDecision(DecisionQuery.newBuilder().setEpoch(epoch).setSeq(seq).build()));
    } catch (StatusRuntimeException e) {
      return Optional.empty();
    }
  }

  /** Fetches a bundle and checks only its size. Returns empty on any failure. Blocks. */
  Optional<byte[]> bundle(long jobId, Bytes32 bundleHash) {
    BundleQuery query =
        BundleQuery.newBuilder().setJobId(jobId).setBundleHash(Wire.bytes(bundleHash)).build();
    try {
      Iterator<BundleChunk> chunks =
          OraclePeerGrpc.newBlockingStub(channel)
              .withDeadlineAfter(QUERY_MS, TimeUnit.MILLISECONDS)
              .getBundle(query);
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      while (chunks.hasNext()) {
        byte[] data = chunks.next().getData().toByteArray();
        if (out.size() + data.length > EvidenceBundle.BYTES_MAX) {
          return Optional.empty();
        }
        out.writeBytes(data);
      }
      return Optional.of(out.toByteArray());
    } catch (StatusRuntimeException e) {
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    closed = true;
    queue.close();
    sender.interrupt();
    channel.shutdownNow();
  }
}
