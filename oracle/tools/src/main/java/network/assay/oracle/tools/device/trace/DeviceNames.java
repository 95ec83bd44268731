package network.assay.oracle.tools.device.trace;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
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

  /** These also name measurements, such as a UV index or the temperature of the system. */
  private static final Pattern AMBIGUOUS = Pattern.compile("index|idx|gpu|system|sensor");

  /** Beside those that can be converted. */
  private static final Pattern OTHER_UNIT = Pattern.compile("(?i)rpm|m?[va]|fps|[mµu]?s|°");

  private static final int CARDS_MAX = 16;

  /**
   * One logger reads its devices shortly after each other. A slower value may change in every row.
   */
  private static final long TURN_MAX_MS = 60_000;

  /**
   * Looks among the {@code unused} columns, which hold neither a time nor a field. One rule holds
   * for all classes: a column of numbers names devices only if its heading or the order of its rows
   * shows that.
   */
  static DeviceNames of(Sheet sheet, List<Heading> unused, List<OptionalLong> times, Notes notes) {
    List<Heading> free = unused.stream().filter(heading -> !isMeasured(sheet, heading)).toList();
    DeviceNames found = named(sheet, free, times, notes);
    DeviceNames devices =
        found.repeats(times) * 5 > times.size() ? found.byRepeats(sheet, free, times) : found;
    for (Heading heading : devices.columns()) {
      if (!heading.mapped() && isNumeric(sheet, heading)) {
        String sentence =
            "The numbers in %s were read as the names of devices, %d in all. If they are measurements, pass %s."
                .formatted(heading.label(), devices.count(), heading.option("ignored"));
        Consumer<String> say = found.columns().contains(heading) ? notes::add : notes::lesserDoubt;
        say.accept(sentence);
      }
    }
    return devices;
  }

  /** A column with a unit or with fractions holds measurements, whatever its name. */
  private static boolean isMeasured(Sheet sheet, Heading heading) {
    if (heading.mapped()) {
      return heading.name().matches("ignored?");
    }
    boolean hasUnit =
        isNumeric(sheet, heading)
            && (Unit.of(heading.unit()).isPresent()
                || OTHER_UNIT.matcher(heading.unit()).matches());
    return hasUnit
        || sheet.mostly(
            heading,
            cell ->
                sheet.numbers().read(cell).flatMap(each -> Unit.of(each.unit())).isPresent()
                    && cell.matches(".*[ %°].*"))
        || sheet.sample(heading).stream()
            .anyMatch(cell -> cell.matches("[-+]?\\d*[.,]0*[1-9]\\d*"));
  }

  private static boolean isNumeric(Sheet sheet, Heading heading) {
    return sheet.mostly(heading, cell -> cell.matches("[-+]?(?:\\d*+[.,])?\\d++"));
  }

  private static DeviceNames named(
      Sheet sheet, List<Heading> free, List<OptionalLong> times, Notes notes) {
    DeviceNames found =
        new DeviceNames(List.of(), Collections.nCopies(sheet.rows().size(), Trace.UNNAMED));
    for (Heading heading : free) {
      if (!IDENTIFIER.matcher(heading.name()).matches()) {
        continue;
      }
      DeviceNames finer = found.with(sheet, heading);
      if (finer.count() == found.count() || finer.numbersRows(found, heading, times)) {
        continue;
      }
      boolean isCertain =
          heading.mapped()
              || !isNumeric(sheet, heading)
              || !AMBIGUOUS.matcher(heading.name()).matches();
      if (isCertain || finer.explainsOrder(found, times)) {
        found = finer;
      } else {
        notes.lesserDoubt(
            "%s was read as a measurement. If it names devices, pass %s."
                .formatted(heading.label(), heading.option("device")));
      }
    }
    return found;
  }

  /** A column named "id" or "index" may just number the rows. */
  private boolean numbersRows(DeviceNames coarser, Heading heading, List<OptionalLong> times) {
    boolean needless =
        count() == times.size()
            && coarser.repeats(times) == 0
            && !heading.name().matches("device|gpu|entity");
    return needless || (2 * count() > times.size() && times.size() > CARDS_MAX);
  }

  /**
   * Whether the rows are ordered as those of several devices are. They share their times, or they
   * take turns, or the time starts again with each.
   */
  private boolean explainsOrder(DeviceNames coarser, List<OptionalLong> times) {
    List<Integer> changes =
        IntStream.range(1, names.size())
            .filter(row -> !names.get(row).equals(names.get(row - 1)))
            .boxed()
            .toList();
    // Some exports have their newest row first.
    long direction =
        IntStream.range(1, times.size()).mapToLong(row -> Long.signum(gapMs(times, row))).sum();
    long[] gapsMs =
        changes.stream()
            .mapToLong(row -> direction < 0 ? -gapMs(times, row) : gapMs(times, row))
            .toArray();
    long restarts = LongStream.of(gapsMs).filter(gap -> gap < 0).count();
    long quick = LongStream.of(gapsMs).filter(gap -> gap < TURN_MAX_MS).count();
    boolean takeTurns =
        changes.size() * 10L >= (names.size() - 1) * 9L && 3 * quick > changes.size();
    return 2 * repeats(times) < coarser.repeats(times)
        || takeTurns
        || 2 * restarts > changes.size();
  }

  private static long gapMs(List<OptionalLong> times, int row) {
    return times.get(row).orElse(0) - times.get(row - 1).orElse(0);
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
