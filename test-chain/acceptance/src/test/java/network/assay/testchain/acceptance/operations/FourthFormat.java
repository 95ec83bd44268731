package network.assay.testchain.acceptance.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.agent.app.inference.journal.InferenceJournal;
import network.assay.contracts.bindings.abi.AnswerRouterAbi;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.answers.ModelAnswer;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.service.Json;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.inference.manifest.ModelKind;
import network.assay.oracle.models.checkpoint.CheckpointSettings;
import network.assay.oracle.models.checkpoint.ReferenceLogits;
import network.assay.oracle.models.listing.CheckpointListing;
import network.assay.oracle.node.measure.Tallies;
import network.assay.oracle.tools.OracleToolsCommand;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Checks the records that release 0.4.0 added. {@link ReleasedRental} checks its rental. */
record FourthFormat(ReleasedData data, AssayContracts contracts) {
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final String JOURNAL = "agent-honest/data/inference.db";

  void theConversationIsRestoredFromItsDifferences() throws IOException, SQLException {
    List<JsonNode> turns = data.json("conversation.json").valueStream().toList();
    List<String> requests = turns.stream().map(turn -> turn.path("request").asString()).toList();
    Map<String, String> bases =
        data.rows().get(JOURNAL).tables().get("content").stream()
            .collect(Collectors.toMap(row -> row.get("id"), row -> row.get("base")));
    // The first prompt was too short for the proxy to recognise it in the second.
    assertThat(requests).map(bases::get).containsExactly("null", "null", requests.get(1));

    try (SqliteStore store = SqliteStore.open(data.file(JOURNAL))) {
      InferenceJournal journal = new InferenceJournal(store);
      for (JsonNode turn : turns) {
        InferenceReceipt receipt = receiptOf(turn);
        assertTheJournalHasWhatWasSigned(journal, receipt);
        assertThePriceIsAsRecorded(receipt, turn);
      }
    }
    assertThat(receiptOf(turns.getLast()).discount()).isPositive();
  }

  private InferenceReceipt receiptOf(JsonNode turn) throws IOException {
    Path file = data.file("proxy/receipts/" + turn.required("request").asString() + ".json");
    return InferenceReceipt.parse(Files.readAllBytes(file));
  }

  private static void assertTheJournalHasWhatWasSigned(
      InferenceJournal journal, InferenceReceipt receipt) {
    var content = journal.content(receipt.id()).orElseThrow();
    Payload payload = Payload.parse(content.getPayload().toByteArray());
    InferenceResponse signed = receipt.response().message();
    assertThat(payload.hash()).isEqualTo(receipt.request().message().payloadHash());
    assertThat(payload.commit(content.getOutput().toByteArray())).isEqualTo(signed.outputHash());
    assertThat(payload.commit(content.getTranscript().toByteArray()))
        .isEqualTo(signed.transcriptHash());
  }

  private static void assertThePriceIsAsRecorded(InferenceReceipt receipt, JsonNode turn) {
    assertThat(receipt.request().message().turn().orElseThrow().cachedPrice()).isEqualTo(10_000);
    assertThat(receipt.cachedTokens().orElse(0)).isEqualTo(turn.required("cachedTokens").asLong());
    assertThat(receipt.discount()).isEqualTo(turn.required("discount").asLong());
    assertThat(receipt.cost()).isEqualTo(turn.required("cost").asLong());
  }

  /**
   * Some oracles sent a transaction after they last stored their balance. At their start they move
   * its cost from that balance to a day's spending.
   */
  void theOraclesGasIsAccountedFor(Map<String, Rows> stored) throws IOException, SQLException {
    Map<String, Rows> now = data.rows();
    assertThat(stored.keySet())
        .filteredOn(store -> stored.get(store).tables().containsKey("gas_balance"))
        .hasSize(4)
        .allSatisfy(store ->
            assertThat(balanceAndSpendingWei(now.get(store)))
                .isEqualTo(balanceAndSpendingWei(stored.get(store))));
  }

  private static BigInteger balanceAndSpendingWei(Rows oracle) {
    return Stream.concat(
            oracle.tables().get("gas_balance").stream().map(row -> row.get("wei")),
            oracle.tables().get("gas_day").stream().map(row -> row.get("spent_wei")))
        .map(BigInteger::new)
        .reduce(BigInteger.ZERO, BigInteger::add);
  }

  void theCheckpointIsListedWithItsCalibration() throws IOException {
    byte[] stored = Files.readAllBytes(data.file("checkpoint.json"));
    ListedModel listed =
        new ModelCatalog(contracts).find("ibm-granite/granite-3.1-1b-a400m-instruct").orElseThrow();
    Manifest manifest = listed.manifest();
    assertThat(manifest.modelKind()).isEqualTo(ModelKind.CHECKPOINT);
    assertThat(ManifestJson.write(manifest)).isEqualTo(stored);
    assertThat(ManifestJson.id(ManifestJson.parse(stored))).isEqualTo(listed.id());
    assertThat(CheckpointSettings.of(manifest).toMap()).isEqualTo(manifest.settings());
    assertThat(ReferenceLogits.of(manifest).encode())
        .isEqualTo(manifest.calibration().get(ReferenceLogits.KEY));

    var report = CheckpointListing.Report.read(data.file("calibration.json"));
    JsonNode again = JSON.readTree(report.toJson().toString());
    for (String field : List.of("band", "calibration", "manifest")) {
      JsonNode recorded = data.json("calibration.json").required(field);
      assertThat(Answers.differences(field, recorded, again.path(field))).isEmpty();
    }
  }

  /** Nodes store nothing about a question, so its record is the router's. */
  void theContractsQuestionHasItsAnswer() throws IOException {
    AnswerCalls router = AnswerCalls.of(contracts).orElseThrow();
    LogFilter filter = LogFilter.of(List.of(router.address())).events(AnswerRouterAbi.Asked.TYPE);
    var logs = contracts.rpc().logs().all(filter, 0);
    assertThat(logs).hasSize(1);
    AnswerCalls.Asked asked = AnswerCalls.Asked.of(logs.getFirst()).orElseThrow();
    JsonNode recorded = data.json("question.json");
    Bytes32 model =
        ManifestJson.id(ManifestJson.parse(Files.readAllBytes(data.file("manifest.json"))));
    assertThat(asked.asker().hex()).isEqualTo(recorded.required("asker").asString());
    assertThat(asked.question().model()).isEqualTo(model);
    assertThat(asked.question().prompt()).contains("What is the number?", "The number is 7.");

    assertThat(router.statusOf(asked.id())).isEqualTo(ModelAnswer.Status.DECIDED);
    assertThat(router.delivered(asked.id(), asked.block()).orElseThrow().answer().number())
        .isEqualTo(recorded.required("answer").asLong());
  }

  void theTalliesGiveTheSameMeasurements() throws IOException {
    Tallies tallies = new Tallies(data.file("oracle-0/data/measurements"));
    JsonNode recorded = data.json("tallies.json");
    assertThat(tallies.hoursWithDevices(0, Long.MAX_VALUE))
        .isNotEmpty()
        .map(String::valueOf)
        .containsExactlyElementsOf(recorded.propertyNames());
    recorded.forEachEntry((hour, then) -> {
      JsonNode now = JSON.readTree(Json.write(tallies.measurements(Long.parseLong(hour))));
      assertThat(Answers.differences(hour, then, now)).isEmpty();
    });
  }

  /** The oracles serve the stored scores, which the command checks against the roots on chain. */
  void theMeasuredHoursAreExplainedAsBefore() {
    JsonNode recorded = data.json("measurements.json");
    assertThat(recorded.at("/link/hours/0/measured/uploadMbit").asDouble()).isPositive();
    assertThat(recorded.at("/disk/hours/0/measured/files")).hasSize(1);
    for (String device : List.of("link", "disk")) {
      String folder = "--dir=" + data.file("stations/" + device);
      String now =
          ReleasedDataTest.run(OracleToolsCommand::execute, "device", "explain", "--json", folder);
      assertThat(Answers.differences(device, recorded.required(device), JSON.readTree(now)))
          .isEmpty();
    }
  }
}
