package network.assay.oracle.tools.device;

import java.io.IOException;
import java.util.Optional;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.telemetry.BatchTransport;
import network.assay.contracts.service.telemetry.Beacon;
import network.assay.contracts.service.telemetry.Delivery;
import network.assay.contracts.service.telemetry.TelemetryClient;

/** Posts to the oracles' current addresses, and closes the network when it is closed. */
final class FollowingTransport implements BatchTransport {
  private final FollowedNetwork network;
  private NetworkDescription connected;
  private TelemetryClient client;

  /** Stays open until the next change, because a bridge's other threads may still use it. */
  private Optional<TelemetryClient> previous = Optional.empty();

  FollowingTransport(FollowedNetwork network) {
    this.network = network;
    this.connected = network.current();
    this.client = TelemetryClient.of(connected);
  }

  private synchronized TelemetryClient client() {
    NetworkDescription current = network.current();
    if (!current.oracles().equals(connected.oracles())) {
      previous.ifPresent(TelemetryClient::close);
      previous = Optional.of(client);
      client = TelemetryClient.of(current);
      connected = current;
    }
    return client;
  }

  @Override
  public Beacon beacon() throws IOException {
    return client().beacon();
  }

  @Override
  public Delivery post(byte[] envelope) {
    return client().post(envelope);
  }

  @Override
  public synchronized void close() {
    network.close();
    previous.ifPresent(TelemetryClient::close);
    client.close();
  }
}
