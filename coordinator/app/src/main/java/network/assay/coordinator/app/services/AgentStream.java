package network.assay.coordinator.app.services;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import network.assay.coordinator.app.agents.StreamResets;

/**
 * One gRPC stream of an agent, with blocking reads and writes. It asks for one message at a time,
 * so a slow reader stops the agent and fills no buffer here.
 */
final class AgentStream<T> implements StreamObserver<T> {
  private static final long DRAIN_TIMEOUT_S = 5;

  private final ServerCallStreamObserver<T> stream;
  private final Runnable reset = StreamResets.ofCurrentCall();
  private final CountDownLatch gone = new CountDownLatch(1);
  private final Semaphore changes = new Semaphore(0);

  /** It holds at most one message, and then the end. */
  private final BlockingQueue<Optional<T>> received = new LinkedBlockingQueue<>();

  private volatile boolean closed;

  /** Must run in the call's handler. */
  AgentStream(StreamObserver<T> reply) {
    this.stream = (ServerCallStreamObserver<T>) reply;
    stream.disableAutoRequest();
    stream.setOnReadyHandler(this::signal);
    stream.setOnCloseHandler(gone::countDown);
    stream.setOnCancelHandler(this::onCancel);
    stream.request(1);
  }

  private void signal() {
    if (changes.availablePermits() == 0) {
      changes.release();
    }
  }

  private void onCancel() {
    gone.countDown();
    onCompleted();
    signal();
  }

  @Override
  public void onNext(T message) {
    received.add(Optional.of(message));
  }

  @Override
  public void onError(Throwable error) {
    onCompleted();
  }

  @Override
  public void onCompleted() {
    received.add(Optional.empty());
  }

  boolean isOpen() {
    return !closed && !stream.isCancelled();
  }

  /** The next message, or empty at the end. */
  Optional<T> read() throws InterruptedException {
    return askForMore(received.take());
  }

  private Optional<T> askForMore(Optional<T> next) {
    next.ifPresent(_ -> stream.request(1));
    return next;
  }

  Optional<T> read(Duration timeout) throws InterruptedException, TimeoutException {
    return askForMore(
        Optional.ofNullable(received.poll(timeout.toNanos(), TimeUnit.NANOSECONDS))
            .orElseThrow(TimeoutException::new));
  }

  /** Sends a message unless the agent is behind. */
  synchronized boolean offer(T message) {
    if (!isOpen() || !stream.isReady()) {
      return false;
    }
    stream.onNext(message);
    return true;
  }

  /** Returns false if the stream has ended, or the agent has read nothing for this long. */
  boolean write(T message, Duration timeout) throws InterruptedException {
    while (!offer(message)) {
      if (!isOpen() || !changes.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
        return false;
      }
    }
    return true;
  }

  /** Ends the stream, and returns once it holds no more memory. */
  void close() {
    complete();
    try {
      if (!gone.await(DRAIN_TIMEOUT_S, TimeUnit.SECONDS)) {
        reset.run();
      }
    } catch (InterruptedException _) {
      reset.run();
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void complete() {
    if (isOpen()) {
      stream.onCompleted();
    }
    closed = true;
    onCompleted();
    signal();
  }
}
