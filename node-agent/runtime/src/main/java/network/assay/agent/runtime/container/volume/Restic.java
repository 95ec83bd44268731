package network.assay.agent.runtime.container.volume;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.execute.container.VolumeAccess;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.ContainerUser;
import network.assay.agent.runtime.container.host.Disk;
import network.assay.agent.runtime.container.host.RentalTools;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.container.podman.store.PodmanSetup;

/**
 * Runs restic on a rental's volume. It has a container of its own with the job's user mapping, so a
 * snapshot holds the owners that the job sees, and a hostile one reaches no file of the host. That
 * container has nothing of the job's image, because it has the host's network.
 *
 * @param timeout of each command
 */
public record Restic(
    PodmanSetup setup,
    URI store,
    RunFolder folder,
    String password,
    VolumeAccess access,
    Duration timeout) {
  /** Where the container has the volume. */
  static final String TARGET = "/volume";

  private static final String CERTIFICATES = "/etc/ssl/certs/ca-certificates.crt";
  private static final Duration SHORT = Duration.ofMinutes(2);

  /** podman's exit codes for a container that it could not start. */
  private static final Set<Integer> NOT_STARTED = Set.of(125, 126, 127);

  Commands.Answer run(String... arguments)
      throws SandboxException, IOException, InterruptedException {
    return inContainer(Stream.concat(program().stream(), Stream.of(arguments)).toList());
  }

  /** Runs a shell script, in which {@code restic} and {@code tool NAME} start the lent programs. */
  Commands.Answer script(String script, List<String> arguments)
      throws SandboxException, IOException, InterruptedException {
    String functions =
        "restic() { %s \"$@\"; }; tool() { %s\"$@\"; }; "
            .formatted(String.join(" ", program()), String.join(" ", RentalTools.command("")));
    List<String> words = new ArrayList<>(RentalTools.command("sh"));
    words.addAll(List.of("-c", functions + script, "sh"));
    words.addAll(arguments);
    return inContainer(words);
  }

  /** Version 0.15 added {@code restore --sparse}. */
  boolean restoresHoles() throws SandboxException, InterruptedException {
    return Commands.must(SHORT, copy(), "restore", "--help").contains("--sparse");
  }

  /** The main line of its error, without the store's password. */
  String cause(Commands.Answer answer) {
    List<String> lines = answer.err().replace(access.token(), "***").lines().toList();
    return lines.stream()
        .filter(line -> line.startsWith("Fatal: "))
        .findFirst()
        .orElse(lines.isEmpty() ? "exit code " + answer.exitCode() : lines.getFirst());
  }

  /** Ends the run's restic, which outlives the command that started it. */
  public static void cancel(PodmanSetup setup, RunFolder folder)
      throws SandboxException, InterruptedException {
    if (Files.exists(root(folder))) {
      List<String> remove = List.of("rm", "--force", "--ignore", "--time=0", name(setup, folder));
      Commands.Answer _ = Commands.run(setup.environment(), SHORT, setup.command(remove));
    }
  }

  private static String name(PodmanSetup setup, RunFolder folder) {
    return setup.cgroup() + "-" + folder.run() + "-restic";
  }

  private static Path root(RunFolder folder) {
    return folder.path().resolve("restic");
  }

  private Commands.Answer inContainer(List<String> command)
      throws SandboxException, IOException, InterruptedException {
    Disk.share(root(folder), ContainerUser.OWNER);
    Disk.share(root(folder).resolve("etc"), ContainerUser.OWNER);
    List<String> words = new ArrayList<>(options());
    if (Files.exists(Path.of(CERTIFICATES))) {
      words.add("--volume=" + CERTIFICATES + ":" + CERTIFICATES + ":ro");
    }
    words.addAll(List.of("--rootfs", root(folder).toString()));
    words.addAll(command);
    long startNs = System.nanoTime();
    Commands.Answer answer = Commands.run(environment(), timeout.plus(SHORT), setup.command(words));
    if (!answer.ok() && System.nanoTime() - startNs >= timeout.toNanos()) {
      // Its own errors may say why, such as a full store that it has kept retrying.
      String late = "it took longer than " + timeout.toSeconds() + " s\n";
      return new Commands.Answer(1, "", late + answer.err());
    }
    if (NOT_STARTED.contains(answer.exitCode())) {
      throw new SandboxException(
          "The volume cannot be opened on the provider's host: " + cause(answer));
    }
    return answer;
  }

  private List<String> options() {
    return List.of(
        "run",
        "--rm",
        "--replace",
        "--stop-timeout=0",
        "--timeout=" + timeout.toSeconds(),
        "--name=" + name(setup, folder),
        "--cgroup-parent=/" + setup.cgroup(),
        PodmanSetup.UID_MAP,
        PodmanSetup.GID_MAP,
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
        // The cache is in memory. Without one, restic sends a request for each folder.
        "--env=RESTIC_CACHE_DIR=/tmp/cache",
        "--volume=" + setup.tools() + ":" + RentalTools.INSIDE + ":ro",
        "--volume=" + folder.volumes() + ":" + TARGET,
        "--workdir=" + TARGET);
  }

  private String copy() {
    return setup.tools().resolve("libexec/restic").toString();
  }

  /** The loader cannot start the static program of restic's own releases. */
  private List<String> program() throws SandboxException, InterruptedException {
    List<String> command = RentalTools.command("restic");
    return Commands.run(Map.of(), SHORT, List.of("ldd", copy())).ok()
        ? command
        : List.of(command.getLast());
  }

  private Map<String, String> environment() {
    Map<String, String> environment = new HashMap<>(setup.environment());
    environment.put("RESTIC_PASSWORD", password);
    environment.put(
        "RESTIC_REPOSITORY",
        "rest:%s://rental:%s@%s/v1/volume/"
            .formatted(store.getScheme(), access.token(), store.getRawAuthority()));
    return environment;
  }

  @Override
  public String toString() {
    return name(setup, folder);
  }
}
