package network.assay.coordinator.client.usage.internal;

import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import network.assay.coordinator.client.keys.internal.Allowance;

/**
 * A consumer's purchases, summed by day and by model. It lists only the newest requests.
 *
 * @param rows oldest day first
 * @param notes what the figures lack
 * @param requests newest first
 */
public record UsageReport(
    List<Row> rows, List<String> notes, List<Allowance> limits, List<Request> requests) {
  /** What was bought. */
  public enum Kind {
    INFERENCE,
    JOB,
    RENTAL,
    QUESTION;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * One day of one model and key.
   *
   * @param day in UTC
   * @param model or a job's workload and image
   */
  public record Row(LocalDate day, Kind kind, String model, String key, UsageTotals totals) {}

  /** One request, as a row of its own. */
  public record Request(Instant time, String id, Row row) {}

  public SortedMap<String, UsageTotals> byKey() {
    return rows.stream()
        .collect(Collectors.toMap(Row::key, Row::totals, UsageTotals::plus, TreeMap::new));
  }

  public UsageTotals total() {
    return rows.stream().map(Row::totals).reduce(UsageTotals.NONE, UsageTotals::plus);
  }

  public SortedMap<LocalDate, UsageTotals> byDay() {
    return rows.stream()
        .collect(Collectors.toMap(Row::day, Row::totals, UsageTotals::plus, TreeMap::new));
  }

  public BigInteger spentSince(LocalDate day) {
    return byDay().tailMap(day).values().stream()
        .map(UsageTotals::spent)
        .reduce(BigInteger.ZERO, BigInteger::add);
  }

  public SortedMap<String, UsageTotals> byModel() {
    return rows.stream()
        .collect(Collectors.toMap(Row::model, Row::totals, UsageTotals::plus, TreeMap::new));
  }
}
