package network.assay.contracts.service.telemetry;

import java.io.IOException;

/** A way from a device to all oracles. */
public interface BatchTransport extends AutoCloseable {
  Beacon beacon() throws IOException;

  Delivery post(byte[] envelope) throws IOException;

  @Override
  void close();

  /** Posts to the oracles directly, and closes the client when it is closed. */
  static BatchTransport overHttp(TelemetryClient client) {
    return new BatchTransport() {
      @Override
      public Beacon beacon() throws IOException {
        return client.beacon();
      }

      @Override
      public Delivery post(byte[] envelope) {
        return client.post(envelope);
      }

      @Override
      public void close() {
        client.close();
      }
    };
  }
}
