package network.assay.agent.runtime.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.github.dockerjava.api.model.Container;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import network.assay.agent.execute.container.ContainerOutcome;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.HostFaultException;
import network.assay.agent.execute.container.OutputRule;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.runtime.container.docker.DockerSetup;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.container.host.ContainerUser;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The sandbox on Debian's Docker Engine. */
@Tag("deep")
class DockerSandboxTest extends SandboxContract {
  private @Nullable Process service;
  private DockerSetup docker;

  @Override
  Sandbox open(ContainerHome home) throws IOException, InterruptedException {
    Assumptions.assumeTrue(
        "root".equals(System.getProperty("user.name")) && Commands.find("apt-get").isPresent(),
        "SKIPPED: needs root on Debian or Ubuntu");
    Path engine = Files.createDirectory(folder.resolve("engine"));
    Path socket = engine.resolve("socket");
    service =
        new ProcessBuilder("../../test-chain/hosts/docker.sh", engine.toString())
            .redirectErrorStream(true)
            .redirectOutput(engine.resolve("log").toFile())
            .start();
    await("the socket of the Docker API")
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofMillis(20))
        .dontCatchUncaughtExceptions()
        .untilAsserted(() -> assertThat(engine.resolve("log")).content().contains("API listen on"));
    docker = DockerSetup.open(URI.create("unix://" + socket));
    assertThat(docker.unfit()).isEmpty();
    return Sandboxes.docker(home, docker);
  }

  /** No users are mapped: it is the same nobody inside. */
  @Test
  @Override
  void itHasNoPrivilegesAndIsNobodyOutside() throws Exception {
    ContainerSpec spec =
        shell(
            small(), "grep -E '^(Uid|CapEff|CapBnd|NoNewPrivs|Seccomp):' /proc/self/status; id -u");
    sandbox.run(spec, Sandbox.InputSource.none());
    String nobody = Integer.toString(ContainerUser.OWNER);
    assertThat(log(spec).strip().split("\\s+"))
        .containsSequence("Uid:", nobody, nobody, nobody, nobody)
        .containsSequence("CapEff:", "0000000000000000", "CapBnd:", "0000000000000000")
        .containsSequence("NoNewPrivs:", "1", "Seccomp:", "2", nobody);
  }

  /** Counters are looked at while it runs: what ended before a look is unknown, never 0. */
  @Test
  @Override
  void outputsAreTakenWithTheirHashesAndTheKernelsCounters() throws Exception {
    ContainerSpec spec =
        shell(small(), "echo made >$ASSAY_OUT/one; echo done")
            .withFiles(List.of(), List.of(new OutputRule("one", 1, 1000)));
    ContainerOutcome outcome = sandbox.run(spec, Sandbox.InputSource.none());
    assertThat(outcome.succeeded()).as(outcome.detail()).isTrue();
    assertThat(outcome.outputs())
        .singleElement()
        .satisfies(one -> assertThat(one.bytes()).isEqualTo(5));
    assertThat(outcome.counters().cpuNs().orElse(1)).isPositive();
    assertThat(log(spec)).isEqualTo("done\n");
  }

  /** Docker's interface makes the folder where the image has none. */
  @Test
  @Override
  void theCommandStartsInTheFolderThatItNames() throws Exception {
    for (String folder : List.of("/assay/out", "/not/there")) {
      ContainerSpec spec = shell(small(), "pwd").startedIn(folder);
      assertThat(sandbox.run(spec, Sandbox.InputSource.none()).succeeded()).isTrue();
      assertThat(log(spec)).isEqualTo(folder + "\n");
    }
  }

  /** Docker before release 25 has no CDI. */
  @Test
  void aJobWhoseDeviceTheEngineCannotGiveIsTheHostsFault() throws Exception {
    Path node = Path.of("/dev/assay-docker-card");
    Path file = Path.of("/var/run/cdi/assay-docker-" + ProcessHandle.current().pid() + ".yaml");
    Files.createDirectories(file.getParent());
    Files.writeString(
        file,
        """
        {"cdiVersion": "0.5.0", "kind": "assay.docker/card", "devices": [
          {"name": "0", "containerEdits": {"deviceNodes": [{"path": "%s"}]}}]}
        """
            .formatted(node));
    try {
      Assumptions.assumeTrue(
          Commands.run(
                  Map.of(),
                  Duration.ofMinutes(1),
                  List.of("mknod", "-m", "666", node.toString(), "c", "1", "7"))
              .ok(),
          "SKIPPED: want the right to make a device node");
      ContainerSpec spec = shell(small(), "sleep 10").withDevices(List.of("assay.docker/card=0"));
      assertThatThrownBy(() -> sandbox.run(spec, Sandbox.InputSource.none()))
          .isInstanceOf(HostFaultException.class)
          .hasMessageContaining("assay.docker/card=0");
    } finally {
      Files.deleteIfExists(file);
      Files.deleteIfExists(node);
    }
  }

  @Override
  List<String> leftovers() throws Exception {
    return docker.client().listContainersCmd().withShowAll(true).exec().stream()
        .map(Container::getId)
        .toList();
  }

  @Override
  void tearDown() throws Exception {
    Process running = service;
    if (running != null) {
      running.destroy();
      int _ = running.waitFor();
      Sandboxes.removeTraces(home);
    }
  }
}
