package network.assay.agent.runtime.container.rental;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.ContainerUser;
import network.assay.agent.runtime.container.host.Disk;
import network.assay.agent.runtime.container.host.RentalTools;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.container.podman.store.LineBreaks;
import network.assay.agent.runtime.container.podman.store.PodmanSetup;
import network.assay.agent.runtime.container.podman.store.ServiceContainer;
import network.assay.agent.runtime.container.podman.store.WritableRoot;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.contracts.protocol.admission.ContainerRules;
import network.assay.contracts.protocol.cluster.internal.ClusterTerms;
import tools.jackson.databind.json.JsonMapper;

/**
 * The SSH server of rentals. Each of the renter's connections gets its own sshd, within the
 * container's namespaces and limits. Only a cluster's node also has a daemon, for the other nodes.
 */
public final class RentedMachines {
  static final String ACCESS = "/assay/access";
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final String SSHD_CONFIG =
      """
      HostKey %1$s/host_key
      AuthorizedKeysFile %1$s/authorized_keys
      PermitRootLogin prohibit-password
      PasswordAuthentication no
      KbdInteractiveAuthentication no
      UsePAM no
      StrictModes no
      PrintMotd no
      PrintLastLog no
      LoginGraceTime 30
      # ssh first offers every key that the user's own configuration names and its agent holds.
      MaxAuthTries 1000
      Subsystem sftp internal-sftp -d /workspace
      """
          .formatted(ACCESS);

  /** Every login starts in the folder that is saved. */
  private static final String SHELL =
      """
      #!/bin/sh
      . %1$s/environment
      . %1$s/profile
      export SHELL="$(command -v bash || echo /bin/sh)"
      cd /workspace 2>/dev/null
      if [ -t 2 ] && [ -s %1$s/notice ]; then read -r notice <%1$s/notice; printf 'assay: %%s\\n' "$notice" >&2; fi
      exec "$SHELL" "$@"
      """
          .formatted(ACCESS);

  private static final Set<String> SESSION_VARIABLES = Set.of("HOME", "USER", "TERM");

  private final PodmanSetup setup;

  public RentedMachines(PodmanSetup setup) {
    this.setup = setup;
  }

  /** A login shell, as in tmux, reads {@code /etc/profile}, which replaces the image's PATH. */
  public static List<String> mounts(PodmanSetup setup, RunFolder folder) throws IOException {
    Path profile = Files.writeString(folder.access().resolve("profile"), "");
    Disk.own(profile, ContainerUser.OWNER, "rw-r--r--");
    Disk.own(folder.access(), ContainerUser.OWNER, "rwxr-xr-x");
    return List.of(
        "--volume=" + setup.tools() + ":" + RentalTools.INSIDE + ":ro",
        "--volume=" + folder.access() + ":" + ACCESS + ":ro",
        "--volume=" + profile + ":/etc/profile.d/00-assay.sh:ro",
        "--tmpfs=/run/sshd:mode=755,size=64k");
  }

  /** Writes the server's files, once the container exists and before it starts. */
  public void admit(ContainerSpec spec, RunFolder folder, long pid)
      throws SandboxException, IOException, InterruptedException {
    Path key = folder.access().resolve("host_key");
    String _ =
        Commands.must(
            TIMEOUT, "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "", "-f", key.toString());
    Disk.own(key, ContainerUser.OWNER, "rw-------");
    write(folder, "sshd_config", SSHD_CONFIG);
    write(folder, "authorized_keys", String.join("\n", spec.options().setup().sshKeys()) + "\n");
    write(
        folder,
        "passwd",
        "root:x:0:0::%s:%s/shell\nsshd:x:65534:65534::/run/sshd:/bin/false\n"
            .formatted(home(pid), ACCESS));
    write(folder, "group", "root:x:0:\ntty:x:5:\nnogroup:x:65534:\n");
    Map<String, String> variables = environment(folder);
    write(folder, "environment", exports(variables));
    String path =
        variables.getOrDefault("PATH", "/usr/bin:/bin")
            + (spec.cluster().isPresent() ? ":" + RentalTools.NODE_COMMANDS : "")
            + ":"
            + RentalTools.INSIDE
            + "/bin";
    Files.writeString(folder.access().resolve("profile"), exports(Map.of("PATH", path)));
    write(folder, "shell", SHELL);
    if (spec.cluster().isPresent()) {
      listen(folder, ClusterTerms.address(spec.cluster().get().rank()));
    }
  }

  /**
   * Starts the daemon of a node. Without -r, an older sshd would execute itself again, and without
   * the lent libraries.
   */
  public void listen(RunFolder folder, String address)
      throws SandboxException, IOException, InterruptedException {
    List<String> words = new ArrayList<>(ServiceContainer.exec(folder));
    words.addAll(asRoot(folder));
    words.addAll(RentalTools.sshd(setup.tools()));
    words.addAll(
        List.of(
            "-r", "-f", ACCESS + "/sshd_config", "-oListenAddress=" + address, "-oPidFile=none"));
    String _ = Commands.must(TIMEOUT, words.toArray(String[]::new));
  }

  private static String home(long pid) {
    return Files.exists(Path.of("/proc/" + pid + "/root/root"), LinkOption.NOFOLLOW_LINKS)
        ? "/root"
        : "/";
  }

  /** sshd clears the environment, so the shell sets that of the container again. */
  private Map<String, String> environment(RunFolder folder)
      throws SandboxException, IOException, InterruptedException {
    List<String> inspect =
        setup.command(
            List.of("inspect", "--type=container", "--format={{json .Config.Env}}", id(folder)));
    Commands.Answer answer = Commands.run(setup.environment(), TIMEOUT, inspect);
    if (!answer.ok()) {
      throw new SandboxException("podman inspect failed: " + answer.complaint());
    }
    return JsonMapper.shared()
        .readTree(answer.out())
        .valueStream()
        .map(variable -> LineBreaks.decode(variable.asString()).split("=", 2))
        .filter(parts -> parts.length == 2 && ContainerRules.isEnvName(parts[0]))
        .filter(parts -> !SESSION_VARIABLES.contains(parts[0]))
        .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1], (_, later) -> later));
  }

  private static String exports(Map<String, String> variables) {
    return variables.entrySet().stream()
        .map(each ->
            "export %s='%s'\n".formatted(each.getKey(), each.getValue().replace("'", "'\\''")))
        .collect(Collectors.joining());
  }

  private static void write(RunFolder folder, String name, String text) throws IOException {
    Disk.own(
        Files.writeString(folder.access().resolve(name), text), ContainerUser.OWNER, "rwx------");
  }

  private static String id(RunFolder folder) throws IOException {
    return ServiceContainer.mainId(folder);
  }

  /**
   * It calls runc itself, because podman would take longer. runc copies the standard streams but
   * passes further descriptors on, so the connection enters the container as 3 and 4.
   */
  private static List<String> sshd(Path tools, RunFolder folder) throws IOException {
    List<String> words =
        new ArrayList<>(List.of("sh", "-c", "exec \"$@\" 3<&0 4>&1 </dev/null >/dev/null", "sh"));
    words.addAll(ServiceContainer.exec(folder));
    words.add("--preserve-fds=2");
    words.addAll(asRoot(folder));
    words.addAll(RentalTools.command("sh"));
    words.addAll(List.of("-c", "exec \"$@\" <&3 >&4 3<&- 4>&-", "sh"));
    words.addAll(RentalTools.sshd(tools));
    words.addAll(List.of("-i", "-e", "-f", ACCESS + "/sshd_config"));
    return words;
  }

  /** The options of {@code runc exec} for sshd, and the container's id. */
  private static List<String> asRoot(RunFolder folder) throws IOException {
    List<String> words =
        new ArrayList<>(
            List.of(
                "--user=0:0",
                "--cwd=/",
                "--env=NSS_WRAPPER_PASSWD=" + ACCESS + "/passwd",
                "--env=NSS_WRAPPER_GROUP=" + ACCESS + "/group",
                "--env=LD_LIBRARY_PATH=" + RentalTools.INSIDE + "/lib",
                "--env=LD_PRELOAD="));
    // An image with another user starts without capabilities.
    for (String capability : WritableRoot.CAPABILITIES.split(",", -1)) {
      words.add("--cap=CAP_" + capability);
    }
    words.add(id(folder));
    return words;
  }

  /**
   * Why the SSH server of a running container does not begin a key exchange; empty if it does. By
   * then it has started all its programs and dropped its privileges.
   */
  public Optional<String> sshFailure(RunFolder folder)
      throws SandboxException, IOException, InterruptedException {
    List<String> words = new ArrayList<>(List.of("sh", "-c", "echo SSH-2.0-assay | \"$@\"", "sh"));
    words.addAll(sshd(setup.tools(), folder));
    Commands.Answer answer = Commands.run(Map.of(), TIMEOUT.multipliedBy(4), words);
    return answer.out().contains("ssh-ed25519")
        ? Optional.empty()
        : Optional.of("sshd ended with " + answer.exitCode() + ": " + answer.complaint());
  }

  public Sandbox.Shell shell(RunFolder folder) {
    return new Shell(setup.tools(), folder);
  }

  private record Shell(Path tools, RunFolder folder) implements Sandbox.Shell {
    @Override
    public String hostKey() throws IOException {
      return Files.readString(folder.access().resolve("host_key.pub")).strip();
    }

    @Override
    public Sandbox.Connection connect() throws IOException {
      return PipedServer.start(sshd(tools, folder));
    }

    @Override
    public String snapshots() throws IOException {
      String restored = StateFiles.read(folder.restored()).orElse("");
      return (StateFiles.read(folder.snapshots()).orElse("") + " " + restored).strip();
    }

    @Override
    public long volumeBytes() throws IOException {
      return StateFiles.read(folder.volumeBytes()).map(Long::parseLong).orElse(0L);
    }

    @Override
    public void setNotice(String text) throws IOException {
      write(folder, "notice", text);
    }
  }
}
