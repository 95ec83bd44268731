package network.assay.oracle.tools.device.source;

import java.time.ZoneId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Series;
import network.assay.oracle.tools.device.trace.Trace;
import network.assay.oracle.tools.device.trace.TraceReader;

/** Parses an input again and again, and tells the user once how it is understood. */
public final class TraceParser {
  private final ZoneId zone;
  private final Map<String, String> renames;
  private final Consumer<String> notes;
  private final boolean refusesDoubts;
  private final Set<String> warned = new HashSet<>();
  private boolean explained;

  public TraceParser(
      ZoneId zone, Map<String, String> renames, boolean refusesDoubts, Consumer<String> notes) {
    this.refusesDoubts = refusesDoubts;
    this.zone = zone;
    this.renames = renames;
    this.notes = notes;
  }

  Trace parse(byte[] bytes, String name, DeviceClass deviceClass, List<Long> arrivalsMs) {
    return TraceReader.read(bytes, name, deviceClass, zone, renames, arrivalsMs);
  }

  Map<String, Series> explained(Trace trace) {
    if (refusesDoubts && !trace.doubts().isEmpty()) {
      throw new IllegalArgumentException(
          "Nothing is signed while the input is in doubt. " + String.join(" ", trace.doubts()));
    }
    trace.allDoubts().stream()
        .filter(warned::add)
        .forEach(doubt -> notes.accept("In doubt: " + doubt));
    if (!explained) {
      explained = true;
      trace
          .columns()
          .forEach((field, column) -> notes.accept("Sending " + field + " from " + column + "."));
      trace.notes().forEach(notes);
    }
    return trace.devices();
  }
}
