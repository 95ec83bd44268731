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

/** The agent's client for the coordinator, which is untrusted: it may be slow, refuse or lie. */
public interface Coordinator {

  /** Publishes or renews an offer, with the device's self-reported models and hardware. */
  void publish(Signed<Offer> offer, List<Bytes32> models, NodeHardware hardware)
      throws PortException;

  /**
   * Publishes the key to which inputs for this device may be sealed.
   *
   * @param evidence the attestation of the TEE that holds the private key; family 0 without a TEE
   */
  default void publish(Signed<InputKey> key, Tee.Attestation evidence) throws PortException {}

  /**
   * Passes each job assignment to {@code sink}, and throws when the connection breaks.
   *
   * @param asked receives jobs that are not on chain yet, which the agent may {@link #accept}
   */
  void watch(Consumer<Assignment> sink, Consumer<Assignment> asked)
      throws PortException, InterruptedException;

  /**
   * Watches for assignments, and for jobs that the coordinator has lost.
   *
   * @param forgotten receives the ids of lost jobs, which {@link #remind} restores
   */
  default void watch(Consumer<Assignment> sink, Consumer<Assignment> asked, LongConsumer forgotten)
      throws PortException, InterruptedException {
    watch(sink, asked);
  }

  /** Sends a job's assignment and input to a coordinator that has lost its database. */
  default void remind(Assignment known, byte[] input) throws PortException {}

  /** Sends the Accept for a job not yet on chain, so one transaction can create and accept it. */
  void accept(Signed<Accept> accept) throws PortException;

  /** Downloads the job's input, reading at most {@code bytesMax} bytes. */
  byte[] input(long jobId, int bytesMax) throws PortException;

  /**
   * Streams one of the order's large sealed files, and resumes if the transfer breaks. The caller
   * must verify the content.
   *
   * @param root the content root of the sealed file
   * @param bytes the size of the sealed file, which limits the stream
   */
  default InputStream object(long jobId, Bytes32 root, long bytes) throws PortException {
    throw new PortException("this coordinator keeps no large files");
  }

  /** Uploads a large sealed result file, resuming an earlier upload that was interrupted. */
  default void putObject(long jobId, Bytes32 root, long bytes, ObjectSource source)
      throws PortException {
    throw new PortException("this coordinator keeps no large files");
  }

  @FunctionalInterface
  interface ObjectSource {
    InputStream from(long offset) throws IOException;
  }

  /**
   * Uploads the encrypted result. Returns false if the coordinator refuses it because the job's
   * verdict names no result or a different result.
   */
  boolean deliver(long jobId, Signed<WorkCommit> commit, byte[] ciphertext) throws PortException;

  /** Returns the consumer's unverified Acceptance of the result, or empty if there is none yet. */
  default Optional<byte[]> acceptance(long jobId) throws PortException {
    return Optional.empty();
  }

  /** Returns whether the consumer has stopped a job that is paid by the second. */
  default boolean isStopped(long jobId) throws PortException {
    return false;
  }

  /**
   * Reports a container's run time, and returns the consumer's newest voucher, unverified: its
   * ABI-encoded fields, then its signature. The array is empty if there is no voucher.
   */
  default byte[] voucher(long jobId, long runS) throws PortException {
    return new byte[0];
  }

  /** Opens the link over which the coordinator relays a consumer's connections to a rental. */
  default RentalLink rental(long jobId, Bytes32 orderHash) throws PortException {
    throw new PortException("this coordinator has no rentals");
  }

  /** Sends unverified log lines to the consumer, at most {@link LogLine#AT_ONCE_MAX} a call. */
  default void log(long jobId, List<LogLine> lines) throws PortException {}

  /** Reports the job's resource usage so far, for the consumer's information only. */
  default void uses(long jobId, Counters counters) throws PortException {}

  /** Reports the job's progress, for the consumer's information only. */
  void progress(long jobId, String phase, String message) throws PortException;
}
