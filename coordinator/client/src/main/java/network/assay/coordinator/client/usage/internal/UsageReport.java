package network.assay.coordinator.client.usage.internal;

import java.time.LocalDate;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A consumer's purchases, summed by day and by model. It keeps only the sums, so its memory does
 * not grow with the number of purchases.
 *
 * @param rows oldest day first
 * @param notes what the figures lack
 */
public record UsageReport(List<Row> rows, List<String> notes) {
  /** What was bought. */
  public enum Kind {
    INFERENCE,
    JOB,
    RENTAL;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * One day of one model.
   *
   * @param day in UTC
   * @param model or a job's workload and image
   */
  public record Row(LocalDate day, Kind kind, String model, UsageTotals totals) {}

  public UsageTotals total() {
    return rows.stream().map(Row::totals).reduce(UsageTotals.NONE, UsageTotals::plus);
  }

  public SortedMap<LocalDate, UsageTotals> byDay() {
    return rows.stream()
        .collect(Collectors.toMap(Row::day, Row::totals, UsageTotals::plus, TreeMap::new));
  }

  public SortedMap<String, UsageTotals> byModel() {
    return rows.stream()
        .collect(Collectors.toMap(Row::model, Row::totals, UsageTotals::plus, TreeMap::new));
  }
}
