package network.assay.coordinator.app.api;

import static network.assay.contracts.protocol.ContainerFeature.HTTP_SERVICE;
import static network.assay.contracts.protocol.ContainerFeature.RENTAL;
import static network.assay.contracts.protocol.ContainerFeature.VOUCHERS;
import static network.assay.contracts.protocol.ContainerFeature.WRITABLE_ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.PersonalMessage;
import network.assay.contracts.protocol.StopRequest;
import network.assay.contracts.protocol.payment.AccountSignature;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.coordinator.app.chain.PayerSignatures;
import network.assay.coordinator.app.figures.History;
import network.assay.coordinator.app.flow.FakeChain;
import network.assay.coordinator.app.flow.FakeMetered;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.follower.JobProjection;
import network.assay.coordinator.app.jobs.StopService;
import network.assay.coordinator.app.json.ApiJson;
import network.assay.coordinator.app.store.JobEvent;
import network.assay.coordinator.app.store.Jobs.Job;
import network.assay.coordinator.app.web.BrowserStory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A purchase has the same description in the API's answers and on the pages. */
@Tag("integration")
class PurchaseListsTest {
  private static final Address CONSUMER = TestParties.CONSUMER.address();
  private static final String IMAGE = "example.org/<i>tools</i>";
  private static final String ESCAPED_IMAGE = "example.org/&lt;i&gt;tools&lt;/i&gt;";

  private final FakeChain chain = new FakeChain();
  private TestApi api;
  private MeteredOrders orders;
  private Job running;
  private Job stopped;
  private Job ended;

  @BeforeEach
  void rentThreeMachines(@TempDir Path folder) throws Exception {
    chain.seconds = Optional.of(new FakeMetered());
    api = new TestApi(folder, Optional.empty(), chain);
    new History(api.database, chain).at(1_000);
    orders = new MeteredOrders(api.database, chain, IMAGE, Map.of());
    running = orders.running(1, VOUCHERS, WRITABLE_ROOT, RENTAL);
    stopped = orders.running(2, VOUCHERS, WRITABLE_ROOT, RENTAL);
    ended = orders.running(3, VOUCHERS, WRITABLE_ROOT, RENTAL);
    stop(stopped);
    payAndClose(ended, 10);
  }

  @AfterEach
  void close() {
    api.close();
  }

  @Test
  void aPaidRentalHasEndedAndKeepsItsReleasedState() throws Exception {
    JsonNode job = json("/v1/jobs/" + ended.orderHash());
    String expected =
        """
        {"name": "%s", "kind": "RENTAL", "runs": "%s", "state": "ENDED",
         "price": "10800", "hourly": true, "spent": "180"}
        """
            .formatted(name(ended), IMAGE);
    assertThat(job.path("purchase")).isEqualTo(ApiJson.MAPPER.readTree(expected));
    assertThat(listed(ended)).isEqualTo(job.path("purchase"));
    assertThat(job.path("state").asString()).isEqualTo("REFUNDED");
  }

  @Test
  void aStoppedRentalIsNotRunning() throws Exception {
    assertThat(listed(running).path("state").asString("")).isEqualTo("RUNNING");
    assertThat(listed(stopped).path("state").asString("")).isEqualTo("CLOSING");
  }

  @Test
  void aServicesMachineHasTheServicesName() throws Exception {
    var terms = new ServiceTerms("web", 80, "", Optional.empty(), List.of());
    Job replica =
        new MeteredOrders(api.database, chain, "", terms.toVariables())
            .running(4, VOUCHERS, WRITABLE_ROOT, RENTAL, HTTP_SERVICE);
    assertThat(listed(replica).valueStream().map(JsonNode::asString))
        .startsWith("web", "SERVICE", "sha256:abababababab");
  }

  @Test
  void aJobThatWasPaidByVouchersIsNotShownAsRefunded() throws Exception {
    Job job = orders.running(4, VOUCHERS);
    payAndClose(job, 20);
    assertThat(page("/jobs/" + job.orderHash())).doesNotContain("Refunded as credit");
    assertThat(listed(job).path("state").asString("")).isEqualTo("ENDED");
  }

  @Test
  void anOrderWithoutItsSpecificationIsStillListed() throws Exception {
    api.database.run(tx -> tx.sql("UPDATE jobs SET spec=''").update());
    assertThat(listed(ended).valueStream().map(JsonNode::asString))
        .startsWith(ended.orderHash().hex().substring(0, 10), "JOB", "", "ENDED");
  }

  @Test
  void theOrdersPageAndTheExplorerDescribeIt() throws Exception {
    assertThat(page("/jobs/" + running.orderHash()))
        .contains("Rental " + name(running), ESCAPED_IMAGE, ">Running<", "$0.0108 an hour");
    List<String> rows = List.of(page("/explorer/accounts/" + CONSUMER).split("<tr", -1));
    Map.of(running, ">Running<", stopped, ">Closing<", ended, ">Ended<")
        .forEach((job, state) ->
            assertThat(rows)
                .filteredOn(row -> row.contains(name(job)))
                .singleElement()
                .asString()
                .contains(state, ESCAPED_IMAGE, "$0.0108 an hour"));
  }

  @Test
  void theAccountPageListsAStoppedRentalApart() throws Exception {
    BrowserStory.run(
        "purchases",
        api,
        CONSUMER.hex(),
        running.orderHash().hex(),
        stopped.orderHash().hex(),
        ended.orderHash().hex());
  }

  private static String name(Job rental) {
    return "assay-" + rental.orderHash().hex().substring(2, 10);
  }

  private void stop(Job job) {
    var signature =
        TestParties.CONSUMER.sign(PersonalMessage.digest(StopRequest.text(job.orderHash())));
    var _ =
        new StopService(api.database, PayerSignatures.KEYS_ONLY, () -> 9L)
            .stop(job, AccountSignature.of(signature));
  }

  private void payAndClose(Job job, int block) {
    String hash = Bytes32.ZERO.hex();
    Map<String, String> paid = Map.of("amount", "180", "paid", "180");
    Map<String, String> rest = Map.of("amount", "120");
    List<JobEvent> events =
        List.of(
            new JobEvent("VoucherPaid", job.jobId(), paid, block, 0, hash, hash),
            new JobEvent("RateJobClosed", job.jobId(), paid, block, 1, hash, hash),
            new JobEvent("JobRefunded", job.jobId(), rest, block, 2, hash, hash));
    api.database.run(tx -> new JobProjection((_, _) -> {}).onBlock(events, chain.nowS, tx));
  }

  private JsonNode listed(Job job) throws Exception {
    return json("/v1/jobs?consumer=" + CONSUMER)
        .path("jobs")
        .valueStream()
        .filter(line -> line.path("orderHash").asString().equals(job.orderHash().hex()))
        .findFirst()
        .orElseThrow()
        .path("purchase");
  }

  private JsonNode json(String path) throws Exception {
    return ApiJson.MAPPER.readTree(api.sendAsDocumented(api.to(path), "").body());
  }

  private String page(String path) throws Exception {
    var response = api.send(api.to(path));
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return response.body();
  }
}
