package network.assay.testchain.bench.telemetry.measured;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import network.assay.oracle.report.measure.HourTally;
import network.assay.oracle.report.measure.RoundTimes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DaySimulationTest {
  @ParameterizedTest
  @EnumSource
  void onlyAnHonestDeviceKeepsAllItsPoints(DaySimulation.Conduct conduct) {
    long[] days = new DaySimulation(4, conduct, 7).run(20);
    assertThat(LongStream.of(days))
        .allMatch(points ->
            conduct == DaySimulation.Conduct.HONEST
                ? points == DaySimulation.FULL_DAY
                : points < DaySimulation.FULL_DAY * 9 / 10);
  }

  @Test
  void anOracleStartsNoRoundBeyondItsLimitsAlsoInLaterHoursOfTheDay() {
    RoundTimes eager = new RoundTimes(() -> 0);
    HourTally tally = HourTally.empty(0);
    for (int i = 0; i < 10; i++) {
      assertThat(eager.startsTransfers(tally.transferRounds(), () -> true)).isTrue();
      tally = tally.withTransferStarted();
    }
    assertThat(eager.startsTransfers(tally.next(23).transferRounds(), () -> true)).isFalse();
    assertThat(eager.startsTransfers(tally.next(24).transferRounds(), () -> true)).isTrue();
    assertThat(eager.startsEchoes(59)).isTrue();
    assertThat(eager.startsEchoes(60)).isFalse();
  }
}
