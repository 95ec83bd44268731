package network.assay.coordinator.client.usage.internal;

import java.math.BigInteger;
import java.time.LocalDate;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Collectors;
import network.assay.contracts.service.Amounts;

/**
 * A usage report as one web page, without scripts.
 *
 * @param lastDay of the chart, which shows {@link #DAYS} days
 */
public record UsagePage(UsageReport report, LocalDate lastDay) {
  public static final int DAYS = 30;
  public static final int REQUESTS = 50;

  private static final String STYLE =
      """
      :root { color-scheme: light dark }
      body { font: 16px/1.5 system-ui, sans-serif; max-width: 72rem; margin: 2rem auto; padding: 0 1rem }
      .chart { display: flex; align-items: flex-end; gap: 2px; height: 10rem; border-bottom: 1px solid }
      .chart div { flex: 1; background: #3b7dd8 }
      .axis { display: flex; justify-content: space-between; margin-top: 0 }
      .wide { overflow-x: auto }
      table { border-collapse: collapse; width: 100%; font-variant-numeric: tabular-nums }
      th, td { padding: .3rem .6rem; text-align: right; border-bottom: 1px solid #8884 }
      td { white-space: nowrap }
      th:first-child { text-align: left; padding-left: 0; min-width: 7rem }
      td[data-label=receipt], td[data-label=model] { white-space: normal; overflow-wrap: anywhere; min-width: 9rem }
      td[data-label=receipt] { font: .75rem/1.5 monospace }
      p { overflow-wrap: anywhere }
      @media (max-width: 48rem) {
        tr { display: grid; grid-template-columns: repeat(3, 1fr); padding: .5rem 0; border-bottom: 1px solid #8884 }
        tr:first-child { display: none }
        th, td { border: 0; padding: .15rem 0; text-align: left; white-space: normal; overflow-wrap: anywhere }
        th, td[data-label=receipt] { grid-column: 1 / -1 }
        td[data-label=model] { grid-column: span 2 }
        td::before { content: attr(data-label); display: block; font: .75rem system-ui, sans-serif; opacity: .75 }
      }
      """;

  public String html() {
    String notes =
        report.notes().stream()
            .map(note -> "<p>" + escape(note) + "</p>\n")
            .collect(Collectors.joining());
    String figures =
        (report.rows().isEmpty() ? "" : chart())
            + UsageTable.of(report).stream().map(UsagePage::table).collect(Collectors.joining());
    return """
    <!DOCTYPE html>
    <html lang="en">
    <meta charset="utf-8">
    <meta name="viewport" content="width=device-width, initial-scale=1">
    <title>Usage - Assay</title>
    <style>%s</style>
    <h1>Usage</h1>
    <p>You spent <b>%s</b> in the last %d days. For other periods, JSON and CSV, run <code>assay usage</code>.</p>
    %s
    </html>
    """
        .formatted(STYLE, Amounts.dollars(report.total().spent()), DAYS, notes + figures);
  }

  private String chart() {
    SortedMap<LocalDate, UsageTotals> days = report.byDay();
    BigInteger most =
        days.values().stream().map(UsageTotals::spent).reduce(BigInteger.ONE, BigInteger::max);
    LocalDate firstDay = lastDay.minusDays(DAYS - 1);
    StringBuilder bars = new StringBuilder();
    for (LocalDate day : firstDay.datesUntil(lastDay.plusDays(1)).toList()) {
      BigInteger spent = days.getOrDefault(day, UsageTotals.NONE).spent();
      long percent = (long) Math.ceil(100 * spent.doubleValue() / most.doubleValue());
      bars.append(
          "<div style=\"height:%d%%\" title=\"%s: %s\"></div>"
              .formatted(percent, day, Amounts.dollars(spent)));
    }
    return """
    <h2>Spent per day, up to %s</h2>
    <div class="chart" role="img" aria-label="A bar for each day of the table below">%s</div>
    <p class="axis"><span>%s</span><span>%s</span></p>
    """
        .formatted(Amounts.dollars(most), bars, firstDay, lastDay);
  }

  /** On a phone each line becomes a card, whose cells show their own labels. */
  private static String table(UsageTable table) {
    StringBuilder rows =
        new StringBuilder("<tr><th>" + String.join("</th><th>", table.headings()) + "</th></tr>\n");
    for (List<String> line : table.lines()) {
      rows.append("<tr><th>").append(escape(line.getFirst())).append("</th>");
      for (int column = 1; column < line.size(); column++) {
        rows.append(
            "<td data-label=\"%s\">%s</td>"
                .formatted(table.headings().get(column), escape(line.get(column))));
      }
      rows.append("</tr>\n");
    }
    return "<h2>%s</h2><div class=\"wide\" tabindex=\"0\"><table>%s</table></div>"
        .formatted(table.title(), rows);
  }

  /** Names appear only between tags, never in an attribute. */
  private static String escape(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;");
  }
}
