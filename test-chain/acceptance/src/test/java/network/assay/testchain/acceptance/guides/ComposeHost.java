package network.assay.testchain.acceptance.guides;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import network.assay.contracts.service.CacheFiles;
import network.assay.testchain.devnet.AssayHome;

/**
 * Gives a terminal the command {@code docker}: Docker's own Compose, on an engine with a store of
 * its own. Debian's programs replace the images of Caddy and Prometheus.
 */
final class ComposeHost implements AutoCloseable {
  /** Grafana is in no package repository that the tests use, so it does not run. */
  private static final String OVERRIDE =
      """
      services:
        prometheus: {image: localhost/monitoring, entrypoint: [prometheus]}
        grafana: {profiles: [absent]}
      """;

  private static final String CADDY_OVERRIDE =
      """
        caddy:
          image: localhost/monitoring
          command: [caddy, run, --config, /etc/caddy/Caddyfile]
          environment: {XDG_DATA_HOME: /data}
      """;

  private static final String DOCKER =
      """
      #!/bin/sh
      [ "$1" = compose ] || exec podman --root "$ENGINE/root" --runroot "$ENGINE/run" --cgroup-manager cgroupfs "$@"
      shift
      DOCKER_HOST="unix://$ENGINE/socket" exec "$COMPOSE" "$@"
      """;

  private static final String REAL_DOCKER =
      """
      #!/bin/sh
      export DOCKER_HOST="unix://$ENGINE/socket"
      [ "$1" = compose ] || exec "$DOCKER_PATH/docker" "$@"
      shift
      exec "$COMPOSE" "$@"
      """;

  /** Podman's defaults are above the hard limits of some machines. */
  private static final String LIMITS =
      "[containers]\ndefault_ulimits = [\"nofile=4096:4096\", \"nproc=8192:8192\"]\n";

  enum Engine {
    PODMAN,
    DOCKER
  }

  private final Terminal shell;

  ComposeHost(Terminal shell, Engine kind) throws Exception {
    this.shell = shell;
    Path engine = Files.createDirectories(shell.file("engine"));
    Path command =
        Files.writeString(engine.resolve("docker"), kind == Engine.DOCKER ? REAL_DOCKER : DOCKER);
    assertThat(command.toFile().setExecutable(true)).isTrue();
    shell
        .set("ENGINE", engine)
        .set("CONTAINERS_CONF", Files.writeString(engine.resolve("containers.conf"), LIMITS))
        .set("PATH", engine + ":" + System.getenv("PATH"))
        .set("CHECKOUT", AssayHome.find())
        .run("\"$CHECKOUT/docs/examples/image.sh\" monitoring /usr/bin/caddy /usr/bin/prometheus");
    if (kind == Engine.DOCKER) {
      startDocker();
    } else {
      startPodman();
    }
  }

  private void startDocker() throws Exception {
    // The shell's own network namespace may not reach Debian's packages.
    String script = AssayHome.find().resolve("test-chain/hosts/docker.sh").toString();
    Process install =
        new ProcessBuilder(script, "--path").redirectError(ProcessBuilder.Redirect.DISCARD).start();
    shell.set("DOCKER_PATH", install.inputReader().readAllAsString().strip());
    assertThat(install.waitFor()).as("the download of Docker Engine").isZero();
    shell.start("'" + script + "' \"$ENGINE\"", "API listen on");
    // The image has one layer, which is its largest blob.
    shell.run(
        """
        layers=monitoring/blobs/sha256
        docker import "$layers/$(ls -S $layers | sed -n 1p)" localhost/monitoring
        """);
  }

  private void startPodman() throws Exception {
    shell.run("docker tag \"$(docker pull -q oci:monitoring)\" localhost/monitoring");
    shell.start(
        "docker --log-level info system service --time 0 unix://$ENGINE/socket",
        "API service listening");
    // Without systemd, Podman starts no health check by itself.
    shell.start(
        "sh -c 'echo checks; while sleep 3; do docker ps -q --filter health=starting | xargs -rn1 docker healthcheck run; done'",
        "checks");
  }

  /** The path of Docker Compose, which the product installs in the same place. */
  static Path install(Terminal outside) throws Exception {
    Path prefix = CacheFiles.cacheHome(System.getenv()).resolve("assay/compose/tool");
    Path compose = prefix.resolve("bin/docker-compose");
    if (!Files.isExecutable(compose)) {
      outside
          .set("PREFIX", prefix)
          .run(
              "micromamba create -qy -p \"$PREFIX\" --override-channels -c conda-forge 'docker-compose>=2.40'");
    }
    return compose;
  }

  static void useLocalImages(Path project) throws IOException {
    useLocalImages(project, "");
  }

  /** Also overrides further services, whose blocks are given as YAML. */
  static void useLocalImages(Path project, String services) throws IOException {
    boolean hasCaddy = Files.exists(project.resolve("config/Caddyfile"));
    Files.writeString(
        project.resolve("compose.override.yaml"),
        OVERRIDE + (hasCaddy ? CADDY_OVERRIDE : "") + services);
  }

  /** Keeps each container's log beside the test's other files. */
  @Override
  public void close() throws IOException {
    try {
      shell.run(
          """
          for name in $(docker ps -a --format '{{.Names}}'); do docker logs "$name" >"$name.log" 2>&1; done
          docker rm -af -t 0 || docker ps -aq | xargs -r docker rm -f
          docker rmi -af || true; umount "$ENGINE/root/overlay" "$ENGINE/run/netns/default" || true
          """);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
