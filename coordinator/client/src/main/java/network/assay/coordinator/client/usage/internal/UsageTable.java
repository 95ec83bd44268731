package network.assay.coordinator.client.usage.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.service.Amounts;
import network.assay.coordinator.client.keys.internal.Allowance;
import network.assay.coordinator.client.keys.internal.NamedKey;

/** A table for people, in a terminal or on the page. The first cell names its line. */
record UsageTable(String title, List<String> headings, List<List<String>> lines) {
  /** The tables of a report that have something to show. */
  static List<UsageTable> of(UsageReport report) {
    boolean hasKeys = report.rows().stream().anyMatch(row -> !row.key().equals(NamedKey.OWNER));
    return Stream.of(
            limits(report),
            sums("By day", "day (UTC)", report.byDay()),
            sums("By model", "model or image", report.byModel()),
            sums("By key", "key", hasKeys ? report.byKey() : Map.of()),
            prices(report),
            requests(report))
        .filter(table -> !table.lines.isEmpty())
        .toList();
  }

  private static UsageTable sums(String title, String heading, Map<?, UsageTotals> groups) {
    List<List<String>> lines = new ArrayList<>();
    groups.forEach((name, totals) -> lines.add(sum(name.toString(), totals)));
    groups.values().stream()
        .reduce(UsageTotals::plus)
        .ifPresent(total -> lines.add(sum("total", total)));
    return new UsageTable(
        title,
        List.of(
            heading,
            "purchases",
            "input tokens",
            "output tokens",
            "spent",
            "refunded",
            "audits passed",
            "audits failed",
            "cached tokens",
            "saved"),
        lines);
  }

  private static List<String> sum(String name, UsageTotals totals) {
    return List.of(
        name,
        count(totals.purchases()),
        count(totals.inputTokens()),
        count(totals.outputTokens()),
        Amounts.dollars(totals.spent()),
        Amounts.dollars(totals.refunded()),
        count(totals.auditsPassed()),
        count(totals.auditsFailed()),
        count(totals.cachedTokens()),
        Amounts.dollars(totals.saved()));
  }

  private static UsageTable limits(UsageReport report) {
    return new UsageTable(
        "Limits",
        List.of("limit of", "amount", "per", "spent or held", "left"),
        report.limits().stream().map(UsageTable::limit).toList());
  }

  private static List<String> limit(Allowance limit) {
    return List.of(
        limit.key().equals(NamedKey.OWNER) ? "the proxy's budget" : limit.key(),
        Amounts.dollars(limit.limit()),
        limit.per(),
        Amounts.dollars(limit.used()),
        Amounts.dollars(limit.left()));
  }

  private static UsageTable prices(UsageReport report) {
    List<List<String>> lines = new ArrayList<>();
    for (Map.Entry<String, UsageTotals> model : report.byModel().entrySet()) {
      for (UsageTotals.UnitPrices prices : model.getValue().prices()) {
        lines.add(
            List.of(
                model.getKey(),
                Amounts.dollars(prices.input()),
                Amounts.dollars(prices.cached()),
                Amounts.dollars(prices.output())));
      }
    }
    return new UsageTable(
        "Prices paid, without surcharges and audit fees",
        List.of("a million tokens of", "input", "cached input", "output"),
        lines);
  }

  private static UsageTable requests(UsageReport report) {
    return new UsageTable(
        "Newest requests",
        List.of(
            "time",
            "key",
            "model",
            "input tokens",
            "cached tokens",
            "output tokens",
            "spent",
            "receipt"),
        report.requests().stream().map(UsageTable::request).toList());
  }

  private static List<String> request(UsageReport.Request request) {
    UsageTotals totals = request.row().totals();
    return List.of(
        request.time().toString(),
        request.row().key(),
        request.row().model(),
        count(totals.inputTokens()),
        count(totals.cachedTokens()),
        count(totals.outputTokens()),
        Amounts.dollars(totals.spent()),
        request.id());
  }

  private static String count(long value) {
    return String.format(Locale.ROOT, "%,d", value);
  }

  String text() {
    StringBuilder format = new StringBuilder("%-" + width(0) + "s");
    for (int column = 1; column < headings.size(); column++) {
      format.append("  %").append(width(column)).append('s');
    }
    return withHeadings()
        .map(line -> format.toString().formatted(line.toArray()))
        .collect(Collectors.joining("\n"));
  }

  private Stream<List<String>> withHeadings() {
    return Stream.concat(Stream.of(headings), lines.stream());
  }

  private int width(int column) {
    return withHeadings().mapToInt(line -> line.get(column).length()).max().orElse(1);
  }
}
