package network.assay.coordinator.app.web;

import java.util.List;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import network.assay.contracts.service.stats.TelemetryTotals;
import network.assay.coordinator.app.figures.DeviceHour;
import network.assay.coordinator.app.figures.Figures;
import network.assay.coordinator.app.figures.Telemetry;

/** The history of the hourly reports, for the network and for one device. */
final class TelemetryPlots {
  /** In thousandths. */
  private static final long TEN_PERCENT = 100;

  private TelemetryPlots() {}

  private record Measure(String id, String title, long unit, LongFunction<String> text) {
    Plot plot(List<Long> times, List<Long> values, long grainS) {
      return Plot.of(id, title, times, values, unit, time -> PageFormats.at(time, grainS), text);
    }
  }

  /** GPU plots are left out while no GPU-hour was reported. */
  static List<Plot> of(Figures figures) {
    Plot active =
        plot(
            figures,
            new Measure("active", "Active device-hours", 1, Long::toString),
            TelemetryTotals::activeHours);
    if (figures.telemetry().totals().gpuHours() == 0) {
      return List.of(active);
    }
    return List.of(
        active,
        plot(
            figures,
            new Measure("utilisation", "GPU utilisation", TEN_PERCENT, TelemetryPlots::percent),
            sum -> sum.utilisationPpm().orElse(0L) / 1_000),
        plot(
            figures,
            new Measure("energy", "Energy per GPU-hour", 1, value -> value + " Wh"),
            sum -> sum.whPerGpuHour().orElse(0L)));
  }

  private static Plot plot(
      Figures figures, Measure measure, ToLongFunction<TelemetryTotals> value) {
    List<Telemetry.Step> steps = figures.telemetry().steps();
    return measure.plot(
        steps.stream().map(Telemetry.Step::fromS).toList(),
        steps.stream().map(step -> value.applyAsLong(step.totals())).toList(),
        figures.span().stepS());
  }

  /** One column for each of these hours, which must be newest first and not empty. */
  static List<Plot> of(List<DeviceHour> newestFirst) {
    List<DeviceHour> hours = newestFirst.reversed();
    List<Long> times = hours.stream().map(DeviceHour::fromS).toList();
    Plot quality =
        new Measure("quality", "Quality", TEN_PERCENT, TelemetryPlots::percent)
            .plot(times, hours.stream().map(hour -> (long) hour.quality()).toList(), 60);
    if (hours.stream().allMatch(hour -> hour.energyJ() == 0)) {
      return List.of(quality);
    }
    List<Long> watts = hours.stream().map(h -> h.energyJ() / (h.toS() - h.fromS())).toList();
    return List.of(
        quality,
        new Measure("energy", "Energy per hour", 1, value -> value + " Wh").plot(times, watts, 60));
  }

  private static String percent(long perMille) {
    return PageFormats.share(perMille, 1_000);
  }
}
