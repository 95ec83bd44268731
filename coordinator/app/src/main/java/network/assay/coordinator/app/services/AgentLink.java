package network.assay.coordinator.app.services;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import network.assay.contracts.wire.ServiceCall;
import network.assay.contracts.wire.ServiceData;
import org.jspecify.annotations.Nullable;

/** Opens connections to one rental's served port, through its agent. */
final class AgentLink implements AutoCloseable {
  private final RelayServer relay;
  private final String ticket;
  private final AtomicBoolean replacing = new AtomicBoolean();
  private volatile @Nullable AgentStream<ServiceCall> calls;
  private boolean closed;

  AgentLink(RelayServer relay) {
    this.relay = relay;
    this.ticket = relay.rentals.issue(this::attach);
  }

  String ticket() {
    return ticket;
  }

  /** A new stream replaces the old one, which may be dead. Only one can be closing at a time. */
  private synchronized boolean attach(AgentStream<ServiceCall> stream) {
    if (closed || !replacing.compareAndSet(false, true)) {
      return false;
    }
    dropCalls();
    calls = stream;
    return true;
  }

  private void dropCalls() {
    Optional<AgentStream<ServiceCall>> old = Optional.ofNullable(calls);
    Thread.ofVirtual()
        .start(() -> {
          old.ifPresent(AgentStream::close);
          replacing.set(false);
        });
  }

  boolean isConnected() {
    AgentStream<ServiceCall> stream = calls;
    return stream != null && stream.isOpen();
  }

  /** Empty if the agent does not answer in time. The caller closes the stream. */
  Optional<AgentStream<ServiceData>> open(Duration timeout) {
    CompletableFuture<Optional<AgentStream<ServiceData>>> answer = new CompletableFuture<>();
    String once = relay.connections.issue(stream -> answer.complete(Optional.of(stream)));
    try {
      AgentStream<ServiceCall> stream = calls;
      if (stream == null || !stream.offer(ServiceCall.newBuilder().setTicket(once).build())) {
        return Optional.empty();
      }
      return answer
          .completeOnTimeout(Optional.empty(), timeout.toMillis(), TimeUnit.MILLISECONDS)
          .join();
    } finally {
      relay.connections.revoke(once);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    relay.rentals.revoke(ticket);
    dropCalls();
  }
}
