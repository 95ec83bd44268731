package network.assay.agent.execute.container;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.cluster.internal.RelayRoute;

/**
 * Runs untrusted containers. The kernel and the container engine are trusted to isolate them, while
 * the image and its processes are treated as hostile.
 *
 * <p>A sandbox manages only the containers that it started, which it recognises by their labels.
 */
public interface Sandbox {

  /** Returns the engine's name and version in one line. */
  String describe();

  /** Returns why this machine cannot run containers safely, or empty if it can. */
  Optional<String> unfit();

  /** Returns the opt-in features that the provider has enabled and that work in this sandbox. */
  default Set<ContainerFeature> optIns() {
    return Set.of();
  }

  /** Returns why this sandbox cannot enforce the specification, or empty if it can. */
  Optional<String> refusal(ContainerSpec spec);

  /**
   * Runs a container and waits for it to end. If a run with this id survived a crash, reattaches to
   * it. An interrupt ends the wait and leaves the container running.
   *
   * @throws SandboxException if the machine or the engine failed, so that the outcome is unknown
   */
  ContainerOutcome run(ContainerSpec spec, InputSource inputs)
      throws SandboxException, InterruptedException;

  /** Kills a run if it exists. Its outcome will be KILLED. */
  void stop(RunId run) throws SandboxException;

  /**
   * Stops a run whose paid time is over, if it exists. Its outcome will be ENDED, with the declared
   * outputs that it has written so far.
   */
  void end(RunId run) throws SandboxException;

  /** Returns the kernel's counters for an active run, and unknown values for any other run. */
  Counters counters(RunId run);

  /** How long a container has been running; 0 before its start and after its end. */
  default long runMs(RunId run) {
    return 0;
  }

  /** Describes the progress of a run that is waiting for its image. Empty for any other run. */
  default Optional<String> staging(RunId run) {
    return Optional.empty();
  }

  /** Opens an output file of a successful run. The file is kept until {@link #forget}. */
  InputStream output(RunId run, OutputFile file) throws IOException;

  /** Opens the log of a run: its stdout and stderr so far. */
  InputStream log(RunId run) throws IOException;

  /** Reads a rotating log from the offset, or from the oldest stored byte if that is later. */
  default LogPart log(RunId run, long offset) throws IOException {
    throw new IOException("This sandbox has no rotating logs.");
  }

  /**
   * A part of a rotating log.
   *
   * @param afterGap whether rotation deleted some of the requested bytes before this part
   */
  @SuppressWarnings("ArrayRecordComponent")
  record LogPart(long offset, byte[] bytes, boolean afterGap) {}

  /** Returns the storage for rentals' volumes, or empty if the provider offers no rentals. */
  default Optional<RentalStorage> rentals() {
    return Optional.empty();
  }

  /** Returns a rental's SSH server, or empty unless the rental's container is running. */
  default Optional<Shell> shell(RunId run) {
    return Optional.empty();
  }

  /** Connects to the served port of a rental with the feature {@code http-service}. */
  default Connection connectToService(RunId run) throws IOException, InterruptedException {
    throw new IOException("This sandbox runs no services.");
  }

  /**
   * Connects a running rental with the feature {@code cluster} to the other nodes. Call it
   * periodically, because it also repairs a broken connection.
   */
  default void joinCluster(RunId run, RelayRoute route) throws IOException, InterruptedException {
    throw new IOException("This sandbox runs no clusters.");
  }

  /** The two streams of a connection to a server, and an action that stops the server. */
  record Connection(InputStream fromServer, OutputStream toServer, Runnable stop) {}

  interface Shell {
    /** Returns the server's public host key, as {@code TYPE BASE64}. */
    String hostKey() throws IOException;

    /** Starts a server for one connection. */
    Connection connect() throws IOException;

    /** Describes the status of the volume's last snapshot. Empty before the first snapshot. */
    String snapshots() throws IOException;

    /** The size of the volume's files, as it was a few seconds ago. */
    default long volumeBytes() throws IOException {
      return 0;
    }

    /** Sets the text that each login with a terminal prints. */
    void setNotice(String text) throws IOException;
  }

  /** Deletes all stored data of a finished run. */
  void forget(RunId run) throws SandboxException;

  /**
   * Removes this sandbox's runs and containers that are not in {@code wanted}. Call once at start.
   *
   * @return the removed runs
   */
  Set<RunId> sweep(Set<RunId> wanted) throws SandboxException;

  @FunctionalInterface
  interface InputSource {
    InputStream open(InputFile input) throws IOException;

    /**
     * Returns the input's local path if it is an immutable file that this source has verified. The
     * sandbox mounts such a file without copying it or checking its content root.
     */
    default Optional<String> verified(InputFile input) throws IOException {
      return Optional.empty();
    }

    static InputSource none() {
      return input -> {
        throw new IOException("expected no inputs, got one at " + input.path());
      };
    }
  }
}
