package network.assay.coordinator.app.account;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ReadGateTest {
  private final AtomicLong clockMs = new AtomicLong();
  private final ReadGate gate = new ReadGate(clockMs::get);

  @Test
  void aCallerThatAsksTooOftenIsRefusedAlone() throws Exception {
    for (int i = 0; i < 60; i++) {
      assertThat(gate.pass("greedy", () -> "read")).isEqualTo("read");
    }
    assertThatThrownBy(() -> gate.pass("greedy", () -> "read"))
        .hasMessageContaining("120 accounts a minute");
    assertThat(gate.pass("other", () -> "read")).isEqualTo("read");
    clockMs.addAndGet(1_000);
    assertThat(gate.pass("greedy", () -> "read")).isEqualTo("read");
  }

  @Test
  void aCallersSlowReadsTakeOneSlot() throws Exception {
    Semaphore started = new Semaphore(0);
    CompletableFuture<String> slow = new CompletableFuture<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      try {
        for (int i = 0; i < 8; i++) {
          var _ = threads.submit(() -> gate.pass("greedy", () -> waitFor(slow, started)));
        }
        started.acquire();
        assertThat(gate.pass("other", () -> "read")).isEqualTo("read");
        assertThat(started.availablePermits()).isZero();
      } finally {
        slow.complete("read");
      }
    }
    assertThat(started.availablePermits()).isEqualTo(7);
  }

  private static String waitFor(CompletableFuture<String> result, Semaphore started) {
    started.release();
    return result.join();
  }
}
