package network.assay.testchain.acceptance.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The sums that both the indexer and the explorer have. Amounts are in token base units. */
record Totals(
    long jobs,
    long jobsPaid,
    long jobsRefunded,
    long jobsSlashed,
    long paidWindows,
    long tokens,
    long inferencePaid,
    long inferenceRefunded,
    long failedResponses,
    long questions,
    long questionsDecided,
    long questionFees) {
  private static final Pattern RECEIPT = Pattern.compile("/explorer/receipts/0x[0-9a-f]{64}");
  private static final String QUERY =
      """
      { totals { items {
        jobs jobsPaid jobsRefunded jobsSlashed paidWindows tokens inferencePaid inferenceRefunded
        failedResponses questions questionsDecided questionFees } } }
      """;

  static Totals ofIndexer(Indexer indexer) throws Exception {
    return JsonMapper.shared()
        .treeToValue(indexer.query(QUERY).at("/totals/items/0"), Totals.class);
  }

  /** From the explorer's pages. The sums of jobs are in the statistics to which it links. */
  static Totals ofExplorer(URI coordinator) throws Exception {
    try (HttpClient http = HttpClient.newHttpClient()) {
      String overview = get(http, coordinator.resolve("/explorer"));
      String questions = get(http, coordinator.resolve("/explorer/questions"));
      String failed = get(http, coordinator.resolve("/explorer/audits?show=failed"));
      JsonNode figures =
          JsonMapper.shared().readTree(get(http, coordinator.resolve("/v1/network/figures")));
      return new Totals(
          figures.required("jobs").asLong(),
          figures.required("paid").asLong(),
          figures.required("refunded").asLong(),
          figures.required("slashed").asLong(),
          figure(overview, "Paid windows"),
          figure(overview, "Tokens sold"),
          figure(overview, "Paid for inference"),
          figures.required("inferenceRefunded").asLong(),
          RECEIPT.matcher(failed).results().map(link -> link.group()).distinct().count(),
          figure(questions, "Asked"),
          figure(questions, "Decided"),
          figure(questions, "Fees"));
    }
  }

  private static String get(HttpClient http, URI url) throws Exception {
    var response =
        http.send(HttpRequest.newBuilder(url).build(), HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as("%s", url).isEqualTo(200);
    return response.body();
  }

  private static long figure(String page, String label) {
    Matcher found = Pattern.compile(label + "</dt><dd><span>(\\$?)([0-9,.]+)<").matcher(page);
    if (!found.find()) {
      throw new IllegalStateException("No figure \"" + label + "\" is on this page:\n" + page);
    }
    return new BigDecimal(found.group(2).replace(",", ""))
        .movePointRight(found.group(1).isEmpty() ? 0 : 6)
        .longValueExact();
  }
}
