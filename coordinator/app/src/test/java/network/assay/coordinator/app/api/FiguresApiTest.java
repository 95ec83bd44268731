package network.assay.coordinator.app.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.telemetry.Measurement;
import network.assay.coordinator.app.faucet.FaucetTest;
import network.assay.coordinator.app.figures.History;
import network.assay.coordinator.app.figures.Reports;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.store.MeasuredDay;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.type.filter.AnnotationTypeFilter;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The network's figures over HTTP. */
@Tag("integration")
class FiguresApiTest {
  private static final Address DEVICE = TestParties.address(0xd);

  @TempDir private Path folder;
  private TestApi api;
  private History history;

  @BeforeEach
  void start() throws java.io.IOException {
    api = new TestApi(folder, FaucetTest.on(31_337, new TreeSet<>(), () -> 7L));
    history = new History(api.database, api.chain);
  }

  @AfterEach
  void stop() {
    api.close();
  }

  private HttpResponse<String> get(String path) throws Exception {
    return api.sendAsDocumented(api.to(path), "");
  }

  private JsonNode json(String path) throws Exception {
    HttpResponse<String> answer = get(path);
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    return JsonMapper.shared().readTree(answer.body());
  }

  /** Covers every controller, including those that only some coordinators have. */
  @Test
  void theLinkToTheNextPageKeepsTheFilters() {
    assertThat(FiguresController.nextLink("fromS=5&after=1-2", "3-4"))
        .isEqualTo("<?fromS=5&after=3-4>; rel=\"next\"");
    assertThat(FiguresController.nextLink(null, "3-4")).startsWith("<?after=3-4>");
  }

  @Test
  void everyRouteIsDocumentedAndServed() throws Exception {
    ClassPathScanningCandidateComponentProvider scanner =
        new ClassPathScanningCandidateComponentProvider(false);
    scanner.addIncludeFilter(new AnnotationTypeFilter(RestController.class));
    Set<String> served = new TreeSet<>();
    for (BeanDefinition found : scanner.findCandidateComponents("network.assay.coordinator.app")) {
      Class<?> controller = Class.forName(requireNonNull(found.getBeanClassName()));
      for (Method method : controller.getDeclaredMethods()) {
        RequestMapping route =
            AnnotatedElementUtils.findMergedAnnotation(method, RequestMapping.class);
        if (route != null) {
          served.add(route.method()[0] + " " + route.path()[0].replace("{*", "{"));
        }
      }
    }
    Set<String> documented = new TreeSet<>();
    Contract.DOCUMENT
        .path("paths")
        .propertyStream()
        .forEach(path ->
            path.getValue()
                .propertyNames()
                .forEach(method ->
                    documented.add(method.toUpperCase(Locale.ROOT) + " " + path.getKey())));
    assertThat(documented).isEqualTo(served);
    assertThat(json("/v1/openapi.json")).isEqualTo(Contract.DOCUMENT);
  }

  @Test
  void beforeAnythingWasReadNothingIsSaid() throws Exception {
    assertThat(get("/v1/network/figures").statusCode()).isEqualTo(503);
    assertThat(get("/v1/network/figures").body()).contains("HISTORY_NOT_READ");
  }

  @Test
  void aRateOfNothingIsLeftOut() throws Exception {
    history.registered(DEVICE, DEVICE, TestParties.DEVICE_CLASS).at(1_000);
    JsonNode figures = json("/v1/network/figures");
    assertThat(figures.path("rates").path("success").has("perMille")).isFalse();
    assertThat(figures.has("utilisationPerMille")).isFalse();
    assertThat(figures.has("revenuePerNode")).isFalse();
  }

  @Test
  void figuresNodesAndJobsAreJsonAndCsv() throws Exception {
    history.registered(DEVICE, DEVICE, TestParties.DEVICE_CLASS).at(1_000);
    history.opened(-1, TestParties.CONSUMER.address(), DEVICE, 30).at(2_000);
    history.reported(-1, 1, 30).at(2_500);
    JsonNode figures = json("/v1/network/figures");
    assertThat(figures.path("soldS").asLong()).isEqualTo(500);
    assertThat(figures.path("paid").asString()).isEqualTo("30");
    assertThat(figures.path("rates").path("success").path("perMille").asInt()).isEqualTo(1_000);
    assertThat(figures.path("revenuePerNode").path("p50").asString()).isEqualTo("30");
    String id = json("/v1/network/jobs?device=" + DEVICE.hex()).at("/jobs/0/jobId").asString();
    assertThat(id).isEqualTo(Long.toUnsignedString(-1));
    assertThat(json("/v1/network/nodes").at("/nodes/0/device").asString()).isEqualTo(DEVICE.hex());
    for (String table : List.of("steps", "classes", "nodes", "jobs")) {
      HttpResponse<String> csv = get("/v1/network/" + table + ".csv?fromS=1000&toS=3000");
      assertThat(csv.headers().firstValue("content-type"))
          .hasValueSatisfying(type -> assertThat(type).startsWith("text/csv"));
      List<String> lines = csv.body().lines().toList();
      long columns = lines.getFirst().chars().filter(c -> c == ',').count();
      assertThat(lines)
          .hasSizeGreaterThan(1)
          .allSatisfy(
              line -> assertThat(line.chars().filter(c -> c == ',').count()).isEqualTo(columns));
    }
  }

  @Test
  void theBooksOfAWalletNameEveryPaymentAndItsTransactions() throws Exception {
    Address consumer = TestParties.CONSUMER.address();
    history.registered(DEVICE, DEVICE, TestParties.DEVICE_CLASS).at(1_000);
    history.opened(8, consumer, DEVICE, 2_500_000).opened(9, DEVICE, DEVICE, 1).at(2_000);
    history.reported(8, 2, 1_000_001).at(2_100);
    List<String> lines = page("/v1/jobs.csv?consumer=" + consumer.hex()).lines().toList();
    assertThat(lines).hasSize(2);
    assertThat(lines.getLast())
        .contains(",8,1970-01-01T00:33:20Z,1970-01-01T00:33:20Z,1970-01-01T00:35:00Z,,")
        .contains(",2.500000,job,1.000001,1.499999,Test Dollar,PARTIAL,")
        .contains(History.tx("JobOpened", 8), History.tx("JobReported", 8));
    assertThat(BooksController.what(TestParties.spec().toBytes())).startsWith("embeddings 0x");
    assertThat(page("/v1/jobs.csv?fromS=2001&consumer=" + consumer.hex()).lines()).hasSize(1);
  }

  @Test
  void theFaucetGivesByAButton() throws Exception {
    assertThat(page("/faucet")).contains("<button", "development chain");
    HttpRequest.Builder form =
        api.to("/faucet").header("content-type", "application/x-www-form-urlencoded");
    for (String address : List.of(DEVICE.hex(), "<script>")) {
      String body = "address=" + java.net.URLEncoder.encode(address, UTF_8);
      assertThat(api.send(form.POST(HttpRequest.BodyPublishers.ofString(body))).body())
          .contains(address.equals("<script>") ? "Enter an address: 0x" : "has 100 test dollars")
          .doesNotContain("<script>");
    }
  }

  private String page(String path) throws Exception {
    HttpResponse<String> answer = get(path);
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    return answer.body();
  }

  /** Zero percent of nothing would be a claim, and so would be a healthy node that nobody sees. */
  @Test
  void pagesSayWhatIsNotKnown() throws Exception {
    history.registered(DEVICE, DEVICE, TestParties.DEVICE_CLASS).at(1_000);
    assertThat(page("/network"))
        .contains("No settled job yet", "No device was on offer", "unknown")
        .doesNotContain("0.0 %", "<rect");
    assertThat(page("/nodes"))
        .contains("never on offer at this coordinator", "no settled job yet")
        .doesNotContain("0.0 %", ">on offer<");
  }

  @Test
  void pagesShowPlotsWithWordsAndTheTransactionsBehindThem() throws Exception {
    history.registered(DEVICE, DEVICE, TestParties.DEVICE_CLASS).at(1_000);
    history.opened(5, TestParties.CONSUMER.address(), DEVICE, 2_500_000).at(2_000);
    history.reported(5, 1, 2_500_000).at(9_200);
    assertThat(page("/network"))
        .contains("<desc id=\"sold-words\">", "the highest is 1 Jan 02:30: 2.0 h")
        .contains("100.0 %", "2.50", "/v1/network/steps.csv?fromS=1000&amp;toS=9201")
        .contains(History.tx("JobReported", 5))
        .doesNotContain("style=\"", "No settled job yet");
    assertThat(page("/nodes?days=1")).contains("device=" + DEVICE, "2.0 h");
  }

  @Test
  void theListOfDevicesHasPages() throws Exception {
    for (int i = 1; i <= 101; i++) {
      var _ = history.registered(TestParties.address(i), DEVICE, TestParties.DEVICE_CLASS);
    }
    history.at(1_000);
    String last = "/nodes/" + TestParties.address(101);
    assertThat(page("/nodes?page=x")).contains("page=2").doesNotContain(last, "Previous page");
    assertThat(page("/nodes?page=2")).contains(last, "Previous page").doesNotContain("Next page");
  }

  @Test
  void measuredUptimeCoversADayInWhichMissingHoursCountAsZero() throws Exception {
    history.registered(DEVICE, DEVICE, TestParties.DEVICE_CLASS).at(1_000);
    for (long hour = 2; hour <= 30; hour += 2) {
      Reports.addMeasured(
          api.database, hour, new Measurement(DEVICE, 0, 900, 5, hour * 1_000, 2_500, List.of()));
    }
    history.at(31 * 3_600);
    assertThat(page("/nodes/" + DEVICE))
        .containsSubsequence(
            "Measured by the oracles",
            ">45.0 %<",
            "in 12 of them",
            ">30.0 Mbit/s<",
            ">2.5 Mbit/s<");

    history.at(60 * 3_600);
    Optional<MeasuredDay> stale = api.database.transaction(tx -> MeasuredDay.of(tx, DEVICE));
    assertThat(stale).isEmpty();
  }

  @Test
  void reportsAndDeviceHoursAreJsonCsvAndPages() throws Exception {
    history.registered(DEVICE, DEVICE, TestParties.DEVICE_CLASS).at(1_000);
    Reports.add(api.database, DEVICE);
    history.at(11_000);
    JsonNode telemetry = json("/v1/network/figures").path("telemetry");
    assertThat(telemetry.path("reports").asInt()).isEqualTo(2);
    assertThat(telemetry.path("unscored").asInt()).isEqualTo(1);
    assertThat(telemetry.path("utilisationPpm").asInt()).isEqualTo(250_000);
    assertThat(telemetry.path("whPerGpuHour").asInt()).isEqualTo(300);
    assertThat(json("/v1/network/figures?fromS=7200&toS=9000").at("/telemetry/reports").asInt())
        .isZero();
    assertThat(json("/v1/network/reports").at("/reports/1/feeds/weather~1temperature").asString())
        .isEqualTo("-3.5");
    assertThat(page("/v1/network/reports.csv")).contains(",1080000,300,-3.5\r\n", ",,,,,,\r\n");
    JsonNode device = json("/v1/network/nodes/" + DEVICE);
    assertThat(device.at("/node/telemetry/confirmedHours").asInt()).isEqualTo(1);
    assertThat(device.at("/hours/0/quality").asInt()).isEqualTo(900);
    assertThat(page("/v1/network/nodes/" + DEVICE + "/hours.csv"))
        .contains("1,3600,7200,gpu,CONFIRMED,900,true,1080000,1500,1,", "<b>");
    assertThat(page("/network")).contains(">25.0 %<", ">300 Wh<", "scores of 1 of these reports");
    assertThat(page("/nodes")).contains("/nodes/" + DEVICE, ">90.0 %<");
    assertThat(page("/nodes/" + DEVICE))
        .contains(">confirmed<", ">300 Wh<", ">1.5<", "&lt;b&gt;")
        .doesNotContain("<b>");
  }

  @Test
  void aDeviceWithoutHistoryHasAPageAndAnUnknownOneHasNone() throws Exception {
    history.registered(DEVICE, DEVICE, TestParties.DEVICE_CLASS).at(1_000);
    assertThat(page("/nodes/" + DEVICE)).contains("No settled job", "No hourly report");
    assertThat(get("/nodes/" + TestParties.address(1)).statusCode()).isEqualTo(404);
    assertThat(get("/nodes/nonsense").statusCode()).isEqualTo(404);
    assertThat(get("/v1/network/nodes/" + TestParties.address(1)).body())
        .contains("UNKNOWN_DEVICE");
  }

  @Test
  void aWrongSpanIsRefusedByName() throws Exception {
    history.registered(DEVICE, DEVICE, TestParties.DEVICE_CLASS).at(1_000);
    assertThat(get("/v1/network/figures?fromS=9&toS=9").body()).contains("OUT_OF_RANGE");
    assertThat(get("/v1/network/figures?fromS=x").body()).contains("MALFORMED_NUMBER");
    assertThat(get("/v1/network/jobs?after=1").body()).contains("MALFORMED_NUMBER");
  }

  @Test
  void whatANodeCallsItselfIsNoFormula() {
    Csv csv = new Csv(List.of("a", "b"));
    csv.add("=cmd()", "with \"quotes\", and a comma");
    assertThat(new String(requireNonNull(csv.answer("x").getBody()), UTF_8))
        .isEqualTo("a,b\r\n'=cmd(),\"with \"\"quotes\"\", and a comma\"\r\n");
  }
}
