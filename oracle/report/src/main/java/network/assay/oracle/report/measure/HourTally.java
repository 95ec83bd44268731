package network.assay.oracle.report.measure;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.telemetry.Measurement;

/**
 * One oracle's test results for an hour. Each round tests all devices, so a device that is missing
 * from a round has failed it.
 *
 * @param transferRounds the number of transfer rounds started on this hour's day
 * @param rates the rates from the latest transfer round, which may be in an earlier hour
 */
public record HourTally(
    long hour, int echoRounds, int transferRounds, List<Echoes> echoes, List<Rates> rates) {
  private static final int HOURS_A_DAY = 24;

  /**
   * One device's results in the echo tests, which measure uptime and latency.
   *
   * @param files the ids of the files that the device proved it stores after every answered echo
   */
  public record Echoes(Address device, int answered, long subnet, int latencyMs, List<Long> files) {
    private Echoes without(long file) {
      return new Echoes(
          device, answered, subnet, latencyMs, files.stream().filter(id -> id != file).toList());
    }

    private Echoes mergeWith(Echoes later) {
      return new Echoes(
          device,
          answered + later.answered,
          later.subnet,
          Math.min(latencyMs, later.latencyMs),
          files.stream().filter(later.files::contains).toList());
    }
  }

  /** One device's download and upload rates, measured in a transfer round (a bandwidth test). */
  public record Rates(Address device, long downloadKbit, long uploadKbit) {}

  public static HourTally empty(long hour) {
    return new HourTally(hour, 0, 0, List.of(), List.of());
  }

  /** Starts a later hour's tally. Keeps the rates and, on the same day, the transfer count. */
  public HourTally next(long laterHour) {
    boolean isSameDay = hour / HOURS_A_DAY == laterHour / HOURS_A_DAY;
    return new HourTally(laterHour, 0, isSameDay ? transferRounds : 0, List.of(), rates);
  }

  public HourTally withEchoRound(List<Echoes> round) {
    Map<Address, Echoes> all = new LinkedHashMap<>();
    Stream.concat(echoes.stream(), round.stream())
        .forEach(each -> all.merge(each.device(), each, Echoes::mergeWith));
    return new HourTally(
        hour,
        echoRounds + 1,
        transferRounds,
        all.values().stream().limit(Measurement.DEVICES_MAX).toList(),
        rates);
  }

  /**
   * Removes a file from the results of the device that stores it, because the device withheld the
   * file from the sponsor that pays for its storage. The file does not count for this hour, even if
   * the device passed its storage tests.
   */
  public HourTally withFileWithheld(Address holder, long file) {
    List<Echoes> changed =
        echoes.stream()
            .map(each -> each.device().equals(holder) ? each.without(file) : each)
            .toList();
    return new HourTally(hour, echoRounds, transferRounds, changed, rates);
  }

  /**
   * Counts a bandwidth test round when it starts, so that an oracle cannot exceed the daily traffic
   * limit by restarting.
   */
  public HourTally withTransferStarted() {
    return new HourTally(hour, echoRounds, transferRounds + 1, echoes, rates);
  }

  /**
   * Replaces all rates. If old rates were kept, several device keys could take turns on one network
   * link and each be credited with its full bandwidth.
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
