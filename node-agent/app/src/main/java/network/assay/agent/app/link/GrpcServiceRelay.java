package network.assay.agent.app.link;

import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.RentalLink;
import network.assay.agent.execute.container.Sandbox;
import network.assay.contracts.service.relay.ServiceRelayClient;

/** Carries visitors' connections from the coordinator's relay to one rental's served port. */
final class GrpcServiceRelay implements AutoCloseable {
  /** After a shorter attachment, the next one waits for the rental's next report. */
  private static final Duration SETTLED = Duration.ofSeconds(1);

  private final IntFunction<ManagedChannel> opener;
  private final ServiceRelayClient client = new ServiceRelayClient();
  private final Map<Integer, ManagedChannel> byPort = new HashMap<>();
  private boolean closed;

  /**
   * Opens nothing yet.
   *
   * @param opener opens a channel to a port of the coordinator
   */
  GrpcServiceRelay(IntFunction<ManagedChannel> opener) {
    this.opener = opener;
  }

  /** A replica that stops ends the stream, and another one takes the same ticket at once. */
  void serve(RentalLink.ServiceRoute route, RentalLink.ServedPort port)
      throws PortException, InterruptedException {
    try {
      long attachedAtNs;
      do {
        attachedAtNs = System.nanoTime();
        client.serve(channel(route.port()), route.ticket(), () -> connect(port));
      } while (System.nanoTime() - attachedAtNs > SETTLED.toNanos());
    } catch (StatusException e) {
      throw Wire.failed("coordinator", e);
    }
  }

  private static ServiceRelayClient.Connection connect(RentalLink.ServedPort port)
      throws IOException, InterruptedException {
    Sandbox.Connection server = port.connect();
    return new ServiceRelayClient.Connection(
        server.fromServer(), server.toServer(), server.stop()::run);
  }

  private synchronized ManagedChannel channel(int port) throws PortException {
    if (closed) {
      throw new PortException("The rental has ended.");
    }
    if (!byPort.containsKey(port)) {
      closeChannels();
    }
    return byPort.computeIfAbsent(port, opener::apply);
  }

  private void closeChannels() {
    byPort.values().forEach(ManagedChannel::shutdownNow);
    byPort.clear();
  }

  @Override
  public synchronized void close() {
    closed = true;
    closeChannels();
  }
}
