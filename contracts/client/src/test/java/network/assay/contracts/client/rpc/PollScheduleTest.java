package network.assay.contracts.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PollScheduleTest {
  private static final long MS = 1_000_000;
  private static final long S = 1_000 * MS;

  private record Block(long timestampS, long arrivalNs) {}

  private record Result(double pollsPerSlot, long delayMaxMs) {}

  /** A caller asks every 250 ms, as a follower does. */
  private static Result follow(List<Block> blocks) {
    PollSchedule schedule = new PollSchedule();
    schedule.learn(List.of(-60L, -48L, -36L, -24L, -12L, 0L), 0);
    int seen = 0;
    long polls = 0;
    long delayMaxNs = 0;
    schedule.observe(0, 0, 5 * S, false);
    for (long nowNs = 5 * S; seen < blocks.size() - 1; nowNs += 250 * MS) {
      if (schedule.intervalNs() == 0 || nowNs >= schedule.dueNs(false)) {
        polls++;
        while (seen + 1 < blocks.size() && blocks.get(seen + 1).arrivalNs() <= nowNs) {
          delayMaxNs = Math.max(delayMaxNs, nowNs - blocks.get(++seen).arrivalNs());
        }
        schedule.observe(seen, blocks.get(seen).timestampS(), nowNs, false);
      }
    }
    return new Result(12.0 * polls / blocks.getLast().timestampS(), delayMaxNs / MS);
  }

  private static List<Block> day(int missedPercent, int jitterMs) {
    Random random = new Random(7);
    List<Block> blocks = new ArrayList<>(List.of(new Block(0, 0)));
    for (long timeS = 12; timeS <= 86_400; timeS += 12) {
      if (random.nextInt(100) >= missedPercent) {
        blocks.add(new Block(timeS, timeS * S + random.nextInt(jitterMs + 1) * MS));
      }
    }
    return blocks;
  }

  @Test
  void punctualBlocksTakeLittleMoreThanOnePollEach() {
    Result result = follow(day(0, 0));
    assertThat(result.pollsPerSlot()).isLessThan(1.2);
    assertThat(result.delayMaxMs()).isLessThanOrEqualTo(4_000);
  }

  @Test
  void lateBlocksAndMissedSlotsAreStillSeenWithinOneBlock() {
    Result result = follow(day(5, 3_000));
    assertThat(result.pollsPerSlot()).isLessThan(1.45);
    assertThat(result.delayMaxMs()).isLessThan(12_000);
  }

  private static long intervalS(long localGapMs, long... chainGapsS) {
    PollSchedule schedule = new PollSchedule();
    long timeS = 0;
    schedule.observe(0, timeS, 0, false);
    for (int i = 1; i <= chainGapsS.length; i++) {
      timeS += chainGapsS[i - 1];
      schedule.observe(i, timeS, i * localGapMs * MS, false);
    }
    return schedule.intervalNs() / S;
  }

  @Test
  void onlyRegularSlowBlocksSlowThePollingDown() {
    assertThat(intervalS(12_000, 12, 12, 24, 12, 12)).isEqualTo(12);
    assertThat(intervalS(2_000, 2, 2, 2, 2, 2)).isEqualTo(2);
    assertThat(intervalS(1_000, 1, 1, 1, 1, 1)).as("a fast chain").isZero();
    assertThat(intervalS(5_000, 5, 5, 0, 5, 5, 5)).as("a block on demand").isZero();
    assertThat(intervalS(100, 12, 12, 12, 12, 12)).as("time jumps").isZero();
  }

  @Test
  void oneBlockASecondIsRegularAfterTenBlocksByBothClocks() {
    assertThat(intervalS(1_000, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1)).isOne();
    assertThat(intervalS(800, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1)).as("counted, not timed").isZero();
    assertThat(intervalS(1_000, 1, 1, 1, 0, 1, 1, 2, 1, 1, 1)).as("on demand").isZero();
  }

  @Test
  void theHistoryOfAChainWithAnotherClockIsIgnored() {
    PollSchedule schedule = new PollSchedule();
    schedule.learn(List.of(1_000L, 1_012L, 1_024L, 1_036L, 1_048L, 1_060L), 500);
    assertThat(schedule.intervalNs()).isZero();
  }
}
