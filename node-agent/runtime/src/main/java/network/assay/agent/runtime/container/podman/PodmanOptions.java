package network.assay.agent.runtime.container.podman;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.NetworkRule;
import network.assay.agent.execute.container.RunOptions;
import network.assay.agent.runtime.container.engine.RunEnvironment;
import network.assay.agent.runtime.container.engine.RunMounts;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.container.podman.store.LineBreaks;
import network.assay.agent.runtime.container.podman.store.PodmanSetup;
import network.assay.agent.runtime.container.podman.store.WritableRoot;
import network.assay.agent.runtime.container.rental.NodeLogins;
import network.assay.agent.runtime.container.rental.RentedMachines;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.internal.ContainerSetup;
import network.assay.contracts.protocol.internal.ServiceOptions;

/** Builds podman's options for a job's container, or for one of the job's other services. */
record PodmanOptions(
    PodmanSetup setup, ContainerSpec spec, RunFolder folder, ServiceOptions service) {
  /** Returns the options for a container that only owns a job's namespaces and never starts. */
  static PodmanOptions ofHolder(PodmanSetup setup, ContainerSpec job, RunFolder folder) {
    ContainerSpec holder =
        ContainerSpec.of(job.run(), job.image(), job.limits(), "/proc/self/exe")
            .withDevices(job.devices())
            .startedIn("/")
            .withOptions(new RunOptions(Set.of(ContainerFeature.WRITABLE_ROOT), Map.of()));
    return new PodmanOptions(setup, holder, folder, ServiceOptions.NONE);
  }

  /** The options that only the job's own container has. */
  List<String> ofJob() throws IOException {
    List<String> words =
        new ArrayList<>(
            List.of(
                "--cidfile=" + folder.engineId(),
                "--network=none",
                PodmanSetup.UID_MAP,
                PodmanSetup.GID_MAP));
    words.addAll(mounts(spec.options().setup().mounts()));
    if (spec.options().has(ContainerFeature.WRITABLE_ROOT)) {
      // As in Docker, let every user and service listen on ports below 1024.
      words.add("--sysctl=net.ipv4.ip_unprivileged_port_start=0");
    }
    return words;
  }

  /** The options of a service in the network namespace of the job's first process. */
  List<String> ofService(long jobPid, Path idFile, List<ContainerSetup.Mount> mounts)
      throws IOException {
    List<String> words =
        new ArrayList<>(
            List.of(
                "--cidfile=" + idFile,
                "--network=ns:/proc/" + jobPid + "/ns/net",
                PodmanSetup.UID_MAP,
                PodmanSetup.GID_MAP));
    words.addAll(mounts(mounts));
    return words;
  }

  private List<String> mounts(List<ContainerSetup.Mount> mounts) throws IOException {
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
    if (spec.options().has(ContainerFeature.RENTAL)) {
      words.addAll(RentedMachines.mounts(setup, folder));
    }
    if (spec.cluster().isPresent()) {
      words.add(NodeLogins.lay(spec, folder));
    }
    return words;
  }

  /** Returns the options that all containers share, followed by the image and the command. */
  List<String> common(PodmanServices.Image image) throws IOException {
    List<String> words =
        new ArrayList<>(
            List.of(
                "--log-driver=passthrough",
                "--cgroup-parent=/" + setup.cgroup(),
                "--cgroupns=private",
                "--no-hosts",
                "--hostname=" + RunMounts.hostname(spec),
                "--http-proxy=false",
                "--pull=never",
                "--image-volume=ignore",
                "--security-opt=seccomp=" + PodmanSetup.SECCOMP,
                "--systemd=false",
                "--sdnotify=ignore",
                "--no-healthcheck",
                "--stop-timeout=0"));
    words.addAll(privileges());
    words.addAll(limits());
    words.addAll(serviceOptions());
    String chosen = service.user().isEmpty() ? image.user() : service.user().split(":", -1)[0];
    words.addAll(environment(chosen.equals("0") ? "root" : chosen, image.env()));
    if (!spec.devices().isEmpty()) {
      words.add("--device=" + setup.devices(spec.run()).name());
    }
    if (!spec.workingDirectory().isEmpty()) {
      words.add("--workdir=" + spec.workingDirectory());
    }
    List<String> argv = service.argv().isEmpty() ? spec.argv() : service.argv();
    if (!argv.isEmpty() && !spec.options().has(ContainerFeature.KEEP_ENTRYPOINT)) {
      words.add("--entrypoint=");
    }
    words.add(image.id());
    words.addAll(argv);
    return words;
  }

  /** Returns the privilege options. A job with a writable root file system may use sudo. */
  private List<String> privileges() {
    if (!spec.options().has(ContainerFeature.WRITABLE_ROOT)) {
      return List.of(
          "--cap-drop=all",
          "--read-only",
          "--read-only-tmpfs=false",
          "--security-opt=no-new-privileges");
    }
    // Omit --cap-add if the service sets a user: podman would grant the capabilities to that user.
    // The same capabilities are configured as defaults, which only root receives.
    return service.user().isEmpty()
        ? List.of("--cap-drop=all", "--cap-add=" + WritableRoot.CAPABILITIES)
        : List.of();
  }

  private List<String> serviceOptions() throws IOException {
    List<String> words = new ArrayList<>();
    if (!service.user().isEmpty()) {
      words.add("--user=" + service.user());
    }
    if (service.readOnly()) {
      words.addAll(List.of("--read-only", "--read-only-tmpfs=false"));
    }
    if (!service.env().isEmpty()) {
      words.add("--annotation=" + LineBreaks.ANNOTATION + "=encoded");
    }
    service.tmpfs().forEach(tmpfs -> words.add(tmpfs(tmpfs)));
    words.addAll(Ulimits.options(service.ulimits()));
    return words;
  }

  /** Returns a tmpfs option. As in Docker, the mount starts empty and is noexec by default. */
  private static String tmpfs(ServiceOptions.Tmpfs tmpfs) {
    Set<String> options = new TreeSet<>(tmpfs.options());
    options.add("notmpcopyup");
    if (!options.contains("exec")) {
      options.add("noexec");
    }
    return "--tmpfs=" + tmpfs.target() + ":" + String.join(",", options);
  }

  private List<String> limits() {
    ContainerLimits limits = spec.limits();
    return List.of(
        "--memory=" + limits.memoryBytes() + "b",
        "--memory-swap=" + limits.memoryBytes() + "b",
        "--pids-limit=" + limits.pidsMax(),
        "--cpus=" + String.format(Locale.ROOT, "%.3f", limits.cpuMillis() / 1_000.0),
        // Use a tmpfs for /dev/shm: podman's default is a host mount, which is slow to remove.
        "--ipc=none",
        "--tmpfs=/dev/shm:rw,nosuid,nodev,noexec,mode=1777,size="
            + (service.shmBytes() > 0 ? service.shmBytes() : limits.memoryBytes()));
  }

  private List<String> environment(String user, List<String> imageEnv) throws IOException {
    List<String> words = new ArrayList<>();
    StringBuilder secrets = new StringBuilder();
    Map<String, String> sealed = new TreeMap<>(service.env());
    sealed.keySet().removeAll(spec.env().keySet());
    sealed.putAll(spec.options().secretEnv());
    Map<String, String> all = RunEnvironment.of(spec, user, imageEnv);
    all.putAll(sealed);
    all.forEach((name, value) -> {
      if (sealed.containsKey(name)) {
        secrets.append(name).append('=').append(LineBreaks.encode(value)).append('\n');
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
