package network.assay.oracle.report.measure;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.telemetry.Measurement;

/**
 * One oracle's tests in an hour. Each round tests all devices, so a device that is missing from a
 * round has failed it.
 *
 * @param transferRounds in the day that the hour belongs to
 * @param rates from the latest transfer round, which may be in an earlier hour
 */
public record HourTally(
    long hour, int echoRounds, int transferRounds, List<Echoes> echoes, List<Rates> rates) {
  private static final int HOURS_A_DAY = 24;

  /**
   * The echoes that one device answered.
   *
   * @param files those that it opened after each of them
   */
  public record Echoes(Address device, int answered, long subnet, int latencyMs, List<Long> files) {
    private Echoes without(long file) {
      return new Echoes(
          device, answered, subnet, latencyMs, files.stream().filter(id -> id != file).toList());
    }

    private Echoes then(Echoes later) {
      return new Echoes(
          device,
          answered + later.answered,
          later.subnet,
          Math.min(latencyMs, later.latencyMs),
          files.stream().filter(later.files::contains).toList());
    }
  }

  /** What one device received and sent in a transfer round. */
  public record Rates(Address device, long downloadKbit, long uploadKbit) {}

  public static HourTally empty(long hour) {
    return new HourTally(hour, 0, 0, List.of(), List.of());
  }

  /** The start of a later hour. */
  public HourTally next(long laterHour) {
    boolean isSameDay = hour / HOURS_A_DAY == laterHour / HOURS_A_DAY;
    return new HourTally(laterHour, 0, isSameDay ? transferRounds : 0, List.of(), rates);
  }

  public HourTally withEchoRound(List<Echoes> round) {
    Map<Address, Echoes> all = new LinkedHashMap<>();
    Stream.concat(echoes.stream(), round.stream())
        .forEach(each -> all.merge(each.device(), each, Echoes::then));
    return new HourTally(
        hour,
        echoRounds + 1,
        transferRounds,
        all.values().stream().limit(Measurement.DEVICES_MAX).toList(),
        rates);
  }

  /** A holder that passes its tests but withholds a file from its sponsor fails the hour too. */
  public HourTally withFileWithheld(Address holder, long file) {
    List<Echoes> changed =
        echoes.stream()
            .map(each -> each.device().equals(holder) ? each.without(file) : each)
            .toList();
    return new HourTally(hour, echoRounds, transferRounds, changed, rates);
  }

  /** A round counts from its start, so that restarts cannot exceed the day's traffic. */
  public HourTally withTransferStarted() {
    return new HourTally(hour, echoRounds, transferRounds + 1, echoes, rates);
  }

  /**
   * Replaces all rates. Otherwise keys could take turns on one link, and each keep its whole rate.
   */
  public HourTally withRates(List<Rates> round) {
    return new HourTally(hour, echoRounds, transferRounds, echoes, round);
  }

  public Map<Address, Rates> ratesByDevice() {
    return rates.stream().collect(Collectors.toMap(Rates::device, each -> each));
  }

  public List<Measurement> measurements() {
    Map<Address, Rates> known = ratesByDevice();
    return echoes.stream()
        .map(each ->
            measurement(each, known.getOrDefault(each.device(), new Rates(each.device(), 0, 0))))
        .toList();
  }

  private Measurement measurement(Echoes seen, Rates rate) {
    int uptime = seen.answered() * Measurement.UPTIME_MAX / echoRounds;
    return new Measurement(
        seen.device(),
        seen.subnet(),
        uptime,
        seen.latencyMs(),
        rate.downloadKbit(),
        rate.uploadKbit(),
        seen.files());
  }
}
