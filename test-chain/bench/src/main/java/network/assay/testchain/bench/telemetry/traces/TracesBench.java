package network.assay.testchain.bench.telemetry.traces;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.DeviceClasses;
import network.assay.contracts.protocol.telemetry.Series;
import network.assay.contracts.protocol.telemetry.score.TraceScore;
import network.assay.oracle.tools.device.trace.TraceReader;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.PartResults;
import network.assay.testchain.devnet.Progress;

/**
 * Counts the healthy readings that the shipped classes flag in real traces, and the injected faults
 * that they catch. A trace's folder has its class in its name.
 */
public final class TracesBench {
  private static final List<String> CLASSES = List.of("gpu", "weather", "solar", "vehicle");

  /** Lists of stations, and traces with faults that their publisher inserted. */
  private static final Pattern NOT_HEALTHY =
      Pattern.compile("stations|stale|interpolated|outliers");

  /** The share of its peak above which an inverter is producing. */
  private static final int DAYLIGHT_DIVISOR = 50;

  private final int trials;
  private final Random random;
  private final Map<String, Tally> falseAlarms = new TreeMap<>();
  private final Map<Fault, Map<String, Tally>> caught = new TreeMap<>();

  private record Tally(long hits, long total) {
    Tally plus(Tally other) {
      return new Tally(hits + other.hits, total + other.total);
    }

    long ppm() {
      return hits * 1_000_000 / total;
    }
  }

  private TracesBench(int trials, long seed) {
    this.trials = trials;
    this.random = new Random(seed);
  }

  /** Injects each fault {@code trials} times into each device's readings. */
  public static void measure(
      Path folder, int trials, long seed, Progress progress, PartResults results)
      throws IOException {
    TracesBench bench = new TracesBench(trials, seed);
    List<Path> files = files(folder);
    progress.say(
        files.isEmpty()
            ? "no traces in " + folder + ", so the rules' errors are not measured; see --traces"
            : "injecting faults into " + files.size() + " traces");
    results.figure("real traces", files.size());
    for (Path file : files) {
      classOf(folder.relativize(file)).ifPresent(type -> bench.measure(file, type));
    }
    bench.report(results);
  }

  private static List<Path> files(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(folder)) {
      return files
          .filter(file -> file.toString().endsWith(".csv"))
          .filter(file -> classOf(folder.relativize(file)).isPresent())
          .filter(file -> !NOT_HEALTHY.matcher(file.getFileName().toString()).find())
          .sorted()
          .toList();
    }
  }

  private static Optional<DeviceClass> classOf(Path file) {
    String folder = String.valueOf(file.getParent());
    return CLASSES.stream().filter(folder::contains).findFirst().flatMap(DeviceClasses::builtIn);
  }

  private void measure(Path file, DeviceClass type) {
    Map<String, Series> devices = TraceReader.read(file, type).devices();
    Map<String, TraceScore> scores = TraceScore.of(type, devices);
    devices.forEach((name, series) -> {
      BitSet flagged = Objects.requireNonNull(scores.get(name)).flagged();
      BitSet unusable = type.name().equals("weather") ? stalled(type, series) : new BitSet();
      int healthy = series.size() - unusable.cardinality();
      flagged.andNot(unusable);
      falseAlarms.merge(type.name(), new Tally(flagged.cardinality(), healthy), Tally::plus);
      if (type.name().equals("weather")) {
        Series coarse = coarsened(type, series, unusable);
        falseAlarms.merge(
            "coarse weather",
            new Tally(flagged(type, coarse).cardinality(), coarse.size()),
            Tally::plus);
      }
      unusable.or(flagged);
      unusable.or(type.name().equals("solar") ? night(series) : new BitSet());
      inject(type, new Injector(type, series, unusable, random));
    });
  }

  /** As an amateur station would report it: in whole degrees Fahrenheit, every 15 minutes. */
  private static Series coarsened(DeviceClass type, Series series, BitSet outages) {
    Series.Builder coarse = Series.builder(type);
    long dueMs = 0;
    for (int row = 0; row < series.size(); row++) {
      if (series.timeMs(row) >= dueMs && series.has(0, row) && !outages.get(row)) {
        dueMs = series.timeMs(row) + 900_000;
        long milliCelsius = Math.round(Math.rint(series.value(0, row) * 0.0018) / 0.0018);
        for (int field = 0; field < type.fields().size(); field++) {
          var _ =
              coarse.putScaled(
                  series.timeMs(row), field, field == 0 ? milliCelsius : series.value(field, row));
        }
      }
    }
    return coarse.build();
  }

  private void inject(DeviceClass type, Injector injector) {
    for (Fault fault : Fault.values()) {
      Map<String, Tally> byClass = caught.computeIfAbsent(fault, _ -> new TreeMap<>());
      for (int trial = 0; trial < trials; trial++) {
        injector
            .trial(fault)
            .ifPresent(hit -> byClass.merge(type.name(), new Tally(hit ? 1 : 0, 1), Tally::plus));
      }
    }
  }

  static BitSet flagged(DeviceClass type, Series series) {
    return TraceScore.of(type, Map.of("device", series)).values().iterator().next().flagged();
  }

  /** Rows that repeat every value of the row before. A station's logger does that in an outage. */
  private static BitSet stalled(DeviceClass type, Series series) {
    BitSet stalled = new BitSet();
    IntStream.range(1, series.size())
        .filter(row ->
            IntStream.range(0, type.fields().size())
                .allMatch(field -> series.value(field, row) == series.value(field, row - 1)))
        .forEach(stalled::set);
    return stalled;
  }

  /** A frozen or copied night is the same as a real one. */
  private static BitSet night(Series series) {
    int field = Injector.mainField(series);
    long threshold = Injector.peak(series, field) / DAYLIGHT_DIVISOR;
    BitSet night = new BitSet();
    IntStream.range(0, series.size())
        .filter(r -> series.value(field, r) < threshold)
        .forEach(night::set);
    return night;
  }

  private void report(PartResults results) {
    falseAlarms.forEach((name, tally) -> {
      results.figure(name + " traces: healthy readings", tally.total);
      results.goal(
          Goal.atMost(name + " traces: healthy readings flagged", tally.ppm(), 10_000, "ppm"));
    });
    caught.forEach((fault, byClass) -> {
      String spans = fault.label() + " spans";
      byClass.forEach((name, tally) ->
          results.figure(name + " traces: " + spans + " caught, ppm", tally.ppm()));
      byClass.values().stream()
          .reduce(Tally::plus)
          .ifPresent(all -> {
            results.figure(spans + " injected", all.total);
            results.goal(Goal.atLeast(spans + " caught", all.ppm(), 950_000, "ppm"));
          });
    });
  }
}
