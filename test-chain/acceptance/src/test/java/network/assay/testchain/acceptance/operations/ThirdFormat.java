package network.assay.testchain.acceptance.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.assay.InferenceState.Phase;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.contracts.service.program.JobFiles;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.coordinator.client.inference.ProxyServer;
import network.assay.testchain.acceptance.Steps;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Checks the records that release 0.3.0 added, while the current services run on its data. */
record ThirdFormat(ReleasedData data, AssayContracts contracts, URI coordinator, HttpClient http) {
  /** The program keeps its id, and the oracle still opens the job's units. */
  void theProgramsUnitsAreKept() throws IOException {
    ProgramManifest program = ProgramManifest.parse(Files.readAllBytes(data.file("program.json")));
    assertThat(
            LongStream.range(0, contracts.catalog().count()).mapToObj(contracts.catalog()::entry))
        .anySatisfy(entry -> {
          assertThat(entry.id()).isEqualTo(program.id());
          assertThat(entry.manifest()).isEqualTo(program.toBytes());
        });
    assertThat(Files.readString(data.file("out/000001.out"))).matches("[0-9a-f]{64}  -\n");
    try (Stream<Path> jobs = Files.list(data.file("oracle-0/data/programs"))) {
      JobFiles files = new JobFiles(jobs.findFirst().orElseThrow());
      try (var unit = files.open(JobFiles.describe(data.file("out/000001.out")))) {
        assertThat(unit).hasContent(Files.readString(data.file("out/000001.out")));
      }
    }
  }

  void theAgentCanStillOpenItsWindows() throws Exception {
    var tables = data.rows().get("agent-honest/data/inference.db").tables();
    List<String> unpaid =
        tables.get("response").stream()
            .filter(row -> !row.get("claim").isEmpty())
            .map(row -> row.get("id"))
            .toList();
    assertThat(unpaid).hasSizeGreaterThanOrEqualTo(2);
    assertThat(tables.get("content")).map(row -> row.get("id")).containsAll(unpaid);
  }

  void theProxyGivesTheSameAnswers() throws Exception {
    var wallet = KeySigner.of(data.layout.key("token-buyer"));
    JsonNode recorded = data.json("proxy-answers.json");
    assertThat(recorded).hasSize(6);
    // The client ends its sessions when it closes, which needs blocks.
    try (InferenceClient client =
            InferenceClient.builder(coordinator, contracts.deployment(), wallet, data.file("proxy"))
                .open();
        ProxyServer proxy = ProxyServer.start(client, 0, false)) {
      for (var answer : recorded.properties()) {
        String now = send(HttpRequest.newBuilder(URI.create(proxy.baseUrl() + answer.getKey())));
        String then = answer.getValue().asString();
        if (answer.getKey().endsWith("/content")) {
          assertThat(now).isEqualTo(then);
        } else {
          assertThat(Answers.differences(answer.getKey(), parse(then), parse(now))).isEmpty();
        }
      }
      assertTheWindowsAreOpen();
      data.chain.ask("evm_setTime", data.chain.nowS());
      data.chain.ask("anvil_setIntervalMining", 1);
    }
  }

  private void assertTheWindowsAreOpen() {
    InferenceCalls market = contracts.inference();
    assertThat(market.clearing().uncleared(provider())).containsExactly(window("uncleared"));
    assertThat(market.window(window("held")).phase()).isEqualTo(Phase.OPEN);
  }

  /** Needs a chain that makes blocks. */
  void theWindowsAndTheDepositFinish() throws Exception {
    InferenceCalls market = contracts.inference();
    theDepositsKeyRefundsItsRest();
    Steps.polling("the clearance").until(() -> market.clearing().uncleared(provider()).isEmpty());
    data.chain.pass(market.params().holdS());
    for (String name : List.of("held", "uncleared")) {
      Steps.polling("the release of the " + name + " window")
          .until(() -> market.window(window(name)).phase() == Phase.CLOSED);
    }
    assertThat(market.account(provider()).debt()).isZero();
  }

  private void theDepositsKeyRefundsItsRest() throws Exception {
    JsonNode deposit = data.json("deposit.json");
    BigInteger spent = BigInteger.ZERO;
    Bytes32 session = Bytes32.ZERO;
    for (JsonNode request : deposit.required("requests")) {
      URI url = coordinator.resolve("/v1/inference/receipts/" + request.asString());
      InferenceReceipt receipt = InferenceReceipt.parse(parse(send(HttpRequest.newBuilder(url))));
      spent = spent.add(receipt.cost());
      session = receipt.request().message().session();
    }
    Bytes32 paid = session;
    assertThat(contracts.inference().session(paid).balance()).isPositive();

    send(
        HttpRequest.newBuilder(coordinator.resolve("/v1/inference/keys/close"))
            .header("Authorization", "Bearer " + deposit.required("key").asString())
            .POST(HttpRequest.BodyPublishers.noBody()));

    Steps.polling("the deposit's refund")
        .until(() -> contracts.inference().session(paid).phase() == Phase.CLOSED);
    assertThat(contracts.inference().session(paid).charged()).isEqualTo(spent);
  }

  private Address provider() {
    return data.layout.key("provider-honest").address();
  }

  private Bytes32 window(String name) {
    return Bytes32.fromHex(data.json("windows.json").required(name).asString());
  }

  private static JsonNode parse(String json) {
    return JsonMapper.shared().readTree(json);
  }

  private String send(HttpRequest.Builder request) throws Exception {
    var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isBetween(200, 299);
    return response.body();
  }
}
