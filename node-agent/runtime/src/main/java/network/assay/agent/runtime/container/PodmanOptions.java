package network.assay.agent.runtime.container;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.NetworkRule;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.internal.ContainerSetup;

/** The command line that creates a job's container, or one of its further services. */
record PodmanOptions(PodmanSetup setup, ContainerSpec spec, RunFolder folder) {
  static final String UID_MAP = "--uidmap=0:" + PodmanSetup.OWNER + ":65536";
  static final String GID_MAP = "--gidmap=0:" + PodmanSetup.OWNER + ":65536";

  /** The options that only the job's own container has. */
  List<String> ofJob() throws IOException {
    List<String> words =
        new ArrayList<>(
            List.of("--cidfile=" + folder.engineId(), "--network=none", UID_MAP, GID_MAP));
    words.addAll(mounts(spec.options().setup().mounts()));
    if (spec.options().has(ContainerFeature.WRITABLE_ROOT)) {
      // As in Docker, every user and every service can listen on a low port.
      words.add("--sysctl=net.ipv4.ip_unprivileged_port_start=0");
    }
    if (spec.options().has(ContainerFeature.RENTAL)) {
      words.addAll(RentedMachines.mounts(setup, folder));
    }
    return words;
  }

  /** The options of a service in the network namespace of the job's first process. */
  List<String> ofService(long jobPid, Path idFile, List<ContainerSetup.Mount> mounts) {
    List<String> words =
        new ArrayList<>(
            List.of(
                "--cidfile=" + idFile,
                "--network=ns:/proc/" + jobPid + "/ns/net",
                UID_MAP,
                GID_MAP));
    words.addAll(mounts(mounts));
    return words;
  }

  private List<String> mounts(List<ContainerSetup.Mount> mounts) {
    List<String> words = new ArrayList<>();
    words.add("--volume=" + folder.inputs() + ":/assay/in:ro");
    words.add("--volume=" + folder.out() + ":/assay/out");
    if (!spec.options().has(ContainerFeature.WRITABLE_ROOT)) {
      words.add("--volume=" + folder.tmp() + ":/tmp");
    }
    if (RunMounts.hasOwnFiles(spec)) {
      words.addAll(RunMounts.options(folder, mounts));
    } else if (spec.network() instanceof NetworkRule.Egress) {
      words.add("--volume=" + folder.hosts() + ":/etc/hosts:ro");
    }
    return words;
  }

  /**
   * The other options, the image and the command.
   *
   * @param user the name of the image's user
   */
  List<String> common(String image, String user) throws IOException {
    List<String> words =
        new ArrayList<>(
            List.of(
                "--log-driver=passthrough",
                "--cgroup-parent=/" + setup.cgroup(),
                "--cgroupns=private",
                "--no-hosts",
                "--hostname=assay",
                "--http-proxy=false",
                "--pull=never",
                "--image-volume=ignore",
                "--cap-drop=all",
                "--security-opt=seccomp=" + PodmanSetup.SECCOMP,
                "--systemd=false",
                "--sdnotify=ignore",
                "--no-healthcheck",
                "--stop-timeout=0"));
    // Programs such as sudo gain privileges only within the user namespace.
    words.addAll(
        spec.options().has(ContainerFeature.WRITABLE_ROOT)
            ? List.of("--cap-add=" + WritableRoot.CAPABILITIES)
            : List.of(
                "--read-only", "--read-only-tmpfs=false", "--security-opt=no-new-privileges"));
    words.addAll(limits());
    words.addAll(environment(user));
    if (!spec.devices().isEmpty()) {
      words.add("--device=" + setup.devices(spec.run()).name());
    }
    if (!spec.workingDirectory().isEmpty()) {
      words.add("--workdir=" + spec.workingDirectory());
    }
    if (!spec.argv().isEmpty() && !spec.options().has(ContainerFeature.KEEP_ENTRYPOINT)) {
      words.add("--entrypoint=");
    }
    words.add(image);
    words.addAll(spec.argv());
    return words;
  }

  private List<String> limits() {
    ContainerLimits limits = spec.limits();
    return List.of(
        "--memory=" + limits.memoryBytes() + "b",
        "--memory-swap=" + limits.memoryBytes() + "b",
        "--pids-limit=" + limits.pidsMax(),
        "--cpus=" + String.format(Locale.ROOT, "%.3f", limits.cpuMillis() / 1_000.0),
        // Podman's own /dev/shm is mounted outside and stands in the way of a quick removal.
        "--ipc=none",
        "--tmpfs=/dev/shm:rw,nosuid,nodev,noexec,mode=1777,size=" + limits.memoryBytes());
  }

  private List<String> environment(String user) throws IOException {
    List<String> words = new ArrayList<>();
    StringBuilder secrets = new StringBuilder();
    RunEnvironment.of(spec, user)
        .forEach((name, value) -> {
          if (spec.options().secrets().containsKey(name)) {
            secrets.append(name).append('=').append(value).append('\n');
          } else {
            words.add("--env=" + name + "=" + value);
          }
        });
    if (!secrets.isEmpty()) {
      words.add("--env-file=" + RunEnvironment.write(folder, secrets.toString()));
    }
    return words;
  }
}
