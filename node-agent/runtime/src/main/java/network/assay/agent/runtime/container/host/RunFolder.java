package network.assay.agent.runtime.container.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import network.assay.agent.execute.container.RunId;

/** Where the files of one run lie. What decides is written by rename: it is there wholly or not. */
public record RunFolder(RunId run, Path path) {
  public static final String LAYERS = "layers";

  public static RunFolder of(Path runs, RunId run) {
    return new RunFolder(run, runs.resolve(run.text()));
  }

  /** The specification's mark and the moment of its start; made before anything runs. */
  public Path begun() {
    return path.resolve("begun");
  }

  /** Exists once the container has been started. */
  public Path launched() {
    return path.resolve("launched");
  }

  /** Read-only inside as {@code /assay/in}. */
  public Path inputs() {
    return path.resolve("in");
  }

  /** What names mean inside, where it has a way out. */
  public Path hosts() {
    return path.resolve("hosts");
  }

  /** Environment variables on their way to the engine; removed once the container has started. */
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

  /** Where the run's disk is mounted; {@code out} and {@code tmp} below it are seen inside. */
  public Path disk() {
    return path.resolve("disk");
  }

  public Path out() {
    return disk().resolve("out");
  }

  public Path tmp() {
    return disk().resolve("tmp");
  }

  /** The named volumes. A rental's snapshots hold this folder. */
  public Path volumes() {
    return disk().resolve("volumes");
  }

  /** Files such as {@code hosts}, which podman would otherwise keep outside the limited disk. */
  public Path etc() {
    return disk().resolve("etc");
  }

  /** Exists once the disk has been seen full. */
  public Path diskWasFull() {
    return path.resolve("disk-full");
  }

  /** Podman's folders that are moved to the run's disk, one on each line. */
  public Path layers() {
    return path.resolve(LAYERS);
  }

  /** Holds the container's network namespace, where it has an open network. */
  public Path netns() {
    return path.resolve("netns");
  }

  /** The process id of its slirp4netns. */
  public Path slirp() {
    return path.resolve("slirp");
  }

  /** The process id of its Nebula, where it is a node of a cluster. */
  public Path nebula() {
    return path.resolve("nebula");
  }

  /** A rental's SSH configuration, which is read-only inside. */
  public Path access() {
    return path.resolve("access");
  }

  /** What became of the volume's last snapshot. */
  public Path snapshots() {
    return path.resolve("snapshots");
  }

  /** The size of the volume's files. */
  public Path volumeBytes() {
    return path.resolve("volume-bytes");
  }

  /** Exists from a rental's start until its volume's last snapshot. */
  public Path unsaved() {
    return path.resolve("unsaved");
  }

  /** Exists while restic may hold a lock in the volume's repository. */
  public Path resticLock() {
    return path.resolve("restic-lock");
  }

  /** A warning, if an older snapshot than the newest was restored. */
  public Path restored() {
    return path.resolve("restored");
  }

  public Path log() {
    return path.resolve("log");
  }

  /** Locked by the process that copies the pipe to the log. */
  Path logLock() {
    return path.resolve("log.lock");
  }

  public Path logPipe() {
    return path.resolve("log.pipe");
  }

  /** What the engine calls the container. */
  public Path engineId() {
    return path.resolve("engine-id");
  }

  /** The id of the main service, if the first container is only a holder. */
  public Path mainId() {
    return path.resolve("service-main");
  }

  /** Exists once a {@code ServiceSupervisor} can take over. */
  public Path supervised() {
    return path.resolve("supervised");
  }

  /** Holds a {@code ServicesEnd}. */
  public Path servicesEnd() {
    return path.resolve("services-end");
  }

  /** The state with which runc starts health checks and logins. */
  public Path execRoot() {
    return path.resolve("runc");
  }

  /** The identifiers of its GPUs, one on each line, if the engine chose them. */
  public Path assignedGpus() {
    return path.resolve("gpus");
  }

  /** Why we stopped it, written before we do. */
  public Path stopped() {
    return path.resolve("stopped");
  }

  /** What came of it. */
  public Path outcome() {
    return path.resolve("outcome.json");
  }

  /** The outputs that were taken, by number. */
  public Path kept() {
    return path.resolve("kept");
  }

  /**
   * Other local users cannot enter it. No folder above can keep them out, because podman before 5.2
   * opens every parent of its store.
   *
   * @param owner the container's root as the host sees it, which must reach what is mounted for it
   */
  public void make(int owner) throws IOException {
    Files.createDirectories(path);
    Files.setAttribute(path, "unix:gid", owner);
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx--x---"));
  }
}
