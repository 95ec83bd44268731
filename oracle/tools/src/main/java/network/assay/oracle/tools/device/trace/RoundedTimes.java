package network.assay.oracle.tools.device.trace;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** Restores the times of a logger that writes several rows in a minute, but no seconds. */
final class RoundedTimes {
  private static final long MINUTE_MS = 60_000;

  /** Consecutive rows of one device that have the same time. */
  private record Minute(long startMs, List<Integer> rows) {
    boolean hasDifferentRows(Sheet sheet) {
      return rows.stream().map(row -> sheet.rows().get(row).cells()).distinct().count() > 1;
    }
  }

  private RoundedTimes() {}

  /** Spreads each minute's rows evenly over it, if most rows share their minute with another. */
  static List<OptionalLong> spread(
      Sheet sheet, List<String> devices, List<OptionalLong> times, Notes notes) {
    if (times.stream().anyMatch(time -> time.orElse(0) % MINUTE_MS != 0)) {
      return times;
    }
    Collection<List<Minute>> byDevice = minutes(devices, times);
    long sharing =
        byDevice.stream()
            .flatMap(List::stream)
            .filter(minute -> minute.hasDifferentRows(sheet))
            .mapToLong(minute -> minute.rows.size())
            .sum();
    if (2 * sharing <= times.size()) {
      return times;
    }
    notes.add("The times have no seconds, so the rows of each minute were spread evenly over it.");
    List<OptionalLong> spread = new ArrayList<>(times);
    byDevice.forEach(minutes -> place(minutes, spread));
    return spread;
  }

  private static Collection<List<Minute>> minutes(List<String> devices, List<OptionalLong> times) {
    Map<String, List<Minute>> byDevice = new LinkedHashMap<>();
    for (int row = 0; row < times.size(); row++) {
      if (times.get(row).isPresent()) {
        long ms = times.get(row).getAsLong();
        List<Minute> own = byDevice.computeIfAbsent(devices.get(row), _ -> new ArrayList<>());
        if (own.isEmpty() || own.getLast().startMs != ms) {
          own.add(new Minute(ms, new ArrayList<>()));
        }
        own.getLast().rows.add(row);
      }
    }
    return byDevice.values();
  }

  /** A minute in which logging starts or stops has fewer rows, at the usual distance. */
  private static void place(List<Minute> minutes, List<OptionalLong> times) {
    int usual =
        minutes.stream()
            .map(minute -> minute.rows.size())
            .sorted()
            .toList()
            .get(minutes.size() / 2);
    long previousMs = Long.MIN_VALUE;
    for (Minute minute : minutes) {
      int places = Math.max(usual, minute.rows.size());
      int first = previousMs == minute.startMs - MINUTE_MS ? 0 : places - minute.rows.size();
      for (int i = 0; i < minute.rows.size(); i++) {
        times.set(
            minute.rows.get(i), OptionalLong.of(minute.startMs + MINUTE_MS * (first + i) / places));
      }
      previousMs = minute.startMs;
    }
  }
}
