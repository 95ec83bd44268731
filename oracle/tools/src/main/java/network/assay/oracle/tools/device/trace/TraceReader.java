package network.assay.oracle.tools.device.trace;

import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Field;
import network.assay.contracts.protocol.telemetry.Series;

/**
 * Reads a table or a GPU tool's output as readings of a class. An unusable file is refused with an
 * {@link IllegalArgumentException} whose message is meant for the user.
 */
public final class TraceReader {
  public static final int BYTES_MAX = 32 << 20;

  private static final long UNDATED_BEFORE_MS = 365L * 86_400_000;
  private static final int UNUSED_SHOWN_MAX = 12;

  private final DeviceClass deviceClass;
  private final ZoneId zone;
  private final Map<String, String> renames;
  private final Notes notes = new Notes();
  private final GpuFaultNotes faults = new GpuFaultNotes();
  private final Map<String, Map<Long, Integer>> silences = new LinkedHashMap<>();
  private final Map<String, Series.Builder> series = new LinkedHashMap<>();
  private final Map<String, Map<Long, Integer>> lines = new HashMap<>();
  private final Map<Map.Entry<String, Long>, Set<List<String>>> rowsAtTime = new HashMap<>();

  private TraceReader(DeviceClass deviceClass, ZoneId zone, Map<String, String> renames) {
    this.deviceClass = deviceClass;
    this.zone = zone;
    this.renames = renames;
  }

  /** Takes times without a zone as UTC. */
  public static Trace read(Path file, DeviceClass deviceClass) {
    return read(file, deviceClass, ZoneOffset.UTC);
  }

  public static Trace read(Path file, DeviceClass deviceClass, ZoneId zone) {
    return read(UserFiles.read(file, BYTES_MAX), file.toString(), deviceClass, zone);
  }

  public static Trace read(byte[] bytes, String name, DeviceClass deviceClass, ZoneId zone) {
    return read(bytes, name, deviceClass, zone, Map.of());
  }

  /** {@code renames} gives columns new headings; its keys are headings, or numbers from 1. */
  public static Trace read(
      byte[] bytes,
      String name,
      DeviceClass deviceClass,
      ZoneId zone,
      Map<String, String> renames) {
    return read(bytes, name, deviceClass, zone, renames, List.of());
  }

  /** Rows without a date get the time at which their line arrived, if those times are given. */
  public static Trace read(
      byte[] bytes,
      String name,
      DeviceClass deviceClass,
      ZoneId zone,
      Map<String, String> renames,
      List<Long> arrivalsMs) {
    String text = NulBytes.decode(bytes, name);
    try {
      return new TraceReader(deviceClass, zone, renames)
          .read(
              Afterburner.parse(text)
                  .or(() -> Records.parse(text))
                  .orElseGet(() -> Table.parse(text)),
              arrivalsMs);
    } catch (IllegalArgumentException e) {
      String reason = GpuFaultNotes.refusal(text).orElse(e.getMessage() + ".");
      throw new IllegalArgumentException("Cannot read " + name + ": " + reason, e);
    }
  }

  private Trace read(Table table, List<Long> arrivalsMs) {
    Sheet sheet = Sheet.of(table, deviceClass, renames, notes);
    Optional<Times> times = Times.of(sheet, zone, notes);
    List<Heading> timeColumns = times.map(Times::columns).orElse(List.of());
    List<FieldColumn> fields = FieldColumn.find(sheet, deviceClass, timeColumns, notes);
    if (fields.stream().noneMatch(column -> column.index() == 0)) {
      times
          .flatMap(each -> FieldColumn.meanPower(sheet, deviceClass, each.ms()))
          .ifPresent(power -> {
            // The energy of an interval is no counter.
            fields.removeIf(column -> column.heading().equals(power.heading()));
            fields.addFirst(power);
          });
    }
    requireNoShare(sheet, fields);
    if (fields.isEmpty()) {
      throw noFields(sheet);
    }
    List<Heading> free = new ArrayList<>(sheet.headings());
    free.removeAll(timeColumns);
    free.removeAll(fields.stream().map(FieldColumn::heading).toList());
    List<OptionalLong> ms = times.map(Times::ms).orElseGet(() -> evenlySpaced(sheet));
    DeviceNames devices = DeviceNames.of(sheet, free, ms, notes);
    devices = deviceClass.compute() ? devices.orByBursts(ms, notes) : devices;
    free.removeAll(devices.columns());
    faults.findColumns(free);
    if (!arrivalsMs.isEmpty() && ms.stream().allMatch(time -> time.orElse(0) < UNDATED_BEFORE_MS)) {
      ms =
          sheet.rows().stream()
              .map(row ->
                  OptionalLong.of(arrivalsMs.get(Math.min(row.line(), arrivalsMs.size()) - 1)))
              .toList();
      devices = deviceClass.compute() ? devices.orByBursts(ms, notes) : devices;
    } else if (times.isEmpty()) {
      ms = spacedByDevice(sheet, devices);
    } else {
      ms = RoundedTimes.spread(sheet, devices.names(), ms, notes);
    }
    for (int row = 0; row < ms.size(); row++) {
      add(sheet, fields, sheet.rows().get(row), devices.names().get(row), ms.get(row));
    }
    noteGaps(fields, free);
    faults.writeTo(notes);
    return finish(fields);
  }

  /** Older cards report their power only as a share of a limit that the log does not state. */
  private void requireNoShare(Sheet sheet, List<FieldColumn> found) {
    for (Field field : deviceClass.fields()) {
      boolean isMissing =
          field.required() && found.stream().noneMatch(each -> each.field().equals(field));
      for (Heading heading : isMissing ? sheet.headings() : List.<Heading>of()) {
        if (heading.isShareOf(field)) {
          throw new IllegalArgumentException(
              "%s is in %%, but %s needs %s. Log it in that unit"
                  .formatted(heading.label(), field.name(), field.unit()));
        }
      }
    }
  }

  private static List<OptionalLong> evenlySpaced(Sheet sheet) {
    return LongStream.range(0, sheet.rows().size()).mapToObj(OptionalLong::of).toList();
  }

  private List<OptionalLong> spacedByDevice(Sheet sheet, DeviceNames devices) {
    for (Heading heading : sheet.headings()) {
      if (Times.isNamed(heading) && !sheet.sample(heading).isEmpty()) {
        throw new IllegalArgumentException(
            heading.label()
                + " holds \""
                + sheet.sample(heading).getFirst()
                + "\", which is not a time. Write times like 2026-01-31T12:00:00Z");
      }
    }
    long periodS = deviceClass.periodS();
    notes.add("No column holds a time. Readings were taken as " + periodS + " s apart, from 1970.");
    Map<String, Long> counts = new HashMap<>();
    return devices.names().stream()
        .map(name -> OptionalLong.of((counts.merge(name, 1L, Long::sum) - 1) * periodS * 1000))
        .toList();
  }

  private void add(
      Sheet sheet, List<FieldColumn> fields, Table.Row row, String device, OptionalLong time) {
    if (time.isEmpty()) {
      notes.skipped("rows without a readable time", row, row.cell(0));
      return;
    }
    Set<List<String>> earlier =
        rowsAtTime.computeIfAbsent(Map.entry(device, time.getAsLong()), _ -> new HashSet<>(2));
    if (!earlier.add(row.cells())) {
      notes.skipped("duplicate rows", row, "");
      return;
    }
    // A logger may be faster than its timestamps. Such rows stay in order, 1 ms apart.
    long timeMs = time.getAsLong() + earlier.size() - 1;
    if (deviceClass.compute()) {
      faults.addRow(device, row);
    }
    if (fields.stream()
        .allMatch(column -> Numbers.isMissing(row.cell(column.heading().column())))) {
      notes.skipped("rows without a value", row, "");
      silences.computeIfAbsent(device, _ -> new HashMap<>()).put(timeMs, row.line());
    } else {
      addValues(sheet, fields, row, device, timeMs);
    }
  }

  private void addValues(
      Sheet sheet, List<FieldColumn> fields, Table.Row row, String device, long timeMs) {
    for (FieldColumn column : fields) {
      String cell = row.cell(column.heading().column());
      Optional<Numbers.Quantity> quantity = sheet.numbers().read(cell, column.field());
      OptionalLong value = quantity.map(column::scaled).orElse(OptionalLong.empty());
      if (value.isPresent() && column.isMarker(quantity.orElseThrow(), deviceClass)) {
        notes.skipped("markers for a missing value of " + column.heading().label(), row, cell);
      } else if (value.isPresent()) {
        Series.Builder builder = series.computeIfAbsent(device, _ -> Series.builder(deviceClass));
        var _ = builder.putScaled(timeMs, column.index(), value.getAsLong());
        lines.computeIfAbsent(device, _ -> new HashMap<>()).put(timeMs, row.line());
        faults.addValue(device, row, column.field(), value.getAsLong());
      } else if (!Numbers.isMissing(cell)) {
        notes.skipped("unreadable values of " + column.heading().label(), row, cell);
      }
    }
  }

  private void noteGaps(List<FieldColumn> fields, List<Heading> unused) {
    for (Field field : deviceClass.fields()) {
      if (field.required() && fields.stream().noneMatch(column -> column.field().equals(field))) {
        notes.add("No column holds the required field " + field.name() + ", so no reading counts.");
      }
    }
    Field first = deviceClass.fields().getFirst();
    if (first.unit().equals("W")
        && fields.stream().allMatch(column -> column.field().unit().equals("Wh"))) {
      Heading energy = fields.getFirst().heading();
      notes.doubt(
          "A total of energy alone counts for nothing: %s is needed. If each row holds the energy of its interval, pass %s."
              .formatted(
                  first.name(),
                  energy.option("energy per interval [" + fields.getFirst().unitName() + "]")));
    }
    if (!unused.isEmpty()) {
      notes.add("Not used: " + labels(unused) + ".");
    }
  }

  private Trace finish(List<FieldColumn> fields) {
    if (series.isEmpty()) {
      throw new IllegalArgumentException(
          "no row has both a time and a value. " + String.join(" ", notes.sentences()));
    }
    Map<String, Series> devices = built();
    Map<String, Series> scored = deviceClass.compute() ? withSilences() : devices;
    Map<String, String> columns = new LinkedHashMap<>();
    for (FieldColumn column : fields) {
      String unit = column.unitName().isEmpty() ? "" : " in " + column.unitName();
      columns.put(column.field().name(), column.heading().label() + unit);
    }
    return new Trace(
        devices, scored, lines, columns, notes.sentences(), notes.doubts(), notes.lesserDoubts());
  }

  private Map<String, Series> withSilences() {
    silences.forEach((device, silent) ->
        silent.forEach((timeMs, line) -> {
          if (lines.computeIfAbsent(device, _ -> new HashMap<>()).putIfAbsent(timeMs, line)
              == null) {
            var _ =
                series
                    .computeIfAbsent(device, _ -> Series.builder(deviceClass))
                    .putScaled(timeMs, 0, Series.ABSENT);
          }
        }));
    return built();
  }

  private Map<String, Series> built() {
    Map<String, Series> devices = new LinkedHashMap<>();
    series.forEach((device, builder) -> devices.put(device, builder.build()));
    return devices;
  }

  private IllegalArgumentException noFields(Sheet sheet) {
    Optional<String> error = GpuFaultNotes.driverError(sheet.rows().getFirst());
    if (error.isPresent()) {
      return new IllegalArgumentException("the card reports " + error.get() + ", and no value");
    }
    List<Heading> empty =
        sheet.headings().stream()
            .filter(heading ->
                deviceClass.fields().stream()
                    .anyMatch(field -> heading.rank(field) != Heading.NO_MATCH))
            .toList();
    if (!empty.isEmpty()) {
      return new IllegalArgumentException(
          "the columns "
              + labels(empty)
              + " hold no values. Check that the sensor was on, or had a fix");
    }
    List<String> names = deviceClass.fields().stream().map(Field::name).toList();
    return new IllegalArgumentException(
        String.format(
            "no column holds a field of class %s %s. The columns are %s. Rename one, or pass"
                + " --map COLUMN=FIELD, as in --map 2=%s",
            deviceClass.name(), names, labels(sheet.headings()), names.getFirst()));
  }

  private static String labels(List<Heading> headings) {
    int more = headings.size() - UNUSED_SHOWN_MAX;
    return headings.stream()
        .limit(UNUSED_SHOWN_MAX)
        .map(Heading::label)
        .collect(Collectors.joining(", ", "", more > 0 ? " and " + more + " more" : ""));
  }
}
