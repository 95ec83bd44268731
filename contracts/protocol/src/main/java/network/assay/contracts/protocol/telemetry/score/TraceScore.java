package network.assay.contracts.protocol.telemetry.score;

import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.Series;

/**
 * One device of a recorded trace, judged offline by the network's rules. The whole trace is the
 * look-back, and its devices count as those of one provider.
 *
 * @param flagged the rows of the series that a rule flagged
 * @param quality the mean over the hours, each cut to the time that the trace covers
 * @param hours those with at least one reading
 */
public record TraceScore(
    int readings,
    BitSet flagged,
    int quality,
    int hours,
    int activeHours,
    List<Deduction> deductions) {

  /** Keeps the order of the devices. */
  public static Map<String, TraceScore> of(DeviceClass deviceClass, Map<String, Series> devices) {
    Map<String, CheckedSeries> checked = new LinkedHashMap<>();
    devices.forEach((name, series) -> {
      Copies.Owner owner = new Copies.Owner(name, "", Address.ZERO);
      checked.put(
          name,
          new CheckedSeries(deviceClass, Schedule.DEFAULT, owner, series, 0, Integer.MAX_VALUE));
    });
    new Copies(Schedule.DEFAULT, List.copyOf(checked.values())).flag(Integer.MAX_VALUE);
    Map<String, TraceScore> scores = new LinkedHashMap<>();
    checked.forEach((name, series) -> scores.put(name, score(series)));
    return scores;
  }

  private static TraceScore score(CheckedSeries series) {
    int[] qualities =
        IntStream.range(0, series.readings())
            .mapToLong(row -> Schedule.DEFAULT.hourAt(series.timeMs(row) / 1000))
            .distinct()
            .mapToInt(hour -> quality(series, hour))
            .toArray();
    return new TraceScore(
        series.readings(),
        series.findings().flagged(),
        (int) (IntStream.of(qualities).asLongStream().sum() / Math.max(1, qualities.length)),
        qualities.length,
        (int) IntStream.of(qualities).filter(quality -> quality >= DeviceScore.ACTIVE_FROM).count(),
        series.findings().deductions().stream()
            .sorted(Comparator.comparingLong(Deduction::timeMs))
            .toList());
  }

  private static int quality(CheckedSeries series, long hour) {
    long fromMs = Math.max(Schedule.DEFAULT.hourStartS(hour) * 1000, series.timeMs(0));
    // A period longer than a slot would reach into a window that the trace does not cover.
    long periodS = series.deviceClass().periodS();
    long endMs =
        series.timeMs(series.readings() - 1)
            + (periodS > Schedule.DEFAULT.slotS() ? 1 : periodS * 1000);
    long toMs = Math.min(Schedule.DEFAULT.hourEndS(hour) * 1000, endMs);
    return series.coverage(fromMs, toMs).quality();
  }
}
