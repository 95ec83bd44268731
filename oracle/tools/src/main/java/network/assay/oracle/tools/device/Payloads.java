package network.assay.oracle.tools.device;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Senml;
import network.assay.contracts.protocol.telemetry.Series;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.oracle.tools.device.trace.Trace;

/** Turns a trace into the SenML of one device's slots. */
final class Payloads {
  private final Optional<String> selected;

  /** A GPU keeps its part name when another one stops reporting. */
  private final Map<String, String> partNames = new HashMap<>();

  /** {@code selected} names the device to send, if the trace has several. */
  Payloads(Optional<String> selected) {
    this.selected = selected;
  }

  /** The trace's series that belong to this device, by part name. */
  Map<String, Series> parts(Map<String, Series> trace, DeviceClass deviceClass) {
    Map<String, Series> chosen = new TreeMap<>(trace);
    selected.ifPresent(name -> chosen.keySet().removeIf(other -> !other.equals(name)));
    if (chosen.size() > deviceClass.partsMax() || (chosen.isEmpty() && selected.isPresent())) {
      throw new ConfigProblem(
          "Name one of the input's devices with --select: "
              + NetworkDescription.printable(String.join(", ", trace.keySet())));
    }
    // The first line of a pipe has one GPU, which gets its name only when another follows.
    partNames.keySet().removeIf(name -> name.equals(Trace.UNNAMED) && !trace.containsKey(name));
    Map<String, Series> parts = new TreeMap<>();
    chosen.forEach((name, series) -> {
      String next = (deviceClass.compute() ? "gpu" : "part") + partNames.size();
      parts.put(
          deviceClass.partsMax() == 1 ? "" : partNames.computeIfAbsent(name, _ -> next), series);
    });
    return parts;
  }

  /** The payload for a span, or empty without readings. Too many readings are thinned evenly. */
  static Optional<byte[]> of(
      Map<String, Series> parts, DeviceClass deviceClass, long fromMs, long toMs) {
    Map<String, Series> span = new TreeMap<>();
    parts.forEach((name, series) -> span.put(name, series.slice(fromMs, toMs)));
    int rows = span.values().stream().mapToInt(Series::size).max().orElse(0);
    for (int step = Math.ceilDiv(rows, Senml.READINGS_MAX); step > 0 && step <= rows; step++) {
      Map<String, Series> thinned = new TreeMap<>();
      for (Map.Entry<String, Series> part : span.entrySet()) {
        thinned.put(part.getKey(), everyNth(part.getValue(), step, deviceClass));
      }
      byte[] payload = Senml.write(deviceClass, thinned);
      if (payload.length <= Senml.BYTES_MAX) {
        return Optional.of(payload);
      }
    }
    return Optional.empty();
  }

  private static Series everyNth(Series series, int step, DeviceClass deviceClass) {
    Series.Builder kept = Series.builder(deviceClass);
    for (int row = 0; row < series.size(); row += step) {
      for (int field = 0; field < deviceClass.fields().size(); field++) {
        long _ = kept.putScaled(series.timeMs(row), field, series.value(field, row));
      }
    }
    return kept.build();
  }
}
