package network.assay.agent.runtime.container.podman.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.cgroup.CgroupCounters;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.container.host.ContainerUser;
import network.assay.agent.runtime.container.host.ProcessLimits;
import network.assay.agent.runtime.container.host.RentalTools;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.container.network.Overlay;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.contracts.support.AtomicWriter;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Checks the installed podman and sets up the agent's own store and configuration for it. A wrapper
 * around runc saves a container's cgroup counters before runc removes the cgroup. They are the only
 * record of an out-of-memory kill, and the saved copy survives a crash of the agent.
 */
public final class PodmanSetup {
  public static final String UID_MAP = "--uidmap=0:" + ContainerUser.OWNER + ":65536";
  public static final String GID_MAP = "--gidmap=0:" + ContainerUser.OWNER + ":65536";

  public static final Path SECCOMP = Path.of("/usr/share/containers/seccomp.json");
  private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(1);
  public static final long FILES_MAX = 1 << 20;
  public static final long PROCESSES_MAX = 32_768;
  private static final Set<String> CONTROLLERS = Set.of("cpu", "memory", "pids");

  private static final Map<String, String> PACKAGES =
      Map.of("stdbuf", "coreutils", "mkfs.ext4", "e2fsprogs");
  private static final Pattern BEFORE_4_3 = Pattern.compile("^podman ([0-3]\\.|4\\.[0-2]\\.)\\S+");

  private final ContainerHome home;
  private final Path volatileFolder;
  private final Optional<String> unfit;
  private final String description;

  private PodmanSetup(
      ContainerHome home, Path volatileFolder, Optional<String> unfit, String description) {
    this.home = home;
    this.volatileFolder = volatileFolder;
    this.unfit = unfit;
    this.description = description;
  }

  public static PodmanSetup open(ContainerHome home) throws IOException, InterruptedException {
    // The folder is under /run, so that podman can detect a reboot.
    Path volatileFolder = Path.of("/run/assay-" + home.journalId());
    Optional<String> missing =
        missing()
            .or(home.optIns()::missing)
            .or(() -> home.optIns().clusters() ? Overlay.unfit() : Optional.empty());
    if (missing.isPresent()) {
      return new PodmanSetup(home, volatileFolder, missing, "no podman");
    }
    PodmanSetup bare = new PodmanSetup(home, volatileFolder, Optional.empty(), "podman");
    bare.write();
    try {
      if (home.optIns().store().isPresent()) {
        RentalTools.install(bare.tools());
      }
      return bare.judged();
    } catch (SandboxException | JacksonException e) {
      return new PodmanSetup(
          home, volatileFolder, Optional.of("podman does not work: " + e.getMessage()), "podman");
    }
  }

  public static Optional<String> missing() {
    for (String program : List.of("podman", "runc", "conmon", "stdbuf", "mkfs.ext4")) {
      if (Commands.find(program).isEmpty()) {
        // Name only the missing package: on a Docker host, installing runc would remove Docker.
        String wanted = PACKAGES.getOrDefault(program, program);
        return Optional.of(program + " is missing: install the package " + wanted);
      }
    }
    if (!Files.isReadable(SECCOMP)) {
      return Optional.of(
          ("the default seccomp profile %s is missing: install the package"
                  + " golang-github-containers-common")
              .formatted(SECCOMP));
    }
    if (!"root".equals(System.getProperty("user.name"))) {
      return Optional.of(
          "podman without root cannot enforce disk limits, and often no limits at all: run"
              + " the agent as root");
    }
    return Optional.empty();
  }

  private PodmanSetup judged() throws SandboxException, IOException, InterruptedException {
    List<String> ask = command(List.of("info", "--format=json"));
    Commands.Answer answer = Commands.run(environment(), COMMAND_TIMEOUT, ask);
    if (answer.err().contains("database configuration mismatch")) {
      forgetOldPath();
      answer = Commands.run(environment(), COMMAND_TIMEOUT, ask);
    }
    if (!answer.ok()) {
      throw new SandboxException(answer.complaint());
    }
    JsonNode info = JsonMapper.shared().readTree(answer.out());
    JsonNode host = info.path("host");
    String version = info.path("version").path("Version").asString("?");
    String described =
        "podman " + version + " with runc, cgroups " + host.path("cgroupVersion").asString("?");
    return new PodmanSetup(home, volatileFolder, wrong(host), described);
  }

  /** Deletes podman's container database after the state folder has moved. Images are kept. */
  private void forgetOldPath() throws SandboxException, IOException {
    try (Stream<Path> runs = Files.list(home.runs())) {
      if (runs.anyMatch(
          run ->
              Files.exists(
                  RunFolder.of(home.runs(), new RunId(run.getFileName().toString()))
                      .diskImage()))) {
        throw new SandboxException(
            "its folder was moved while containers ran. Move it back, and drain the agent first");
      }
    }
    StateFiles.removeAll(home.state().resolve("podman/libpod"));
    Files.deleteIfExists(home.state().resolve("podman/db.sql"));
  }

  private static Optional<String> wrong(JsonNode host) {
    JsonNode security = host.path("security");
    if (security.path("rootless").asBoolean(true)) {
      return Optional.of("podman runs without root, and its limits do not hold: run it as root");
    }
    if (!security.path("seccompEnabled").asBoolean(false)) {
      return Optional.of("podman must have seccomp enabled");
    }
    Set<String> got = new HashSet<>();
    host.path("cgroupControllers").forEach(name -> got.add(name.asString("")));
    if (!got.containsAll(CONTROLLERS)) {
      return Optional.of(
          "the cgroup controllers %s are required, but only %s are available"
              .formatted(new TreeSet<>(CONTROLLERS), new TreeSet<>(got)));
    }
    return Optional.empty();
  }

  private void write() throws IOException {
    for (Path folder : List.of(ended(), volatileFolder, bundles())) {
      Files.createDirectories(folder);
      Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    }
    AtomicWriter.STATE.write(configuration(), containersConf());
    AtomicWriter.STATE.write(wrapper(), wrapperScript());
    Files.setPosixFilePermissions(wrapper(), PosixFilePermissions.fromString("rwx------"));
  }

  private Path configuration() {
    return home.state().resolve("containers.conf");
  }

  private Path wrapper() {
    return home.state().resolve("assay-runc");
  }

  /** Returns the folder of helper programs that are mounted into rented containers. */
  public Path tools() {
    return home.state().resolve("tools");
  }

  /** The folder where the runc wrapper saves the counters of ended containers, by id. */
  public Path ended() {
    return home.state().resolve("ended");
  }

  /** Returns the folder to which the runc wrapper copies the config of containers with hooks. */
  public Path bundles() {
    return volatileFolder.resolve("bundles");
  }

  public RunDevices devices(RunId run) {
    return new RunDevices(home, run);
  }

  /** Returns the name of the parent cgroup of all this agent's containers. */
  public String cgroup() {
    return "assay-" + home.journalId();
  }

  /** Returns the text of containers.conf. Its ulimits stay within this process's hard limits. */
  private static String containersConf() throws IOException {
    long files = ProcessLimits.hardLimit("Max open files", FILES_MAX);
    // Podman lowers its own process limit to this value, and cannot raise it again.
    long processes = ProcessLimits.hardLimit("Max processes", PROCESSES_MAX);
    return """
    [containers]
    default_ulimits = ["nofile=%d:%d", "nproc=%d:%d"]
    default_capabilities = ["%s"]
    log_driver = "k8s-file"
    [engine]
    cgroup_manager = "cgroupfs"
    events_logger = "none"
    """
        .formatted(
            files, files, processes, processes, WritableRoot.CAPABILITIES.replace(",", "\", \""));
  }

  private String wrapperScript() {
    StringBuilder wanted = new StringBuilder();
    for (String file : new TreeSet<>(CgroupCounters.FILES)) {
      wanted.append(wanted.isEmpty() ? "" : "|").append(file);
    }
    return """
    #!/bin/sh
    # Saves a container's counters before its control group is removed; then does what was asked.
    case " $* " in *" delete "*)
      for id; do :; done
      into='%s'/$id
      if [ ! -e "$into" ]; then
        for file in /sys/fs/cgroup/*/%s/libpod-$id/* /sys/fs/cgroup/%s/libpod-$id/*; do
          case ${file##*/} in %s) echo "== ${file##*/}"; cat "$file" ;; esac
        done >"$into.part" 2>/dev/null
        mv "$into.part" "$into"
      fi
      # The job's other services are in its control group, and end with it.
      for procs in /sys/fs/cgroup/pids/%2$s/libpod-$id/cgroup.procs /sys/fs/cgroup/%2$s/libpod-$id/cgroup.procs; do
        for try in $(seq 100); do
          left=$(cat "$procs" 2>/dev/null) && [ -n "$left" ] || break
          kill -9 $left 2>/dev/null; sleep 0.1
        done
      done ;;
    esac
    %5$s
    exec runc "$@"
    """
        .formatted(ended(), cgroup(), cgroup(), wanted, bundleScript());
  }

  /**
   * Returns the part of the runc wrapper that copies a container's config.json for device hooks.
   * The hooks run as the container's root, which cannot reach the original from podman 5.2 on. Both
   * files hold the job's secrets, so other users must not be able to read them.
   */
  private String bundleScript() {
    return """
    for id; do :; done
    previous=
    for word; do
      if [ "$previous" = --bundle ]; then
        chmod 600 "$word/config.json"
        %3$s
        if grep -q '"hooks":{"' "$word/config.json"; then
          copy='%1$s'/$id
          install -d -m 750 -g %2$s "$copy" && install -m 640 -g %2$s "$word/config.json" "$copy" || exit
          word=$copy
        fi
      fi
      previous=$word; shift; set -- "$@" "$word"
    done
    """
        .formatted(bundles(), ContainerUser.OWNER, LineBreaks.RESTORE);
  }

  public Map<String, String> environment() {
    return Map.of(
        "CONTAINERS_CONF", configuration().toString(), "TMPDIR", volatileFolder.toString());
  }

  public List<String> command(List<String> words) {
    List<String> command =
        new ArrayList<>(
            List.of(
                "podman",
                "--root=" + home.state().resolve("podman"),
                "--runroot=" + volatileFolder.resolve("run"),
                "--tmpdir=" + volatileFolder.resolve("tmp"),
                "--runtime=" + wrapper(),
                "--cgroup-manager=cgroupfs",
                "--events-backend=none",
                "--log-level=error"));
    if (home.optIns().writableRoot() || WritableRoot.isInUse(home)) {
      // Keep podman from mounting its store, which would hide layers moved to a job's disk.
      command.add("--storage-opt=overlay.skip_mount_home=true");
    }
    command.addAll(words);
    return command;
  }

  /** Returns an error if podman is too old for containers. The agent can still sell models. */
  public Optional<String> tooOld() {
    return BEFORE_4_3
        .matcher(description)
        .results()
        .findFirst()
        .map(found ->
            found.group()
                + " is too old. Rentals, GPUs, a writable root and an open network need podman 4.3."
                + " Other containers also run with the engine docker or bubblewrap.");
  }

  public Optional<String> unfit() {
    return unfit;
  }

  public String describe() {
    return description;
  }
}
