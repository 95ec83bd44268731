package network.assay.coordinator.app.inference;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import network.assay.contracts.protocol.Bytes32;
import org.junit.jupiter.api.Test;

class SlowOraclesTest {
  private final AtomicLong clockNs = new AtomicLong();
  private final SlowOracles slow = new SlowOracles(clockNs::get);

  @Test
  void aHungOracleAddsLittleToAThousandQueries() {
    Duration waited = Duration.ZERO;
    for (int query = 0; query < 1_000; query++) {
      Duration left = slow.timeLeft(Bytes32.ZERO);
      clockNs.addAndGet(left.plusMillis(50).toNanos());
      slow.waited(Bytes32.ZERO, left);
      waited = waited.plus(left);
    }
    assertThat(waited).isLessThan(Duration.ofSeconds(5));
    assertThat(slow.timeLeft(FakeOracle.pin(1))).isEqualTo(Duration.ofSeconds(2));
  }

  @Test
  void aSlowOracleIsWaitedForAgainInTheNextSweep() {
    slow.waited(Bytes32.ZERO, Duration.ofSeconds(2));
    clockNs.addAndGet(Duration.ofMinutes(1).toNanos());
    assertThat(slow.timeLeft(Bytes32.ZERO)).isEqualTo(Duration.ofSeconds(2));
  }
}
