package network.assay.agent.runtime.container.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.bubblewrap.BubblewrapEngine;
import network.assay.agent.runtime.container.docker.DockerSetup;
import network.assay.agent.runtime.container.engine.RunEnvironment;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.ContainerUser;
import network.assay.agent.runtime.container.host.RunFolder;
import tools.jackson.databind.JsonNode;

/**
 * The first process of a job's pod, a BusyBox shell from the host, and the files that it shares
 * with the agent. It holds the job back until the agent has confined the container, and outlives
 * the job by some seconds so that the agent can read the kernel's counters.
 *
 * <p>It reports its state as its process name, which needs no writable file. It runs as the job's
 * user, so after {@link #release} the job could forge that name, which gains it no more than
 * choosing its exit code.
 */
public final class PodSupervisor {
  static final String NO_PROGRAM = "no-program";
  static final String NO_FOLDER = "no-folder";
  static final String EXITED = "exit-";

  /** The reports with which it waits for the agent. Nothing of the image has run yet. */
  static final Set<String> WAITING = Set.of("ready", NO_PROGRAM, NO_FOLDER);

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /**
   * It runs only as the first process of a PID namespace, because it kills all the others. It
   * searches the PATH itself, because this shell would prefer BusyBox's own programs.
   */
  private static final String SCRIPT =
      """
      [ $$ = 1 ] || exit 125
      exec 3<>"$1/gate" 1<>"$1/log" 2>/dev/null
      report() { echo -n "$1" >/proc/self/comm; }
      hold() { report "$1"; read -r _ <&3 && [ "$1" = ready ] || exit 125; }
      ulimit -c 0; ulimit -n 1024
      unset KUBERNETES_SERVICE_HOST KUBERNETES_SERVICE_PORT KUBERNETES_SERVICE_PORT_HTTPS KUBERNETES_PORT
      unset KUBERNETES_PORT_443_TCP KUBERNETES_PORT_443_TCP_ADDR KUBERNETES_PORT_443_TCP_PORT
      unset KUBERNETES_PORT_443_TCP_PROTO
      . "$1/job"
      cd -- "$1" || hold no-folder
      assay_program=$2; shift 2
      case $assay_program in */*) ;; *)
        assay_name=$assay_program assay_program= assay_path=$PATH:
        while [ -n "$assay_path" ]; do
          assay_program=${assay_path%%:*}/$assay_name assay_path=${assay_path#*:}
          [ -f "$assay_program" ] && [ -x "$assay_program" ] && break
        done
      esac
      [ -f "$assay_program" ] && [ -x "$assay_program" ] || hold no-program
      hold ready
      (exec "$assay_program" "$@" </dev/null 2>&1 3<&-)
      assay_code=$?
      kill -9 -1
      report "exit-$assay_code"
      read -r -t 10 _ <&3
      exit "$assay_code"
      """;

  private PodSupervisor() {}

  /** The container's command, with the control folder mounted at {@code inside}. */
  static List<String> command(String inside) {
    // The kubelet expands variables in a command, and reads $$ as $.
    String script = SCRIPT.replace("$", "$$");
    return List.of(inside + "/busybox", "sh", "-c", script, "supervisor", inside);
  }

  static Path control(RunFolder folder) {
    return folder.path().resolve("control");
  }

  /** The job's command and environment. It exists only until the job has started. */
  public static Path job(RunFolder folder) {
    return control(folder).resolve("job");
  }

  static void prepare(RunFolder folder, Path busybox, String job)
      throws SandboxException, IOException, InterruptedException {
    Path control = Files.createDirectories(control(folder));
    for (Path shared : List.of(control, Files.copy(busybox, control.resolve("busybox")))) {
      Files.setPosixFilePermissions(shared, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    Path gate = control.resolve("gate");
    Path log = control.resolve("log");
    String _ = Commands.must(TIMEOUT, "mkfifo", "-m", "600", gate.toString(), log.toString());
    Files.move(RunEnvironment.write(folder, job), job(folder));
    for (Path owned : List.of(gate, log, job(folder))) {
      Files.setAttribute(owned, "unix:uid", ContainerUser.OWNER);
    }
  }

  /** Shell code that exports the environment, and sets the working directory and the command. */
  static String job(ContainerSpec spec, JsonNode imageDefaults) {
    StringBuilder code = new StringBuilder();
    RunEnvironment.of(spec, DockerSetup.USER, RunEnvironment.listed(imageDefaults.path("Env")))
        .forEach((name, value) -> code.append("export " + quoted(name + "=" + value) + "\n"));
    List<String> command = BubblewrapEngine.command(imageDefaults, spec);
    String words = command.stream().map(PodSupervisor::quoted).collect(Collectors.joining(" "));
    String start = spec.workingDirectory().isEmpty() ? "." : spec.workingDirectory();
    return code + "set -- " + quoted(start) + " " + (command.isEmpty() ? "''" : words) + "\n";
  }

  private static String quoted(String word) {
    return "'" + word.replace("\0", "").replace("'", "'\\''") + "'";
  }

  /** Lets the job start. */
  static void release(RunFolder folder) throws IOException {
    try (RandomAccessFile gate = open(folder, "gate")) {
      gate.write("\n".getBytes(UTF_8));
    }
    Files.deleteIfExists(job(folder));
  }

  /**
   * Starts a process that copies the log up to one byte beyond its limit, and outlives the agent.
   *
   * @return its process id
   */
  static long copyLog(RunFolder folder, int logBytesMax) throws IOException {
    long copied = Files.exists(folder.log()) ? Files.size(folder.log()) : 0;
    String left = Long.toString(Math.max(0, logBytesMax + 1L - copied));
    try (RandomAccessFile _ = open(folder, "log")) {
      return new ProcessBuilder("setsid", "stdbuf", "-o0", "head", "-c", left)
          .redirectInput(control(folder).resolve("log").toFile())
          .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.log().toFile()))
          .redirectError(ProcessBuilder.Redirect.DISCARD)
          .start()
          .pid();
    }
  }

  public static boolean isCopyingLog(RunFolder folder, long pid) {
    try {
      return Files.isSameFile(Path.of("/proc/" + pid + "/fd/0"), control(folder).resolve("log"));
    } catch (IOException _) {
      return false;
    }
  }

  /** Opening a pipe for both reading and writing never blocks, even if the pod is gone. */
  private static RandomAccessFile open(RunFolder folder, String pipe) throws IOException {
    return new RandomAccessFile(control(folder).resolve(pipe).toFile(), "rw");
  }
}
