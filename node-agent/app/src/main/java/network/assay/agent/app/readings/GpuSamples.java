package network.assay.agent.app.readings;

import static network.assay.contracts.protocol.TelemetrySample.UNKNOWN_U32;
import static network.assay.contracts.protocol.TelemetrySample.UNKNOWN_U64;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import network.assay.agent.execute.GpuErrors;
import network.assay.contracts.protocol.TelemetrySample;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Series;

/** The GPU samples of one slot, reduced to readings with dcgm-exporter's names and units. */
final class GpuSamples {
  private enum Metric {
    DCGM_FI_DEV_POWER_USAGE,
    DCGM_FI_DEV_GPU_UTIL,
    DCGM_FI_DEV_GPU_TEMP,
    DCGM_FI_DEV_FB_USED,
    DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION,
    DCGM_FI_DEV_ECC_DBE_VOL_TOTAL,
    DCGM_FI_DEV_XID_ERRORS
  }

  private record Channel(int gpu, Metric metric) {}

  private record Sample(long timeMs, BigDecimal value) {}

  private final Map<Channel, List<Sample>> samples = new HashMap<>();

  /** Adds one sample of all GPUs. What a GPU does not report is left out. */
  void add(long timeMs, List<TelemetrySample.Gpu> readings, List<GpuErrors> errors) {
    for (int gpu = 0; gpu < readings.size(); gpu++) {
      Map<Metric, BigDecimal> values = values(readings.get(gpu));
      GpuErrors state = gpu < errors.size() ? errors.get(gpu) : GpuErrors.NONE;
      state
          .uncorrected()
          .ifPresent(
              count -> values.put(Metric.DCGM_FI_DEV_ECC_DBE_VOL_TOTAL, BigDecimal.valueOf(count)));
      state
          .xids()
          .forEach(xid -> values.put(Metric.DCGM_FI_DEV_XID_ERRORS, BigDecimal.valueOf(xid)));
      for (var value : values.entrySet()) {
        samples
            .computeIfAbsent(new Channel(gpu, value.getKey()), _ -> new ArrayList<>())
            .add(new Sample(timeMs, value.getValue()));
      }
    }
  }

  private static Map<Metric, BigDecimal> values(TelemetrySample.Gpu reading) {
    Map<Metric, BigDecimal> values = new HashMap<>();
    divided(reading.powerMw(), UNKNOWN_U32, 1_000)
        .ifPresent(watts -> values.put(Metric.DCGM_FI_DEV_POWER_USAGE, watts));
    divided(reading.utilPermille(), UNKNOWN_U32, 10)
        .ifPresent(percent -> values.put(Metric.DCGM_FI_DEV_GPU_UTIL, percent));
    divided(reading.tempMilliC(), UNKNOWN_U32, 1_000)
        .ifPresent(celsius -> values.put(Metric.DCGM_FI_DEV_GPU_TEMP, celsius));
    divided(reading.memUsedKiB(), UNKNOWN_U64, 1_024)
        .ifPresent(mib -> values.put(Metric.DCGM_FI_DEV_FB_USED, mib));
    divided(reading.energyMj(), UNKNOWN_U64, 1)
        .ifPresent(mj -> values.put(Metric.DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION, mj));
    return values;
  }

  private static Optional<BigDecimal> divided(long value, long unknown, long divisor) {
    return value == unknown
        ? Optional.empty()
        : Optional.of(
            BigDecimal.valueOf(value).divide(BigDecimal.valueOf(divisor), MathContext.DECIMAL128));
  }

  /** One series for each GPU, with the fields that the class declares and one row each period. */
  Map<String, Series> series(DeviceClass deviceClass, long slotStartMs, long periodMs) {
    Map<String, Series.Builder> parts = new TreeMap<>();
    samples.forEach((channel, all) ->
        deviceClass.fields().stream()
            .filter(field -> field.name().equals(channel.metric().name()))
            .forEach(field -> {
              Series.Builder part =
                  parts.computeIfAbsent("gpu" + channel.gpu(), _ -> Series.builder(deviceClass));
              reduce(channel.metric(), all, slotStartMs, periodMs)
                  .forEach((timeMs, value) ->
                      part.put(
                          timeMs,
                          field.name(),
                          value.setScale(field.decimals(), RoundingMode.HALF_UP)));
            }));
    Map<String, Series> series = new TreeMap<>();
    parts.forEach((name, part) -> series.put(name, part.build()));
    return series;
  }

  private static Map<Long, BigDecimal> reduce(
      Metric metric, List<Sample> all, long slotStartMs, long periodMs) {
    Map<Long, BigDecimal> rows = new TreeMap<>();
    // The error count rarely changes, so it is sent once a slot.
    (metric == Metric.DCGM_FI_DEV_ECC_DBE_VOL_TOTAL ? List.of(all.getLast()) : all)
        .stream()
            .collect(
                Collectors.groupingBy(
                    sample -> sample.timeMs() - (sample.timeMs() - slotStartMs) % periodMs))
            .forEach((timeMs, period) -> rows.put(timeMs, reduce(metric, period)));
    return rows;
  }

  private static BigDecimal reduce(Metric metric, List<Sample> period) {
    return switch (metric) {
      case DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION,
          DCGM_FI_DEV_ECC_DBE_VOL_TOTAL,
          DCGM_FI_DEV_XID_ERRORS ->
          period.getLast().value();
      default ->
          period.stream()
              .map(Sample::value)
              .reduce(BigDecimal.ZERO, BigDecimal::add)
              .divide(BigDecimal.valueOf(period.size()), MathContext.DECIMAL64);
    };
  }
}
