package network.assay.testchain.bench.telemetry.measured;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.telemetry.Measurement;
import network.assay.contracts.protocol.telemetry.score.DeviceScore;
import network.assay.contracts.protocol.telemetry.score.MeasuredScore;
import network.assay.oracle.report.measure.HourTally;
import network.assay.oracle.report.measure.RoundTimes;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.PartResults;
import network.assay.testchain.devnet.Progress;

/**
 * A day of one storage device, with the oracles' own times, tallies and scoring. The f faulty
 * oracles also choose each manifest's lists. They help a device that cheats, and harm an honest
 * one.
 */
public final class DaySimulation {
  private static final ScriptedNetwork NETWORK = new ScriptedNetwork(ScriptedNetwork.STORAGE);
  private static final Address DEVICE = ScriptedNetwork.key("device").address();
  private static final List<Long> FILE = List.of(0L);
  private static final List<Measurement> FLAWLESS =
      List.of(new Measurement(DEVICE, 1, Measurement.UPTIME_MAX, 1, 0, 0, FILE));
  private static final int HOURS = 24;
  private static final int TICKS = 3_600_000 / RoundTimes.TICK_MS;
  static final long FULL_DAY = HOURS * DeviceScore.QUALITY_MAX * MeasuredScore.SUBNET_WEIGHT;

  /** What the device does. */
  enum Conduct {
    HONEST("honest"),
    OFFLINE("offline for a quarter of each hour"),
    OFFLINE_AFTER_TESTS("the same, but right after tests"),
    DELETED("deleted a tenth of its file");

    private final String label;

    Conduct(String label) {
      this.label = label;
    }
  }

  private final int faulty;
  private final Conduct conduct;
  private final RandomGenerator random;

  DaySimulation(int oracles, Conduct conduct, long seed) {
    this.faulty = (oracles - 1) / 3;
    this.conduct = conduct;
    this.random = new SplittableRandom(seed);
  }

  public static void measure(int days, long seed, Progress progress, PartResults results) {
    for (int oracles : List.of(4, 13)) {
      progress.say("simulating %,d days of each device with %d oracles".formatted(days, oracles));
      for (Conduct conduct : Conduct.values()) {
        long[] points = new DaySimulation(oracles, conduct, seed).run(days);
        long losses = LongStream.of(points).filter(day -> day < FULL_DAY).count();
        String name = "%d oracles, simulated, %s: ".formatted(oracles, conduct.label);
        results.figure(
            name + "points kept, %", 100 * LongStream.of(points).sum() / days / FULL_DAY);
        results.goal(
            conduct == Conduct.HONEST
                ? BenchReport.Goal.atMost(name + "loses points", losses, 0, "days")
                : BenchReport.Goal.atLeast(
                    name + "loses points", losses, Math.ceilDiv(99 * days, 100), "days"));
      }
    }
  }

  /** The points of each day. */
  long[] run(int days) {
    return LongStream.range(0, days)
        .map(
            _ -> LongStream.range(0, HOURS).map(_ -> NETWORK.points(manifest(honestLists()))).sum())
        .toArray();
  }

  private List<List<Measurement>> honestLists() {
    RoundTimes times = new RoundTimes(random);
    List<HourTally> tallies =
        new ArrayList<>(Collections.nCopies(2 * faulty + 1, HourTally.empty(0)));
    int offlineTicks = 0;
    int backAt = conduct == Conduct.OFFLINE ? TICKS / 4 : 0;
    for (int tick = 0; tick < TICKS; tick++) {
      boolean isOnline = tick >= backAt;
      offlineTicks += isOnline ? 0 : 1;
      for (int oracle = 0; oracle < tallies.size(); oracle++) {
        if (times.startsEchoes(tallies.get(oracle).echoRounds())) {
          tallies.set(
              oracle, tallies.get(oracle).withEchoRound(isOnline ? List.of(answer()) : List.of()));
          if (isOnline && conduct == Conduct.OFFLINE_AFTER_TESTS) {
            // It stays away until it has been offline for a quarter of the time so far.
            backAt = tick + 1 + (tick + 1 - offlineTicks) / 3 - offlineTicks;
          }
        }
      }
    }
    return tallies.stream().map(HourTally::measurements).toList();
  }

  private HourTally.Echoes answer() {
    boolean isLost = conduct == Conduct.DELETED && random.nextInt(10) == 0;
    return new HourTally.Echoes(DEVICE, 1, 1, 20, isLost ? List.of() : FILE);
  }

  /** The smallest quorum: f lies, and the f+1 honest lists that suit the liars best. */
  private List<List<Measurement>> manifest(List<List<Measurement>> honest) {
    List<List<Measurement>> worstFirst =
        honest.stream()
            .sorted(
                Comparator.comparingLong(list ->
                    list.stream()
                        .mapToLong(each -> (long) each.uptime() * each.files().size())
                        .sum()))
            .toList();
    boolean harms = conduct == Conduct.HONEST;
    List<List<Measurement>> lists =
        new ArrayList<>((harms ? worstFirst : worstFirst.reversed()).subList(0, faulty + 1));
    lists.addAll(Collections.nCopies(faulty, harms ? List.of() : FLAWLESS));
    return lists;
  }
}
