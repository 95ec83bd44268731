package network.assay.testchain.acceptance.guides;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import network.assay.agent.app.confidential.FakeDstack;
import network.assay.agent.app.inference.InferenceStatus;
import network.assay.agent.gpu.FakeNvml;
import network.assay.oracle.models.vllm.RendererInstallation;
import network.assay.testchain.acceptance.install.Dist;
import network.assay.testchain.devnet.AssayHome;
import tools.jackson.databind.json.JsonMapper;

/** Docker Engine with the stand-ins of {@code test-chain/confidential}, in place of a dstack VM. */
final class ConfidentialVm implements AutoCloseable {
  private static final Duration INSTALL_MAX = Duration.ofMinutes(30);
  private static final String DIGEST = "@sha256:" + "1".repeat(64);
  private static final String IMAGE = "localhost/assay-confidential";

  final FakeDstack dstack;
  final Terminal shell;

  private final Path folder;
  private final ServerSocketChannel gpu;

  ConfidentialVm(Path parent) throws IOException {
    Path checkout = AssayHome.find();
    folder = parent.resolve("vm");
    dstack = new FakeDstack(folder);
    gpu =
        ServerSocketChannel.open(StandardProtocolFamily.UNIX)
            .bind(UnixDomainSocketAddress.of(folder.resolve("gpu.sock")));
    Thread.startVirtualThread(this::serveGpu);
    shell =
        new Terminal(parent.resolve("shell"), checkout.resolve("assay"))
            .set("CHECKOUT", checkout)
            .set("RECIPE", checkout.resolve("node-agent/confidential"))
            .set("STAND_INS", checkout.resolve("test-chain/confidential"))
            .set("VM", folder)
            .set("TEE_IMAGE", IMAGE)
            .set("VLLM_IMAGE", "localhost/vllm-openai" + DIGEST);
  }

  /** Starts an engine that has only the base image. */
  void startDocker() throws Exception {
    Path engine = Files.createDirectory(shell.file("engine"));
    Files.createSymbolicLink(
        engine.resolve("docker"), Path.of(shell.get("STAND_INS"), "docker.sh"));
    String script = "\"$CHECKOUT/test-chain/hosts/docker.sh\" ";
    shell
        .set("ENGINE", engine)
        .set("DOCKER_PATH", shell.run(script + "--path 2>/dev/null").strip())
        .set("COMPOSE", ComposeHost.install(shell))
        .set("PATH", engine + ":" + System.getenv("PATH"))
        .start(script + "\"$ENGINE\"", "API listen on");
    RendererInstallation.require(System.out::println);
    shell
        .set("RENDERER", RendererInstallation.home())
        .runLong("\"$STAND_INS/base-image.sh\" \"$RENDERER\" \"${VLLM_IMAGE%@*}\"", INSTALL_MAX);
  }

  /** Builds the image as the workflow does, and returns its {@code app-compose.json}. */
  Path build() throws Exception {
    shell
        .set("PACKAGE", Dist.archive())
        .runLong("\"$RECIPE/build.sh\" --no-push \"$PACKAGE\"", INSTALL_MAX);
    shell.run("\"$RECIPE/app-compose.sh\" " + IMAGE + DIGEST + " >app-compose.json");
    return shell.file("app-compose.json");
  }

  /** Starts the Compose file in {@code app-compose.json}, with these settings of the host. */
  void boot(Map<String, String> settings) throws Exception {
    JsonMapper.shared().writeValue(folder.resolve("settings.json"), settings);
    installCpuEngine();
    shell.run(
        """
        gcc -shared -fPIC -o "$VM/libnvidia-ml.so.1" "$STAND_INS/nvml.c"
        touch "$VM/console"
        jq --raw-output .docker_compose_file app-compose.json >compose.yaml
        cp "$STAND_INS/compose.override.yaml" .
        docker compose up --detach
        """);
  }

  private void installCpuEngine() throws Exception {
    shell.runLong("\"$CHECKOUT/node-agent/engines/vllm-cpu.sh\" --path >cpu-engine", INSTALL_MAX);
    Path engine = Path.of(Files.readString(shell.file("cpu-engine")).strip());
    shell.set("CPU_ENGINE", engine).set("CPU_ENGINE_NAME", engine.getFileName());
  }

  /** Stops the container as a shutdown does, and clears the console. */
  void stop() throws Exception {
    shell.run("docker compose stop");
    assertThat(shell.run("docker compose ps --all --format '{{.ExitCode}}'").strip())
        .as("the agent's exit status")
        .isIn("0", "143");
    Files.writeString(folder.resolve("console"), "");
  }

  /** The container has no log, so only its console can name a cause. */
  void assertNoFailure() throws Exception {
    String restarts =
        shell.run(
            "docker inspect --format '{{.RestartCount}}' $(docker ps --all --quiet --latest)");
    assertThat(restarts.strip()).as("restarts of the agent, after: %s", console()).isEqualTo("0");
    assertThat(console()).doesNotContain(InferenceStatus.LOAD_FAILED);
  }

  String console() throws IOException {
    return Files.readString(folder.resolve("console"));
  }

  /** Answers {@code nvml.c}. */
  private void serveGpu() {
    FakeNvml driver = dstack.driver;
    while (gpu.isOpen()) {
      try (SocketChannel client = gpu.accept()) {
        byte[] nonce = Channels.newInputStream(client).readAllBytes();
        Channels.newOutputStream(client)
            .write(nonce.length == 0 ? driver.chains.apply(0) : driver.card.report(0, nonce));
      } catch (IOException _) {
        // The client has left, or the test has ended.
      }
    }
  }

  /** A failed test keeps its folder, but not the images of 7 GB. */
  @Override
  public void close() throws IOException {
    try (shell;
        dstack;
        gpu) {
      shell.run(
          """
          [ -S engine/socket ] || exit 0
          docker ps --all --quiet | xargs -r docker rm --force
          docker image prune --all --force
          umount engine/run/netns/default || true
          """);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
