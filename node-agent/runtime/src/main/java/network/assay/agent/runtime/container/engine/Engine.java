package network.assay.agent.runtime.container.engine;

import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.Counters;
import network.assay.agent.execute.container.ImageDigest;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.container.rental.RentedMachines;
import network.assay.agent.runtime.container.volume.RentalDisks;
import network.assay.agent.runtime.image.ImageRefusedException;
import network.assay.agent.runtime.image.OciImage;
import network.assay.contracts.protocol.ContainerFeature;

/**
 * The operations that differ between container engines. A started container keeps running without
 * the agent. Its log is written to {@link RunFolder#log}.
 */
public interface Engine {

  String describe();

  Optional<String> unfit();

  Optional<String> refusal(ContainerSpec spec);

  /**
   * Returns the opt-in features that this engine offers. Most depend on the provider's settings.
   */
  default Set<ContainerFeature> optIns() {
    return Set.of();
  }

  default Optional<RentedMachines> machines() {
    return Optional.empty();
  }

  /** Returns the manager of rentals' disks, or empty if the provider offers no rentals. */
  default Optional<RentalDisks> disks() {
    return Optional.empty();
  }

  /** Returns the host user id that must own a container's writable directories. */
  int owner();

  /** Returns whether a start waits for a scheduler. The wait does not count as run time. */
  default boolean schedules() {
    return false;
  }

  /** Returns the engine's name for the image, or empty if the image is not loaded yet. */
  Optional<String> cached(ImageDigest digest)
      throws SandboxException, IOException, InterruptedException;

  /**
   * Loads a verified image, and returns the engine's name for it. The engine may write temporary
   * files to the image's folder.
   */
  String load(ImageDigest digest, OciImage image)
      throws ImageRefusedException, SandboxException, IOException, InterruptedException;

  /**
   * Starts the container. Its inputs and disk must already be prepared.
   *
   * @param gate called for every container that has network access or devices
   */
  Launch start(ContainerSpec spec, String image, RunFolder folder, Gate gate)
      throws SandboxException, IOException, InterruptedException;

  /** Returns the host pid of the container's first process, or empty if it is not running. */
  OptionalLong pid(RunFolder folder) throws SandboxException, IOException, InterruptedException;

  /** Returns the host pid of the job's own command, or 0 if it is not running. */
  default long commandPid(RunFolder folder)
      throws SandboxException, IOException, InterruptedException {
    return pid(folder).orElse(0);
  }

  /** Starts supervising a new or resumed run: starts its services and restarts them as needed. */
  default Supervision supervise(ContainerSpec spec, RunFolder folder)
      throws SandboxException, IOException, InterruptedException {
    return () -> {};
  }

  /** A handle that ends the supervision of a run's services. The job itself keeps running. */
  interface Supervision {
    void finish() throws SandboxException, IOException, InterruptedException;
  }

  /**
   * Returns the container's current state.
   *
   * @param thorough whether to query the engine itself too, which can be slow
   */
  State state(RunFolder folder, boolean thorough)
      throws SandboxException, IOException, InterruptedException;

  /** Kills all processes in the container. Does nothing if the container does not exist. */
  void kill(RunFolder folder) throws SandboxException, IOException, InterruptedException;

  /** Removes the container and the engine's state for it. Does nothing if it does not exist. */
  void remove(RunFolder folder) throws SandboxException, IOException, InterruptedException;

  /** Returns the run ids of all containers that this agent created, identified by their label. */
  Set<RunId> mine() throws SandboxException, IOException, InterruptedException;

  /** A callback that receives the pid of a newly created container, to set up its network. */
  @FunctionalInterface
  interface Gate {
    void made(long pid) throws SandboxException, IOException, InterruptedException;
  }

  sealed interface Launch {
    record Started() implements Launch {}

    /** The job's command does not exist or cannot be executed. */
    record NotStarted(String why) implements Launch {}

    /** A requested device is missing inside the container, so the job is not run. */
    record DeviceMissing(String why) implements Launch {}
  }

  sealed interface State {
    record Running() implements State {}

    record Ended(int exitCode, Counters counters) implements State {}

    record Absent() implements State {}
  }
}
