package network.assay.oracle.node.measure;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import network.assay.contracts.protocol.telemetry.Measurement;
import network.assay.contracts.service.Json;
import network.assay.contracts.support.AtomicWriter;
import network.assay.oracle.report.measure.HourTally;
import network.assay.oracle.report.telemetry.Agreement;
import tools.jackson.databind.json.JsonMapper;

/** The tallies of the hours that can still be reported, one file each, so a restart loses none. */
public final class Tallies {
  private static final int HOURS_KEPT = Agreement.WINDOW_HOURS + 2;

  private final Path folder;
  private final NavigableMap<Long, HourTally> hours = new TreeMap<>();

  public Tallies(Path folder) throws IOException {
    this.folder = Files.createDirectories(folder);
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*.json")) {
      for (Path file : files) {
        // A large network's tally exceeds the size that Json.read takes from other parties.
        HourTally tally =
            Json.mapper().treeToValue(JsonMapper.shared().readTree(file), HourTally.class);
        hours.put(tally.hour(), tally);
      }
    }
  }

  synchronized HourTally of(long hour) {
    Map.Entry<Long, HourTally> latest = hours.floorEntry(hour);
    if (latest == null || latest.getKey() < hour - HOURS_KEPT) {
      return HourTally.empty(hour);
    }
    return latest.getKey() == hour ? latest.getValue() : latest.getValue().next(hour);
  }

  synchronized void update(long hour, UnaryOperator<HourTally> change) {
    HourTally tally = change.apply(of(hour));
    if (tally.equals(hours.put(hour, tally))) {
      return;
    }
    try {
      // An oracle without devices writes nothing.
      if (!tally.echoes().isEmpty() || tally.transferRounds() > 0) {
        AtomicWriter.PRIVATE.write(file(hour), Json.write(tally).getBytes(UTF_8));
      }
      while (hours.firstKey() < hour - HOURS_KEPT) {
        Files.deleteIfExists(file(hours.pollFirstEntry().getKey()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write to " + folder + ": " + e.getMessage(), e);
    }
  }

  public List<Measurement> measurements(long hour) {
    return of(hour).measurements();
  }

  /** The hours of this inclusive range in which a device answered. */
  public synchronized List<Long> hoursWithDevices(long first, long last) {
    return hours.subMap(first, true, last, true).values().stream()
        .filter(tally -> !tally.echoes().isEmpty())
        .map(HourTally::hour)
        .toList();
  }

  private Path file(long hour) {
    return folder.resolve(hour + ".json");
  }
}
