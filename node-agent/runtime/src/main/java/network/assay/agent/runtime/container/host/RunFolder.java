package network.assay.agent.runtime.container.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import network.assay.agent.execute.container.RunId;

/** The paths of one run's files. State files are written atomically, by renaming. */
public record RunFolder(RunId run, Path path) {
  public static final String LAYERS = "layers";

  public static RunFolder of(Path runs, RunId run) {
    return new RunFolder(run, runs.resolve(run.text()));
  }

  /** A file with the specification's hash and the start time, written before anything runs. */
  public Path begun() {
    return path.resolve("begun");
  }

  /** A marker file that exists once the container has been started. */
  public Path launched() {
    return path.resolve("launched");
  }

  /** The input files, mounted read-only in the container at {@code /assay/in}. */
  public Path inputs() {
    return path.resolve("in");
  }

  /** The {@code /etc/hosts} file of a container that may make outbound connections. */
  public Path hosts() {
    return path.resolve("hosts");
  }

  /** The environment variables to pass to the engine. Removed once the container has started. */
  public Path environment() {
    return path.resolve("environment");
  }

  /** The user database of a container whose user is not in its image. */
  public Path passwd() {
    return path.resolve("passwd");
  }

  public Path diskImage() {
    return path.resolve("disk.img");
  }

  /** The mount point of the run's disk. The container sees its {@code out} and {@code tmp}. */
  public Path disk() {
    return path.resolve("disk");
  }

  public Path out() {
    return disk().resolve("out");
  }

  public Path tmp() {
    return disk().resolve("tmp");
  }

  /** The directory of the run's named volumes, which a rental's snapshots back up. */
  public Path volumes() {
    return disk().resolve("volumes");
  }

  /** The folder for the container's /etc files, such as {@code hosts}, on the size-limited disk. */
  public Path etc() {
    return disk().resolve("etc");
  }

  /** A marker file that exists once the run's disk has been found full. */
  public Path diskWasFull() {
    return path.resolve("disk-full");
  }

  /** A file that lists the podman layer directories moved to the run's disk, one per line. */
  public Path layers() {
    return path.resolve(LAYERS);
  }

  /** The bind mount of the container's network namespace, if the run has an open network. */
  public Path netns() {
    return path.resolve("netns");
  }

  /** The pid file of slirp4netns, the process that connects the run to the internet. */
  public Path slirp() {
    return path.resolve("slirp");
  }

  /** The pid file of the Nebula daemon, which connects the nodes of a cluster. */
  public Path nebula() {
    return path.resolve("nebula");
  }

  /** The folder with a rental's SSH configuration, mounted read-only in the container. */
  public Path access() {
    return path.resolve("access");
  }

  /** A file with a status message about the last snapshot of a rental's volume. */
  public Path snapshots() {
    return path.resolve("snapshots");
  }

  /** A file with the total size in bytes of a rental's volume. */
  public Path volumeBytes() {
    return path.resolve("volume-bytes");
  }

  /** A marker file that exists from a rental's start until its final snapshot. */
  public Path unsaved() {
    return path.resolve("unsaved");
  }

  /** A marker file that exists while restic may have locked the volume's backup repository. */
  public Path resticLock() {
    return path.resolve("restic-lock");
  }

  /** A file with warnings for the consumer, for example that an older snapshot was restored. */
  public Path restored() {
    return path.resolve("restored");
  }

  public Path log() {
    return path.resolve("log");
  }

  /** The lock file that is held while the container's output is being copied to the log. */
  Path logLock() {
    return path.resolve("log.lock");
  }

  public Path logPipe() {
    return path.resolve("log.pipe");
  }

  /** A file with the id that the engine gave the container. */
  public Path engineId() {
    return path.resolve("engine-id");
  }

  /**
   * A file with the container id of the job's main service. It exists only if another container
   * holds the Linux namespaces that the job's services share.
   */
  public Path mainId() {
    return path.resolve("service-main");
  }

  /** A marker file: the services are set up, and a {@code ServiceSupervisor} may run them. */
  public Path supervised() {
    return path.resolve("supervised");
  }

  /** A file that records how a job with supervised services ended ({@code ServicesEnd}). */
  public Path servicesEnd() {
    return path.resolve("services-end");
  }

  /** The state directory that runc uses to start health checks and logins. */
  public Path execRoot() {
    return path.resolve("runc");
  }

  /** A file with the ids of the run's GPUs, one per line, if the engine chose them. */
  public Path assignedGpus() {
    return path.resolve("gpus");
  }

  /** A file with the reason why the agent stopped the run, written before the run is stopped. */
  public Path stopped() {
    return path.resolve("stopped");
  }

  public Path outcome() {
    return path.resolve("outcome.json");
  }

  /** The collected output files, each named by its index. */
  public Path kept() {
    return path.resolve("kept");
  }

  /**
   * Creates the folder, closed to other local users. A parent folder cannot keep them out, because
   * podman before 5.2 makes every parent of its store accessible.
   *
   * @param owner the host's id of the container's root user, which must reach the mounted files
   */
  public void make(int owner) throws IOException {
    Files.createDirectories(path);
    Files.setAttribute(path, "unix:gid", owner);
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx--x---"));
  }
}
