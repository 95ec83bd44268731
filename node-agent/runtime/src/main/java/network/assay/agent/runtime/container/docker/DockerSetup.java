package network.assay.agent.runtime.container.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectImageResponse;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.AccessMode;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.ContainerConfig;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Info;
import com.github.dockerjava.api.model.LogConfig;
import com.github.dockerjava.api.model.Ulimit;
import com.github.dockerjava.api.model.Volume;
import com.github.dockerjava.core.DefaultDockerClientConfig;
import com.github.dockerjava.core.DockerClientImpl;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.runtime.container.engine.RunEnvironment;
import network.assay.agent.runtime.container.host.ContainerUser;
import network.assay.agent.runtime.container.host.ProcessLimits;
import network.assay.agent.runtime.container.host.RunFolder;

/**
 * A Docker client, and the result of checking that Docker can run jobs safely. This class also
 * converts a job's limits to Docker's format.
 *
 * @param unfit why the engine cannot run jobs, or empty if it can
 */
public record DockerSetup(DockerClient client, Optional<String> unfit, String describe) {
  private static final URI STANDARD = URI.create("unix:///var/run/docker.sock");
  public static final String USER = "assay";
  private static final long OPEN_FILES_MAX = 1_024;

  /** The nproc limit. It is high because all containers share it; cgroups limit each job. */
  private static final long PROCESSES_MAX = 32_768;

  private static final int SHOWN_MAX = 500;

  /** Connects to {@code DOCKER_HOST}, or to the default socket if it is not set. */
  public static DockerSetup open() {
    String host = System.getenv("DOCKER_HOST");
    return open(host == null || host.isEmpty() ? STANDARD : URI.create(host));
  }

  public static DockerSetup open(URI host) {
    DefaultDockerClientConfig config =
        DefaultDockerClientConfig.createDefaultConfigBuilder()
            .withDockerHost(host.toString())
            .withDockerTlsVerify(false)
            .build();
    DockerClient client =
        DockerClientImpl.getInstance(
            config,
            new ZerodepDockerHttpClient.Builder()
                .dockerHost(config.getDockerHost())
                .sslConfig(config.getSSLConfig())
                .connectionTimeout(Duration.ofSeconds(10))
                .build());
    if (!"unix".equals(host.getScheme())) {
      return new DockerSetup(
          client,
          Optional.of("Docker must listen on a local unix socket, not at " + host),
          "docker");
    }
    try {
      Info info = client.infoCmd().exec();
      return new DockerSetup(client, wrong(info), "docker " + info.getServerVersion());
    } catch (RuntimeException e) {
      return new DockerSetup(
          client,
          Optional.of("Docker does not respond at " + host + ": " + e.getMessage()),
          "docker");
    }
  }

  private static Optional<String> wrong(Info info) {
    String security =
        String.join(",", Optional.ofNullable(info.getSecurityOptions()).orElse(List.of()));
    if (!"root".equals(System.getProperty("user.name"))) {
      return Optional.of("the agent must run as root to enforce disk limits");
    }
    if (security.contains("rootless") || security.contains("userns")) {
      return Optional.of(
          "Docker must run as root and without userns-remap; containers still run as"
              + " the user nobody");
    }
    if (!security.contains("seccomp")) {
      return Optional.of("Docker must have seccomp enabled");
    }
    return Boolean.TRUE.equals(info.getMemoryLimit())
        ? Optional.empty()
        : Optional.of("Docker must support memory limits");
  }

  static List<String> environment(ContainerSpec spec, InspectImageResponse image) {
    ContainerConfig config = image.getConfig();
    String[] variables = config == null ? null : config.getEnv();
    List<String> imageEnv = variables == null ? List.of() : List.of(variables);
    return RunEnvironment.of(spec, USER, imageEnv).entrySet().stream()
        .map(variable -> variable.getKey() + "=" + variable.getValue())
        .toList();
  }

  /** Writes a passwd file with the container's user, which the image does not know. */
  public static void writePasswd(RunFolder folder) throws IOException {
    String entry =
        USER + ":x:" + ContainerUser.OWNER + ":" + ContainerUser.OWNER + "::/tmp:/bin/sh\n";
    Files.writeString(folder.passwd(), "root:x:0:0:root:/root:/bin/sh\n" + entry);
    Files.setPosixFilePermissions(folder.passwd(), PosixFilePermissions.fromString("rw-r--r--"));
  }

  /** Sets every limit and privilege explicitly, because Docker's defaults assume trusted code. */
  static HostConfig limits(ContainerSpec spec, RunFolder folder) throws IOException {
    ContainerLimits limits = spec.limits();
    long processes = ProcessLimits.hardLimit("Max processes", PROCESSES_MAX);
    return HostConfig.newHostConfig()
        .withNetworkMode("none")
        .withReadonlyRootfs(true)
        .withCapDrop(Capability.ALL)
        .withSecurityOpts(List.of("no-new-privileges"))
        .withMemory(limits.memoryBytes())
        .withMemorySwap(limits.memoryBytes())
        .withPidsLimit((long) limits.pidsMax())
        .withNanoCPUs(limits.cpuMillis() * 1_000_000L)
        .withIpcMode("none")
        .withTmpFs(
            Map.of("/dev/shm", "rw,nosuid,nodev,noexec,mode=1777,size=" + limits.memoryBytes()))
        .withUlimits(
            List.of(
                new Ulimit("nofile", OPEN_FILES_MAX, OPEN_FILES_MAX),
                new Ulimit("nproc", processes, processes),
                new Ulimit("core", 0L, 0L)))
        .withLogConfig(
            new LogConfig(
                LogConfig.LoggingType.JSON_FILE,
                // Limit Docker's own log file too, with room for its JSON overhead.
                Map.of("max-size", (8L * limits.logBytesMax() + (1 << 20)) + "b")))
        .withBinds(
            Arrays.asList(
                new Bind(folder.inputs().toString(), new Volume("/assay/in"), AccessMode.ro),
                new Bind(folder.passwd().toString(), new Volume("/etc/passwd"), AccessMode.ro),
                new Bind(folder.out().toString(), new Volume("/assay/out"), AccessMode.rw),
                new Bind(folder.tmp().toString(), new Volume("/tmp"), AccessMode.rw)));
  }

  static String said(DockerException e) {
    String all = String.valueOf(e.getMessage()).strip();
    return all.length() > SHOWN_MAX ? all.substring(0, SHOWN_MAX) + "…" : all;
  }
}
