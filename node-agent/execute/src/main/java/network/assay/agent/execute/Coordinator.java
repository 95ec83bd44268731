package network.assay.agent.execute;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import network.assay.agent.execute.container.Counters;
import network.assay.contracts.protocol.Accept;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.content.InputKey;

/** The matchmaker: it may be slow, refuse or lie, and is believed in nothing. */
public interface Coordinator {

  /** Publishes or renews an offer, with what the node says that it has. */
  void publish(Signed<Offer> offer, List<Bytes32> models, NodeHardware hardware)
      throws PortException;

  /**
   * Publishes the key to which inputs for this device may be sealed.
   *
   * @param evidence of the hardware that holds the secret; family 0 where there is none
   */
  default void publish(Signed<InputKey> key, Tee.Attestation evidence) throws PortException {}

  /**
   * Hands every assignment to the sink until the stream breaks, then throws.
   *
   * @param asked gets what is not on chain yet, and waits for {@link #accept} for a moment
   */
  void watch(Consumer<Assignment> sink, Consumer<Assignment> asked)
      throws PortException, InterruptedException;

  /**
   * The same.
   *
   * @param forgotten gets ids of our jobs of which the coordinator knows no more; {@link #remind}
   *     tells it
   */
  default void watch(Consumer<Assignment> sink, Consumer<Assignment> asked, LongConsumer forgotten)
      throws PortException, InterruptedException {
    watch(sink, asked);
  }

  /** Tells a coordinator that lost its database what a job of ours is about. */
  default void remind(Assignment known, byte[] input) throws PortException {}

  /** Takes a job that is not on chain yet, so that one transaction opens and accepts it. */
  void accept(Signed<Accept> accept) throws PortException;

  /** The job's input; the answer is cut off above {@code bytesMax}. */
  byte[] input(long jobId, int bytesMax) throws PortException;

  /**
   * A large file that the order was made with, sealed, from its beginning; goes on by itself where
   * the transfer breaks. Unchecked.
   *
   * @param root content root of the sealed file
   * @param bytes of the sealed file; no more arrive
   */
  default InputStream object(long jobId, Bytes32 root, long bytes) throws PortException {
    throw new PortException("this coordinator keeps no large files");
  }

  /** Hands in a large file of the result, sealed; goes on where an earlier call broke off. */
  default void putObject(long jobId, Bytes32 root, long bytes, ObjectSource source)
      throws PortException {
    throw new PortException("this coordinator keeps no large files");
  }

  /** Gives the same bytes again, from any offset on. */
  @FunctionalInterface
  interface ObjectSource {
    InputStream from(long offset) throws IOException;
  }

  /** Returns false if the result is refused because the verdict names none, or another one. */
  boolean deliver(long jobId, Signed<WorkCommit> commit, byte[] ciphertext) throws PortException;

  /**
   * The consumer's acceptance of the job's result, as it came; empty before there is one.
   * Unchecked.
   */
  default Optional<byte[]> acceptance(long jobId) throws PortException {
    return Optional.empty();
  }

  /** Whether the consumer has stopped a per-second job, so that no acceptance will be relayed. */
  default boolean isStopped(long jobId) throws PortException {
    return false;
  }

  /**
   * Reports a container's run time. Returns the unchecked words and signature of a voucher, or no
   * bytes.
   */
  default byte[] voucher(long jobId, long runS) throws PortException {
    return new byte[0];
  }

  /** Opens the connection of a rental. */
  default RentalLink rental(long jobId, Bytes32 orderHash) throws PortException {
    throw new PortException("this coordinator has no rentals");
  }

  /** Hints for the consumer: at most {@link LogLine#AT_ONCE_MAX} lines at once. */
  default void log(long jobId, List<LogLine> lines) throws PortException {}

  /** A hint for the consumer: what the job used so far. */
  default void uses(long jobId, Counters counters) throws PortException {}

  /** A hint for the consumer's time line. */
  void progress(long jobId, String phase, String message) throws PortException;
}
