package network.assay.coordinator.app.services;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import network.assay.contracts.service.relay.ServiceRelayClient;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An agent attaches to one replica of the coordinator. That replica then attaches to each other one
 * in the agent's place, and passes their visitors' connections on.
 */
final class Forwarder implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Forwarder.class);
  private static final Duration RETRY = Duration.ofMillis(500);

  private final ManagedChannel peer;
  private final String ticket;
  private final Path socket;
  private final Thread thread;

  /** Starts in the background, and owns the channel. */
  Forwarder(ManagedChannel peer, String ticket, Path socket) {
    this.peer = peer;
    this.ticket = ticket;
    this.socket = socket;
    this.thread = Thread.ofVirtual().name("service-forward").start(this::run);
  }

  private void run() {
    ServiceRelayClient client = new ServiceRelayClient();
    try {
      while (true) {
        try {
          client.serve(peer, ticket, this::connect);
        } catch (StatusException e) {
          LOG.debug("Cannot forward a service to {}: {}", peer.authority(), e.getMessage());
        }
        Thread.sleep(RETRY);
      }
    } catch (InterruptedException _) {
      peer.shutdown();
    }
  }

  private ServiceRelayClient.Connection connect() throws IOException {
    SocketChannel own = SocketChannel.open(UnixDomainSocketAddress.of(socket));
    return new ServiceRelayClient.Connection(
        Channels.newInputStream(own), Channels.newOutputStream(own), own);
  }

  boolean isUnreachable() {
    return peer.getState(false) == ConnectivityState.TRANSIENT_FAILURE;
  }

  /** Takes no further connection. Running ones go on. */
  @Override
  public void close() {
    thread.interrupt();
  }
}
