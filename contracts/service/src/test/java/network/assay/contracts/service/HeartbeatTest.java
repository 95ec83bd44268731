package network.assay.contracts.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class HeartbeatTest {
  @Test
  void silenceIsBrokenUntilItIsPaused() throws InterruptedException {
    BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    try (Heartbeat heartbeat = new Heartbeat(lines::add, Duration.ofMillis(10))) {
      assertThat(List.of(lines.take(), lines.take()))
          .allMatch(line -> line.matches(" +\\.\\.\\. [0-9]+ s"));

      heartbeat.pause();
      lines.clear();
      assertThat(lines.poll(50, TimeUnit.MILLISECONDS)).isNull();

      heartbeat.accept("a step");
      assertThat(lines.take()).isEqualTo("a step");
      assertThat(lines.take()).contains("...");
    }
  }
}
