package network.assay.coordinator.app.services;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.contracts.wire.ServiceData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A Unix socket at which Caddy, or a {@link Forwarder}, reaches one rental. */
final class ReplicaSocket implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaSocket.class);
  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration ACCEPT_RETRY = Duration.ofSeconds(1);

  /** Which requests go to a socket. */
  enum Use {
    /** Nobody counts them, so they get only three quarters of the service's connections. */
    ORDINARY,
    /** The gate counts them for each visitor. */
    CROWDED,
    /** Another coordinator has admitted and counted them. */
    FORWARDED
  }

  private final Path path;
  private final Use use;
  private final ServerSocketChannel listener;
  private final AgentLink link;
  private final ServiceLimits limits;
  private final Set<Splice> open = ConcurrentHashMap.newKeySet();

  ReplicaSocket(Path path, Use use, AgentLink link, ServiceLimits limits) throws IOException {
    this.use = use;
    this.path = path;
    this.link = link;
    this.limits = limits;
    this.listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      listener.bind(UnixDomainSocketAddress.of(path), 2 * ServiceTerms.CONNECTIONS_MAX);
    } catch (IOException e) {
      listener.close();
      throw e;
    }
    Thread.ofVirtual().name("service-socket").start(this::accept);
  }

  Path path() {
    return path;
  }

  private void accept() {
    while (listener.isOpen()) {
      try {
        SocketChannel caddy = listener.accept();
        if (limits.takeConnection(use)) {
          Thread.ofVirtual().name("service-down").start(() -> serve(caddy));
        } else {
          caddy.close();
        }
      } catch (ClosedChannelException _) {
        return;
      } catch (IOException e) {
        LOG.warn("A service cannot take a connection: {}", e.getMessage());
        LockSupport.parkNanos(ACCEPT_RETRY.toNanos());
      }
    }
  }

  private void serve(SocketChannel caddy) {
    try (caddy) {
      Optional<AgentStream<ServiceData>> opened =
          use == Use.FORWARDED ? link.openAtAgent(OPEN_TIMEOUT) : link.open(OPEN_TIMEOUT);
      opened.ifPresent(agent -> run(new Splice(caddy, agent, limits.traffic())));
    } catch (IOException e) {
      LOG.debug("A connection to a service ended: {}", e.getMessage());
    } finally {
      limits.releaseConnection(use);
    }
  }

  private void run(Splice splice) {
    open.add(splice);
    try {
      if (!listener.isOpen()) {
        splice.close();
      }
      splice.run();
    } finally {
      open.remove(splice);
    }
  }

  void closeIdle(long nowNs) {
    open.stream().filter(splice -> splice.isIdle(nowNs)).forEach(Splice::close);
  }

  @Override
  public void close() {
    try {
      listener.close();
      Files.deleteIfExists(path);
    } catch (IOException e) {
      LOG.warn("Cannot remove {}: {}", path, e.getMessage());
    }
    open.forEach(Splice::close);
  }
}
