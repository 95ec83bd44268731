package network.assay.agent.app.inference.precision;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.Random;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Keccak;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailureShareTest {
  private static final long RUN_PRICE = 32 * 4_100;
  private static final long RATE_PPM = 30_000;

  private final Random random = new Random(1);
  private final FailureShare share = new FailureShare();
  private long nowS;

  private void fail(long price) {
    share.failed(
        nowS, Keccak.hashUtf8("run " + random.nextLong()), BigInteger.valueOf(price), RATE_PPM);
  }

  /** The worst case: all turns of a run fail together. */
  private void sellForAnHour(long dollarsPerDay, double failing) {
    nowS += 3_600;
    long sales = dollarsPerDay * 1_000_000 / 24;
    share.sold(nowS, BigInteger.valueOf(sales));
    for (long run = 0; run < sales / RUN_PRICE; run++) {
      if (random.nextDouble() < failing * RATE_PPM / 1e6) {
        fail(RUN_PRICE);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"50, 24", "400, 3", "4000, 1"})
  void aYearOfBadLuckIsToleratedAndDoesNotHideADegradedEngine(long dollarsPerDay, int hours) {
    for (int day = 0; day < 365; day++) {
      IntStream.range(0, 24).forEach(_ -> sellForAnHour(dollarsPerDay, 0.01));
      assertThat(share.isTooHigh()).isFalse();
    }
    IntStream.range(0, hours).forEach(_ -> sellForAnHour(dollarsPerDay, 1));
    assertThat(share.isTooHigh()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"50, 168", "400, 24", "4000, 3"})
  void fifteenPercentAreCostlyAndOnePercentIsNot(long dollarsPerDay, int hours) {
    for (int hour = 0; hour < 365 * 24; hour++) {
      sellForAnHour(dollarsPerDay, 0.01);
      assertThat(share.isCostly()).isFalse();
    }
    IntStream.range(0, hours).forEach(_ -> sellForAnHour(dollarsPerDay, 0.15));
    assertThat(share.isCostly()).isTrue();
    IntStream.range(0, 5 * hours).forEach(_ -> sellForAnHour(dollarsPerDay, 0.01));
    assertThat(share.isCostly()).isFalse();
  }

  @Test
  void cheapFailuresDoNotCountForMoreBesideUnluckyRuns() {
    fail(RUN_PRICE);
    fail(RUN_PRICE);
    IntStream.range(0, 299).forEach(_ -> fail(100));
    assertThat(share.isTooHigh()).isFalse();
  }
}
