package network.assay.coordinator.app.services;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import network.assay.contracts.wire.ServiceCall;
import network.assay.contracts.wire.ServiceData;
import org.jspecify.annotations.Nullable;

/**
 * Opens connections to one rental's served port: through its agent, or else through the {@link
 * Forwarder} of the coordinator that has the agent.
 */
final class AgentLink implements AutoCloseable {
  /** An agent attaches after the reply to its report, which can take five seconds. */
  private static final Duration ATTACH_TIME = Duration.ofSeconds(15);

  private static final Duration POLL = Duration.ofMillis(50);

  private final RelayServer relay;
  private final Attachment agent;
  private final Attachment peer;
  private final AtomicInteger attachments = new AtomicInteger();
  private volatile long connectedAtNs = System.nanoTime();
  private volatile boolean closed;

  AgentLink(RelayServer relay, String ticket) {
    this.relay = relay;
    this.agent = new Attachment(ticket);
    this.peer = new Attachment(ticket + "-forwarded");
    relay.rentals.expect(agent.ticket, agent::take);
    relay.rentals.expect(peer.ticket, peer::take);
  }

  /** The stream on which connections are announced. */
  private final class Attachment {
    private final String ticket;
    private final AtomicBoolean replacing = new AtomicBoolean();
    private volatile @Nullable AgentStream<ServiceCall> calls;

    Attachment(String ticket) {
      this.ticket = ticket;
    }

    /** A new stream replaces the old one, which may be dead. Only one can be closing at a time. */
    synchronized boolean take(AgentStream<ServiceCall> stream) {
      if (closed || !replacing.compareAndSet(false, true)) {
        return false;
      }
      drop();
      attachments.incrementAndGet();
      calls = stream;
      return true;
    }

    Optional<AgentStream<ServiceCall>> stream() {
      return Optional.ofNullable(calls).filter(AgentStream::isOpen);
    }

    private void drop() {
      Optional<AgentStream<ServiceCall>> old = Optional.ofNullable(calls);
      Thread.ofVirtual()
          .start(() -> {
            old.ifPresent(AgentStream::close);
            replacing.set(false);
          });
    }

    synchronized void close() {
      relay.rentals.revoke(ticket);
      drop();
    }
  }

  String ticketOfPeers() {
    return peer.ticket;
  }

  /** How often an agent or a coordinator has attached. */
  int attachments() {
    return attachments.get();
  }

  boolean hasAgent() {
    return agent.stream().isPresent();
  }

  private Optional<AgentStream<ServiceCall>> stream() {
    Optional<AgentStream<ServiceCall>> found = agent.stream().or(peer::stream);
    found.ifPresent(_ -> connectedAtNs = System.nanoTime());
    return found;
  }

  boolean isConnected() {
    return stream().isPresent();
  }

  /** Whether it is about to connect: it is new, or its agent is moving to another coordinator. */
  boolean isAwaited() {
    return !closed && !isConnected() && System.nanoTime() - connectedAtNs < ATTACH_TIME.toNanos();
  }

  /** Empty if the agent does not answer in time. The caller closes the stream. */
  Optional<AgentStream<ServiceData>> open(Duration timeout) {
    return open(this::stream, timeout);
  }

  /** For another coordinator, to which the connection must not go back. */
  Optional<AgentStream<ServiceData>> openAtAgent(Duration timeout) {
    return hasAgent() ? open(agent::stream, timeout) : Optional.empty();
  }

  private Optional<AgentStream<ServiceData>> open(
      Supplier<Optional<AgentStream<ServiceCall>>> streams, Duration timeout) {
    CompletableFuture<Optional<AgentStream<ServiceData>>> answer = new CompletableFuture<>();
    var _ = answer.completeOnTimeout(Optional.empty(), timeout.toMillis(), TimeUnit.MILLISECONDS);
    Thread caller = Thread.currentThread();
    var _ = answer.thenRun(() -> LockSupport.unpark(caller));
    String once = relay.connections.issue(stream -> answer.complete(Optional.of(stream)));
    ServiceCall call = ServiceCall.newBuilder().setTicket(once).build();
    Optional<AgentStream<ServiceCall>> asked = Optional.empty();
    while (!answer.isDone()) {
      // A stream that has ended may have lost the announcement, so its successor gets it again.
      if (asked.filter(AgentStream::isOpen).isEmpty()) {
        asked = streams.get().filter(stream -> stream.offer(call));
      }
      if (caller.isInterrupted() || (asked.isEmpty() && !isConnected() && !isAwaited())) {
        answer.complete(Optional.empty());
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
    relay.connections.revoke(once);
    return answer.join();
  }

  /** Ends the announcements. Running connections go on. */
  @Override
  public void close() {
    closed = true;
    agent.close();
    peer.close();
  }
}
