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
 * What differs between the container engines. A container, once started, lives without us: its log
 * goes to {@link RunFolder#log} through a pipe that keeps at most the limit and one byte.
 */
public interface Engine {

  String describe();

  Optional<String> unfit();

  Optional<String> refusal(ContainerSpec spec);

  /** The features that a provider must opt in to, as far as this engine has them. */
  default Set<ContainerFeature> optIns() {
    return Set.of();
  }

  /** Present if the provider rents out machines. */
  default Optional<RentedMachines> machines() {
    return Optional.empty();
  }

  /** Present if the provider rents out machines. */
  default Optional<RentalDisks> disks() {
    return Optional.empty();
  }

  /** The user, outside, that a container's root is. */
  int owner();

  /** Whether starting waits for a scheduler. That wait is not part of the job's run time. */
  default boolean schedules() {
    return false;
  }

  /** The engine's name for an image that it has loaded already. */
  Optional<String> cached(ImageDigest digest)
      throws SandboxException, IOException, InterruptedException;

  /**
   * Loads a verified image, and returns the engine's name for it. The image's folder is on disk and
   * takes temporary files too.
   */
  String load(ImageDigest digest, OciImage image)
      throws ImageRefusedException, SandboxException, IOException, InterruptedException;

  /**
   * Starts the container; inputs and disk are laid out.
   *
   * @param gate passed by every container that has a way out, or devices
   */
  Launch start(ContainerSpec spec, String image, RunFolder folder, Gate gate)
      throws SandboxException, IOException, InterruptedException;

  /** The first process of a running container, as the host numbers it; empty where none runs. */
  OptionalLong pid(RunFolder folder) throws SandboxException, IOException, InterruptedException;

  /** The first process of the job's own command, or 0. */
  default long commandPid(RunFolder folder)
      throws SandboxException, IOException, InterruptedException {
    return pid(folder).orElse(0);
  }

  /** Starts and restarts the services of a run that has been started or resumed. */
  default Supervision supervise(ContainerSpec spec, RunFolder folder)
      throws SandboxException, IOException, InterruptedException {
    return () -> {};
  }

  /** Finishing it leaves a running job for the next agent to resume. */
  interface Supervision {
    void finish() throws SandboxException, IOException, InterruptedException;
  }

  /**
   * How it is.
   *
   * @param thorough also asks the engine itself, where that takes long
   */
  State state(RunFolder folder, boolean thorough)
      throws SandboxException, IOException, InterruptedException;

  /** Kills everything inside; nothing where nothing is there. */
  void kill(RunFolder folder) throws SandboxException, IOException, InterruptedException;

  /** Removes the container and the engine's marks of it; nothing where nothing is there. */
  void remove(RunFolder folder) throws SandboxException, IOException, InterruptedException;

  /** All containers that bear our label and the id of our journal. */
  Set<RunId> mine() throws SandboxException, IOException, InterruptedException;

  /** Where a container waits when it is made, before anything of the stranger runs. */
  @FunctionalInterface
  interface Gate {
    void made(long pid) throws SandboxException, IOException, InterruptedException;
  }

  /** What came of starting. */
  sealed interface Launch {
    record Started() implements Launch {}

    /** The command is not there, or cannot be run. */
    record NotStarted(String why) implements Launch {}

    /** A device that was asked for is not inside; nothing runs. */
    record DeviceMissing(String why) implements Launch {}
  }

  /** How a container is. */
  sealed interface State {
    record Running() implements State {}

    record Ended(int exitCode, Counters counters) implements State {}

    record Absent() implements State {}
  }
}
