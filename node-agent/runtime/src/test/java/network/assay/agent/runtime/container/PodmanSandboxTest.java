package network.assay.agent.runtime.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import network.assay.agent.execute.container.ContainerOutcome;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.EndReason;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.container.podman.store.Podman;
import network.assay.agent.runtime.container.podman.store.PodmanSetup;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.contracts.support.AtomicWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class PodmanSandboxTest extends SandboxContract {

  @Override
  Sandbox open(ContainerHome home) throws IOException, InterruptedException {
    return Sandboxes.byName("podman", home);
  }

  private Commands.Answer podman(String... words) throws Exception {
    PodmanSetup setup = PodmanSetup.open(home);
    return Commands.run(
        Map.copyOf(setup.environment()), Duration.ofMinutes(1), setup.command(List.of(words)));
  }

  /** Podman itself would say for ever that it runs. */
  @Test
  void aRunWhoseConmonWasKilledEnds() throws Exception {
    String script = "echo began; while [ ! -e /assay/out/go ]; do sleep 0.1; done; sleep 3";
    ContainerSpec spec = shell(small(), script);
    Thread killer =
        Thread.ofVirtual()
            .start(() -> {
              try {
                RunFolder run = RunFolder.of(home.runs(), spec.run());
                await("the container to start")
                    .atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofMillis(20))
                    .dontCatchUncaughtExceptions()
                    .until(() -> StateFiles.read(run.log()).orElse("").contains("began"));
                String id = StateFiles.read(run.engineId()).orElseThrow().strip();
                String pid = podman("inspect", "--format={{.State.ConmonPid}}", id).out().strip();
                ProcessHandle.of(Long.parseLong(pid)).orElseThrow().destroyForcibly();
                Files.writeString(run.out().resolve("go"), "");
              } catch (Exception e) {
                throw new IllegalStateException(e);
              }
            });
    ContainerOutcome outcome = sandbox.run(spec, Sandbox.InputSource.none());
    killer.join();
    assertThat(outcome.reason()).as("nobody knows its exit code").isEqualTo(EndReason.KILLED);
    assertThat(outcome.wallMs()).isGreaterThanOrEqualTo(3_000L);
    sandbox.forget(spec.run());
  }

  @Test
  void aJobThatEndsWhilePodmanFailsKeepsItsExitCode() throws Exception {
    ContainerSpec spec = shell(small(), "while [ ! -e /assay/out/go ]; do sleep 0.1; done; exit 3");
    RunFolder folder = RunFolder.of(home.runs(), spec.run());
    FutureTask<ContainerOutcome> run =
        new FutureTask<>(() -> sandbox.run(spec, Sandbox.InputSource.none()));
    Thread.ofPlatform().start(run);
    await("the agent to watch the container")
        .atMost(Duration.ofMinutes(3))
        .until(() -> Files.exists(folder.launched()));

    PodmanSetup setup = PodmanSetup.open(home);
    Path configuration = Path.of(setup.environment().get("CONTAINERS_CONF"));
    String working = Files.readString(configuration);
    AtomicWriter.STATE.write(configuration, "This is not TOML.");
    try {
      assertThat(new Podman(home, setup).run("ps").ok()).as("podman works").isFalse();
      Files.writeString(folder.out().resolve("go"), "");
      // The agent asks podman every two seconds.
      await("the run to go on")
          .during(Duration.ofSeconds(6))
          .atMost(Duration.ofSeconds(30))
          .until(() -> !run.isDone());
    } finally {
      AtomicWriter.STATE.write(configuration, working);
    }

    ContainerOutcome outcome = run.get();
    sandbox.forget(spec.run());
    assertThat(outcome.reason()).isEqualTo(EndReason.EXITED);
    assertThat(outcome.exitCode()).hasValue(3);
  }

  @Override
  List<String> leftovers() throws Exception {
    if (sandbox.unfit().isPresent()) {
      return List.of();
    }
    List<String> left = new ArrayList<>(podman("ps", "--all", "--quiet").out().lines().toList());
    left.addAll(LeftProcesses.inCgroup("assay-" + home.journalId()));
    try (Stream<Path> ended = Files.list(home.state().resolve("ended"))) {
      ended.map(Path::toString).forEach(left::add);
    }
    return left;
  }

  @Override
  void tearDown() throws Exception {
    if (sandbox.unfit().isEmpty()) {
      podman("rmi", "--all", "--force");
      Sandboxes.removeTraces(home);
    }
  }
}
