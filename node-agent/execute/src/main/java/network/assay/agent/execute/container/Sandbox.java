package network.assay.agent.execute.container;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.cluster.internal.RelayRoute;

/**
 * Where containers of strangers run. Assumed: the kernel and the engine keep their promises. What
 * runs inside is hostile, and so is its image.
 *
 * <p>Touches nothing that it did not start itself: what it starts bears its label and the id of its
 * journal.
 */
public interface Sandbox {

  /** One line for people: which engine, which version. */
  String describe();

  /** Why nothing may be sold here, in a sentence; empty where it is fit. */
  Optional<String> unfit();

  /** The features that a provider must opt in to, as far as they work here. */
  default Set<ContainerFeature> optIns() {
    return Set.of();
  }

  /** Why this container cannot be kept within what it asks for; empty where it can. */
  Optional<String> refusal(ContainerSpec spec);

  /**
   * Runs a container and waits for its end. Where a run of this id is there already, from before a
   * crash, it is taken up. Interrupting stops waiting and leaves the container as it is.
   *
   * @throws SandboxException where the machine or the engine failed: nobody knows what came of it
   */
  ContainerOutcome run(ContainerSpec spec, InputSource inputs)
      throws SandboxException, InterruptedException;

  /** Stops a run, if it is there; its outcome will be KILLED. */
  void stop(RunId run) throws SandboxException;

  /**
   * Ends a run whose paid time is over, if it is there; its outcome will be ENDED, with those of
   * its declared outputs that are there.
   */
  void end(RunId run) throws SandboxException;

  /** What the kernel counted so far for a run that is under way; unknown for any other. */
  Counters counters(RunId run);

  /** How long a container has been running; 0 before its start and after its end. */
  default long runMs(RunId run) {
    return 0;
  }

  /** What a run that still waits for its image is doing, in a sentence; empty for any other. */
  default Optional<String> staging(RunId run) {
    return Optional.empty();
  }

  /** Opens a file that a successful run left; it stays until {@link #forget}. */
  InputStream output(RunId run, OutputFile file) throws IOException;

  /** Opens what a run wrote to stdout and stderr so far. */
  InputStream log(RunId run) throws IOException;

  /** The next bytes of a rotating log: from this offset, or from the oldest one that is kept. */
  default LogPart log(RunId run, long offset) throws IOException {
    throw new IOException("This sandbox has no rotating logs.");
  }

  /**
   * A part of a rotating log.
   *
   * @param afterGap whether the bytes before it were dropped before they were read
   */
  @SuppressWarnings("ArrayRecordComponent")
  record LogPart(long offset, byte[] bytes, boolean afterGap) {}

  /** Present if the provider rents out machines. */
  default Optional<RentalStorage> rentals() {
    return Optional.empty();
  }

  /** The shell of a rental, while its container runs. */
  default Optional<Shell> shell(RunId run) {
    return Optional.empty();
  }

  /** Connects to the served port of a rental with the feature {@code http-service}. */
  default Connection connectToService(RunId run) throws IOException, InterruptedException {
    throw new IOException("This sandbox runs no services.");
  }

  /**
   * Connects a running rental with the feature {@code cluster} to the other nodes. Call it with
   * each report, because it also repairs the connection.
   */
  default void joinCluster(RunId run, RelayRoute route) throws IOException, InterruptedException {
    throw new IOException("This sandbox runs no clusters.");
  }

  /** The two ends of a server's connection, and what ends the server. */
  record Connection(InputStream fromServer, OutputStream toServer, Runnable stop) {}

  /** The SSH server of a rental. */
  interface Shell {
    /** Its public key, as {@code TYPE BASE64}. */
    String hostKey() throws IOException;

    /** Starts a server for one connection. */
    Connection connect() throws IOException;

    /** What became of the volume's last snapshot, in a sentence; empty before the first. */
    String snapshots() throws IOException;

    /** The size of the volume's files, as it was a few seconds ago. */
    default long volumeBytes() throws IOException {
      return 0;
    }

    /** Sets the text that each login with a terminal prints. */
    void setNotice(String text) throws IOException;
  }

  /** Drops all that is kept of a finished run. */
  void forget(RunId run) throws SandboxException;

  /**
   * Removes every run of ours that nobody wants, with its container; to be called once at start.
   *
   * @return what was removed
   */
  Set<RunId> sweep(Set<RunId> wanted) throws SandboxException;

  /** Where the bytes of inputs come from. */
  @FunctionalInterface
  interface InputSource {
    InputStream open(InputFile input) throws IOException;

    /**
     * The path of a file on this machine that the source has verified itself, and that never
     * changes. It is mounted without a copy, and without a check of its root.
     */
    default Optional<String> verified(InputFile input) throws IOException {
      return Optional.empty();
    }

    /** For containers without inputs. */
    static InputSource none() {
      return input -> {
        throw new IOException("expected no inputs, got one at " + input.path());
      };
    }
  }
}
