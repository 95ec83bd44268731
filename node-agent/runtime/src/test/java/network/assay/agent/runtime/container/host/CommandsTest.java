package network.assay.agent.runtime.container.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.ImageDigest;
import network.assay.agent.execute.container.RunId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @Test
  void outputIsCompleteWhileNoVirtualThreadCanRun() throws Exception {
    AtomicBoolean busy = new AtomicBoolean(true);
    int carriers =
        Integer.getInteger(
            "jdk.virtualThreadScheduler.parallelism", Runtime.getRuntime().availableProcessors());
    CountDownLatch occupied = new CountDownLatch(carriers);
    for (int i = 0; i < carriers; i++) {
      Thread.startVirtualThread(() -> {
        occupied.countDown();
        while (busy.get()) {
          Thread.onSpinWait();
        }
      });
    }
    try {
      boolean _ = occupied.await(5, TimeUnit.SECONDS);
      assertThat(Commands.must(TIMEOUT, "echo", "all")).isEqualTo("all\n");
    } finally {
      busy.set(false);
    }
  }

  @Test
  void aLogIsReadOnlyAfterItsLastWriter(@TempDir Path runs) throws Exception {
    ImageDigest image = new ImageDigest("sha256:" + "0".repeat(64));
    ContainerSpec spec = ContainerSpec.of(new RunId("late"), image, ContainerLimits.small());
    RunFolder folder = RunFolder.of(runs, spec.run());
    Files.createDirectories(folder.path());
    List<String> late = List.of("sh", "-c", "(sleep 0.3; echo late) &");
    assertThat(Commands.run(Map.of(), TIMEOUT, Logs.piped(folder, spec, 0, late)).ok()).isTrue();
    assertThat(Logs.complaint(folder)).isEqualTo("late");
  }

  @Test
  void outputBeyondTheLimitIsAFailure() {
    assertThatThrownBy(() -> Commands.must(TIMEOUT, "head", "-c", "5000000", "/dev/zero"))
        .hasMessageContaining("more than 4194304 bytes");
  }
}
