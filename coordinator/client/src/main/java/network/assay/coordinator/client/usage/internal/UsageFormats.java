package network.assay.coordinator.client.usage.internal;

import java.math.BigInteger;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.service.Amounts;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.csv.CsvMapper;

/** A usage report as text, JSON or CSV. */
public record UsageFormats(UsageReport report) {
  static final List<String> HEADINGS =
      List.of(
          "purchases",
          "input tokens",
          "output tokens",
          "spent",
          "refunded",
          "audits passed",
          "audits failed");

  /** The cells under {@link #HEADINGS}, for people. */
  static List<String> cells(UsageTotals totals) {
    return List.of(
        count(totals.purchases()),
        count(totals.inputTokens()),
        count(totals.outputTokens()),
        Amounts.dollars(totals.spent()),
        Amounts.dollars(totals.refunded()),
        count(totals.auditsPassed()),
        count(totals.auditsFailed()));
  }

  private static String count(long value) {
    return String.format(Locale.ROOT, "%,d", value);
  }

  /** One table by day, and one by model. */
  public String text() {
    return report.rows().isEmpty()
        ? "Nothing was bought in this period."
        : table("day (UTC)", report.byDay()) + "\n\n" + table("model or image", report.byModel());
  }

  private String table(String heading, Map<?, UsageTotals> groups) {
    List<List<String>> lines = new ArrayList<>(List.of(line(heading, HEADINGS)));
    groups.forEach((name, totals) -> lines.add(line(name.toString(), cells(totals))));
    lines.add(line("total", cells(report.total())));
    StringBuilder format = new StringBuilder("%-" + width(lines, 0) + "s");
    for (int column = 1; column <= HEADINGS.size(); column++) {
      format.append("  %").append(width(lines, column)).append('s');
    }
    return lines.stream()
        .map(line -> format.toString().formatted(line.toArray()))
        .collect(Collectors.joining("\n"));
  }

  private static List<String> line(String name, List<String> cells) {
    return Stream.concat(Stream.of(name), cells.stream()).toList();
  }

  private static int width(List<List<String>> lines, int column) {
    return lines.stream().mapToInt(line -> line.get(column).length()).max().orElse(1);
  }

  /** Amounts are strings of token base units. */
  public ObjectNode json() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    ArrayNode rows = json.putArray("rows");
    report.rows().forEach(row -> rows.add(row(row, BigInteger::toString)));
    put(json.putObject("total"), report.total(), BigInteger::toString);
    report.notes().forEach(json.putArray("notes")::add);
    return json;
  }

  /** One line for each day and model, with amounts in dollars. */
  public String csv() {
    List<Collection<String>> lines = new ArrayList<>();
    lines.add(
        row(
                new UsageReport.Row(LocalDate.EPOCH, UsageReport.Kind.JOB, "", UsageTotals.NONE),
                BigInteger::toString)
            .propertyNames());
    for (UsageReport.Row row : report.rows()) {
      // A spreadsheet would run a name that starts like a formula.
      ObjectNode line =
          row(row, amount -> Units.inDollars(amount).toPlainString())
              .put("model", row.model().replaceFirst("^(?=[=+@-])", "'"));
      lines.add(line.valueStream().map(JsonNode::asString).toList());
    }
    return new CsvMapper().writeValueAsString(lines);
  }

  private static ObjectNode row(UsageReport.Row row, Function<BigInteger, String> amounts) {
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("day", row.day().toString())
            .put("kind", row.kind().label())
            .put("model", row.model());
    put(json, row.totals(), amounts);
    return json;
  }

  private static void put(
      ObjectNode json, UsageTotals totals, Function<BigInteger, String> amounts) {
    json.put("purchases", totals.purchases())
        .put("inputTokens", totals.inputTokens())
        .put("outputTokens", totals.outputTokens())
        .put("spent", amounts.apply(totals.spent()))
        .put("refunded", amounts.apply(totals.refunded()))
        .put("auditsPassed", totals.auditsPassed())
        .put("auditsFailed", totals.auditsFailed());
  }
}
