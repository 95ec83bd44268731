package network.assay.oracle.tools.device.source;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.Series;

/** A recorded trace that starts again at {@code startMs}, at the pace of the network's periods. */
public record ReplaySource(ReadingSource recorded, Schedule schedule, long startMs)
    implements ReadingSource {
  @Override
  public Map<String, Series> read(DeviceClass deviceClass)
      throws IOException, InterruptedException {
    Map<String, Series> moved = new LinkedHashMap<>();
    recorded
        .read(deviceClass)
        .forEach((name, series) -> moved.put(name, move(series, deviceClass)));
    return moved;
  }

  private Series move(Series series, DeviceClass deviceClass) {
    double pace = schedule.periodMs(deviceClass) / (deviceClass.periodS() * 1_000.0);
    Series.Builder moved = Series.builder(deviceClass);
    for (int row = 0; row < series.size(); row++) {
      long timeMs = startMs + Math.round((series.timeMs(row) - series.timeMs(0)) * pace);
      for (int field = 0; field < deviceClass.fields().size(); field++) {
        long _ = moved.putScaled(timeMs, field, series.value(field, row));
      }
    }
    return moved.build();
  }
}
