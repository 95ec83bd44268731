package network.assay.oracle.inference.workload;

import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/** Builds the JSON of one response for an OpenAI client. */
public interface ResponseFormat {
  /**
   * What every object of the response repeats.
   *
   * @param id the request id in hexadecimal
   * @param model the name that the client used
   */
  record Header(String id, String model, long createdS) {}

  /** Whether the client asked for server-sent events. */
  boolean streams();

  /** The event for a piece of text, if any. Call in order. */
  Optional<ObjectNode> delta(String text);

  /**
   * The last events of a stream: what the deltas did not carry, the finish reason and the usage.
   *
   * @throws network.assay.oracle.inference.manifest.ModelException if the deltas differ from the
   *     output
   */
  List<ObjectNode> finish(byte[] output, Usage usage);

  /** The whole response of a request that does not stream. */
  ObjectNode whole(byte[] output, Usage usage);

  /** Whether the device ended this answer early, as it does when its consumer disconnects. */
  default boolean isCancelled(byte[] output) {
    return false;
  }
}
