package network.assay.agent.app;

import static network.assay.contracts.protocol.TelemetrySample.UNKNOWN_U32;
import static network.assay.contracts.protocol.TelemetrySample.UNKNOWN_U64;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import network.assay.agent.execute.Gpu;
import network.assay.agent.execute.container.Availability;
import network.assay.agent.execute.container.GpuPool;
import network.assay.agent.execute.container.SharedCards;
import network.assay.contracts.protocol.TelemetrySample;
import network.assay.contracts.service.Amounts;

/**
 * The status of one GPU of this machine.
 *
 * @param uuid the driver's identifier
 * @param memoryBytes the dedicated memory; absent if the driver does not report it
 * @param cdi the CDI device name for containers; absent if no CDI file lists the GPU
 * @param health "ok" with the temperature, or a description of the problem
 */
public record CardLine(
    String uuid, String name, Optional<Long> memoryBytes, Optional<String> cdi, String health) {
  private static final long HOT_MILLI_C = 95_000;

  /**
   * Reads the current status of every GPU from the driver.
   *
   * @param cdiNames all CDI devices of this machine
   */
  static List<CardLine> of(Gpu gpu, SortedSet<String> cdiNames) {
    List<Gpu.Card> cards = gpu.cards();
    List<TelemetrySample.Gpu> readings = gpu.read();
    List<CardLine> lines = new ArrayList<>();
    for (int index = 0; index < cards.size(); index++) {
      Gpu.Card card = cards.get(index);
      Optional<TelemetrySample.Gpu> reading =
          index < readings.size() ? Optional.of(readings.get(index)) : Optional.empty();
      lines.add(
          new CardLine(
              card.uuid(),
              card.name(),
              card.memoryBytes() == UNKNOWN_U64
                  ? Optional.empty()
                  : Optional.of(card.memoryBytes()),
              GpuPool.device(card.uuid(), index, cdiNames, "nvidia.com/gpu"),
              reading.map(CardLine::health).orElse("gone: the driver does not list it any more")
                  + GpuPool.unsupported(card.uuid(), index, cdiNames)
                      .map(why -> "; " + why)
                      .orElse("")));
    }
    return lines;
  }

  /** Returns a copy whose health text says why containers cannot use this GPU, if they cannot. */
  CardLine with(Availability availability) {
    String note =
        availability.withheld(uuid).map(why -> "; not offered for containers: " + why).orElse("");
    return new CardLine(uuid, name, memoryBytes, cdi, health + note);
  }

  /** Returns a copy whose health text says why this GPU is reserved for models, if it is. */
  CardLine with(SharedCards shared) {
    if (!shared.isInBetterUse(uuid)) {
      return this;
    }
    double earnings = shared.earningsPerHour(uuid);
    String why =
        Double.isInfinite(earnings)
            ? "a model has not had its first turn on it"
            : "models earn %s an hour on it, and a rental pays %s"
                .formatted(dollars(earnings), dollars(shared.rentPerHour()));
    return new CardLine(uuid, name, memoryBytes, cdi, health + "; kept from containers: " + why);
  }

  private static String dollars(double baseUnits) {
    return Amounts.dollars(BigInteger.valueOf((long) baseUnits));
  }

  static String health(TelemetrySample.Gpu reading) {
    boolean silent =
        reading.tempMilliC() == UNKNOWN_U32
            && reading.powerMw() == UNKNOWN_U32
            && reading.utilPermille() == UNKNOWN_U32;
    if (silent) {
      return "no readings: the driver reports nothing about it";
    }
    if (reading.tempMilliC() == UNKNOWN_U32) {
      return "ok, temperature unknown";
    }
    String degrees = reading.tempMilliC() / 1_000 + " °C";
    return reading.tempMilliC() >= HOT_MILLI_C ? "hot: " + degrees : "ok, " + degrees;
  }
}
