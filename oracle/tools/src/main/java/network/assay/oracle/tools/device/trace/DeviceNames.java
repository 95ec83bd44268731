package network.assay.oracle.tools.device.trace;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The device of each row, and the columns that identify it.
 *
 * @param names one for each row of the sheet
 */
record DeviceNames(List<Heading> columns, List<String> names) {
  private static final Pattern IDENTIFIER =
      Pattern.compile(
          "(gpu ?)?(index|idx|uuid|serial|id|name)|entity|pci bus id|mmsi|source key|(device|station|gpu"
              + "|vehicle|trip|track|traj|trajectory|sensor|site|inverter|system|host|node|bus|car"
              + "|taxi|plant) ?(id|name|no|nr|number|code|ref)?");
  private static final int CARDS_MAX = 16;
  private static final String IGNORED = "ignored";

  /** Looks among the {@code unused} columns, which hold neither a time nor a field. */
  static DeviceNames of(
      Sheet sheet, List<Heading> unused, List<OptionalLong> times, boolean areCards, Notes notes) {
    List<Heading> free = unused.stream().filter(heading -> !isMeasured(sheet, heading)).toList();
    DeviceNames found = named(sheet, free, times, areCards);
    DeviceNames devices =
        found.repeats(times) * 5 > times.size() ? found.byRepeats(sheet, free, times) : found;
    devices.columns().stream()
        .filter(heading ->
            !areCards
                && !heading.mapped()
                && sheet.mostly(heading, cell -> cell.matches("[-+]?[\\d.,]+")))
        .forEach(heading ->
            notes.add(
                "The numbers in %s were read as the names of devices, %d in all. If they are measurements, pass %s."
                    .formatted(heading.label(), devices.count(), heading.option(IGNORED))));
    return devices;
  }

  /** A column with fractions holds measurements, whatever its name. */
  private static boolean isMeasured(Sheet sheet, Heading heading) {
    return heading.name().equals(IGNORED)
        || (!heading.mapped()
            && sheet.sample(heading).stream()
                .anyMatch(cell -> cell.matches("[-+]?\\d*[.,]0*[1-9]\\d*")));
  }

  /** Whether the names return again and again, as a measurement's values do. */
  private boolean alternates() {
    return IntStream.range(1, names.size())
            .filter(row -> !names.get(row).equals(names.get(row - 1)))
            .count()
        > count();
  }

  private static DeviceNames named(
      Sheet sheet, List<Heading> free, List<OptionalLong> times, boolean areCards) {
    DeviceNames found =
        new DeviceNames(List.of(), Collections.nCopies(sheet.rows().size(), Trace.UNNAMED));
    for (Heading heading : free) {
      if (IDENTIFIER.matcher(heading.name()).matches()) {
        DeviceNames finer = found.with(sheet, heading);
        // A column named "id" or "index" may just number the rows.
        boolean numbersRows = 2 * finer.count() > times.size() && times.size() > CARDS_MAX;
        boolean needless =
            finer.count() == times.size()
                && found.repeats(times) == 0
                && !heading.name().matches("device|gpu|entity");
        // Cards are read in turn, each at its own time. Elsewhere that pattern is a UV or heat
        // index.
        boolean measures =
            !areCards
                && heading.name().equals("index")
                && found.repeats(times) == 0
                && finer.alternates();
        found =
            finer.count() > found.count() && !numbersRows && !needless && !measures ? finer : found;
      }
    }
    return found;
  }

  /** Many rows share a time: any column with few values that tells them apart names the device. */
  private DeviceNames byRepeats(Sheet sheet, List<Heading> free, List<OptionalLong> times) {
    long repeats = repeats(times);
    return free.stream()
        .map(heading -> with(sheet, heading))
        .filter(finer -> finer.count() * 2 <= times.size() && finer.repeats(times) * 10 < repeats)
        .filter(finer -> finer.count() <= 4L * times.size() / (times.size() - repeats) + 1)
        .min(Comparator.comparingLong(DeviceNames::count))
        .orElse(this);
  }

  /**
   * nvidia-smi prints one row for each card in turn, within milliseconds. Without an index column,
   * such bursts of equal size are the only sign of several cards.
   */
  DeviceNames orByBursts(List<OptionalLong> times, Notes notes) {
    long[] ms = times.stream().mapToLong(time -> time.orElse(0)).toArray();
    for (int cards = 2; columns.isEmpty() && cards <= Math.min(CARDS_MAX, ms.length / 3); cards++) {
      if (comesInBursts(ms, cards)) {
        int size = cards;
        notes.add(
            "No column names the device. Each group of %s rows was read as %s GPUs."
                .formatted(size, size));
        return new DeviceNames(
            columns, IntStream.range(0, ms.length).mapToObj(i -> "" + i % size).toList());
      }
    }
    return this;
  }

  private static boolean comesInBursts(long[] ms, int size) {
    int bursts = 0;
    for (int start = 0; start + size < ms.length; start += size) {
      long inside = ms[start + size - 1] - ms[start];
      bursts += inside >= 0 && ms[start + size] - ms[start] > 4 * inside ? 1 : 0;
    }
    return bursts * 10L >= (ms.length - 1) / size * 9L;
  }

  private DeviceNames with(Sheet sheet, Heading heading) {
    List<Heading> more = Stream.concat(columns.stream(), Stream.of(heading)).toList();
    List<String> finer = new ArrayList<>();
    for (int row = 0; row < names.size(); row++) {
      String cell = sheet.rows().get(row).cell(heading.column());
      finer.add(columns.isEmpty() ? cell : names.get(row) + "/" + cell);
    }
    return new DeviceNames(more, finer);
  }

  private long count() {
    return names.stream().distinct().count();
  }

  /** Rows with the device and time of an earlier row. */
  private long repeats(List<OptionalLong> times) {
    return times.size()
        - IntStream.range(0, times.size())
            .mapToObj(row -> Map.entry(names.get(row), times.get(row)))
            .distinct()
            .count();
  }
}
