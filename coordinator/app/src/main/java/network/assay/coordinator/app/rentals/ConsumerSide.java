package network.assay.coordinator.app.rentals;

import java.io.IOException;
import java.nio.ByteBuffer;

/** The consumer's connection to a {@link Tunnel}. It is read from the start. */
interface ConsumerSide {
  void suspend();

  void resume();

  /** Tells the consumer that the device has joined. */
  void begin() throws IOException;

  /** Blocks until the socket has taken the data. */
  void send(ByteBuffer data) throws IOException;

  /**
   * Closes the connection.
   *
   * @param reason why the device has not joined; empty for any other end
   */
  void close(String reason) throws IOException;
}
