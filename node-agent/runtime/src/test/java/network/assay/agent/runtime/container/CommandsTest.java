package network.assay.agent.runtime.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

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
  void outputBeyondTheLimitIsAFailure() {
    assertThatThrownBy(() -> Commands.must(TIMEOUT, "head", "-c", "5000000", "/dev/zero"))
        .hasMessageContaining("more than 4194304 bytes");
  }
}
