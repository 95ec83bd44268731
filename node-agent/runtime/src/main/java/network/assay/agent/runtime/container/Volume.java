package network.assay.agent.runtime.container;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.files.StateFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshots of a rental's volume. restic runs in a container of its own with the job's user
 * mapping, so a snapshot holds the owners that the job sees, and a hostile one reaches no file of
 * the host. That container has nothing of the job's image, because it has the host's network.
 */
final class Volume implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Volume.class);
  private static final Duration TIMEOUT = Duration.ofHours(6);
  private static final String CERTIFICATES = "/etc/ssl/certs/ca-certificates.crt";

  /** restic's exit code for a snapshot from which files vanished while it ran. */
  private static final int INCOMPLETE = 3;

  /** podman's exit codes for a container that it could not start. */
  private static final Set<Integer> NOT_STARTED = Set.of(125, 126, 127);

  private final PodmanSetup setup;
  private final URI store;
  private final ContainerSpec spec;
  private final RunFolder folder;
  private final CountDownLatch closed = new CountDownLatch(1);

  Volume(PodmanSetup setup, URI store, ContainerSpec spec, RunFolder folder) {
    this.setup = setup;
    this.store = store;
    this.spec = spec;
    this.folder = folder;
  }

  /**
   * Restores the newest snapshot, or creates the repository.
   *
   * @return why that failed; empty if it worked
   */
  Optional<String> restore() throws SandboxException, IOException, InterruptedException {
    String snapshot = spec.options().volume().snapshot();
    if (!snapshot.isEmpty()) {
      Commands.Answer restored = restic("restore", snapshot, "--target=/volume", "--no-lock");
      return restored.ok() ? Optional.empty() : Optional.of(failure("restored", restored));
    }
    // An earlier rental may have created it, and ended before its first snapshot.
    Commands.Answer created = restic("init");
    return created.ok() || restic("cat", "config", "--no-lock").ok()
        ? Optional.empty()
        : Optional.of(failure("created", created));
  }

  /** Takes a snapshot in each interval, until {@link #close}. */
  void follow() {
    Thread.ofVirtual().name("volume-" + folder.run()).start(this::repeat);
  }

  private void repeat() {
    long intervalNs = TimeUnit.SECONDS.toNanos(spec.options().setup().snapshotS());
    try {
      long nextNs = System.nanoTime() + intervalNs;
      while (!closed.await(nextNs - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        nextNs = System.nanoTime() + intervalNs;
        Optional<String> _ = snapshot();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Takes one snapshot.
   *
   * @return why that failed; empty if it worked
   */
  synchronized Optional<String> snapshot() throws InterruptedException {
    try {
      Commands.Answer answer = restic("backup", "--quiet", "--host=assay", ".");
      Optional<String> failure =
          answer.ok() || answer.exitCode() == INCOMPLETE
              ? Optional.empty()
              : Optional.of(failure("saved", answer));
      StateFiles.write(folder.snapshots(), failure.orElse("The volume is saved."));
      return failure;
    } catch (SandboxException | IOException e) {
      LOG.warn("The volume of run {} was not saved: {}", folder.run(), e.getMessage());
      return Optional.of("The volume cannot be saved: the provider's sandbox failed.");
    }
  }

  private String failure(String action, Commands.Answer answer) {
    String cause = answer.complaint().replace(spec.options().volume().token(), "***");
    return "The volume cannot be %s: %s".formatted(action, cause);
  }

  private Commands.Answer restic(String... arguments)
      throws SandboxException, IOException, InterruptedException {
    Path root = folder.path().resolve("restic");
    Disk.share(root, PodmanSetup.OWNER);
    Disk.share(root.resolve("etc"), PodmanSetup.OWNER);
    List<String> words =
        new ArrayList<>(
            List.of(
                "run",
                "--rm",
                "--replace",
                "--name=" + setup.cgroup() + "-" + folder.run() + "-restic",
                "--cgroup-parent=/" + setup.cgroup(),
                PodmanOptions.UID_MAP,
                PodmanOptions.GID_MAP,
                "--network=host",
                "--ipc=none",
                "--read-only",
                "--cap-drop=all",
                "--cap-add=CHOWN,DAC_OVERRIDE,FOWNER,FSETID,SETFCAP",
                "--security-opt=no-new-privileges",
                "--memory=2g",
                "--cpus=1",
                "--log-driver=none",
                "--env=RESTIC_PASSWORD",
                "--env=RESTIC_REPOSITORY",
                "--volume=" + setup.tools() + ":" + RentalTools.INSIDE + ":ro",
                "--volume=" + folder.volumes() + ":/volume",
                "--workdir=/volume"));
    if (Files.exists(Path.of(CERTIFICATES))) {
      words.add("--volume=" + CERTIFICATES + ":" + CERTIFICATES + ":ro");
    }
    words.addAll(List.of("--rootfs", root.toString()));
    words.addAll(program());
    words.add("--no-cache");
    words.addAll(List.of(arguments));
    Commands.Answer answer = Commands.run(environment(), TIMEOUT, setup.command(words));
    if (NOT_STARTED.contains(answer.exitCode())) {
      throw new SandboxException(failure("opened on the provider's host", answer));
    }
    return answer;
  }

  /** The loader cannot start the static program of restic's own releases. */
  private List<String> program() throws SandboxException, InterruptedException {
    List<String> ldd = List.of("ldd", setup.tools().resolve("libexec/restic").toString());
    List<String> command = RentalTools.command("restic");
    return Commands.run(Map.of(), TIMEOUT, ldd).ok() ? command : List.of(command.getLast());
  }

  private Map<String, String> environment() {
    Map<String, String> environment = new HashMap<>(setup.environment());
    environment.put("RESTIC_PASSWORD", spec.options().setup().volumeKey());
    environment.put(
        "RESTIC_REPOSITORY",
        "rest:%s://rental:%s@%s/v1/volume/"
            .formatted(
                store.getScheme(), spec.options().volume().token(), store.getRawAuthority()));
    return environment;
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
