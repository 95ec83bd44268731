package network.assay.coordinator.client.hosting.internal;

/** The connection of one HTTP response. Its caller writes from one thread at a time. */
public interface ResponseChannel {
  /** Whether the client has disconnected. */
  boolean isGone();

  void header(String name, String value);

  /** Sends a whole response. */
  void send(int status, byte[] body);

  /** Sends a part of a stream at once. It does nothing after a disconnect. */
  void write(String text);

  /** Ends the response, unless it has ended. */
  void end();
}
