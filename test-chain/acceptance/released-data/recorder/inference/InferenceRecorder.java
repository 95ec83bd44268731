package network.assay.testchain.devnet;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import network.assay.contracts.client.assay.CourtParams;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.coordinator.app.postgres.PostgresServer;
import network.assay.coordinator.client.cli.ConsumerCommand;
import network.assay.coordinator.client.inference.ApiRequest;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import tools.jackson.databind.JsonNode;

/** Records what releases store from 0.3.0: clearance, x402 deposits, programs and proxy files. */
class InferenceRecorder extends Recorder {
  static final String CHAT =
      """
      {"model": "%s", "max_tokens": 8, "messages": [{"role": "user", "content": "Hello"}]}\
      """
          .formatted(HubModels.CHAT);

  /** Returns the exit code. */
  final int recordOnOwnDatabase() {
    try (PostgresServer server = PostgresServer.start(FOLDER.resolve("database"))) {
      record(server.jdbcUrl(), server.user(), server.password());
      DevnetPrograms.removeSandbox(FOLDER.resolve("containers-worker"));
      return 0;
    } catch (Exception e) {
      e.printStackTrace();
      return 1;
    }
  }

  @Override
  int consumer(PrintWriter out, PrintWriter err, String[] words) {
    return ConsumerCommand.execute(out, err, words);
  }

  @Override
  Devnet prepare(List<ProviderSetup> given) throws Exception {
    List<ProviderSetup> providers = new ArrayList<>(given);
    providers.set(0, given.getFirst().selling(TokenSales.honest()));
    var create = Devnet.class.getDeclaredConstructors()[0];
    create.setAccessible(true);
    CourtParams court = CourtParams.development();
    MarketParams market = MARKET.liableFor(DevnetPrograms.LIABILITY_WINDOW_S);
    Devnet made = (Devnet) create.newInstance(FOLDER, providers, progress, market, court, 4);
    UnaryOperator<DeploymentPlan> plan = this::adjust;
    return (Devnet) call(made, "prepared", ANVIL, (Runnable) () -> call(made, "deploy", plan));
  }

  DeploymentPlan adjust(DeploymentPlan plan) {
    return ShortCalendar.SECONDS.applyTo(plan);
  }

  @Override
  void startRoles() throws Exception {
    Path program = FOLDER.resolve("program.json");
    Files.copy(DevnetPrograms.build("hashes", progress), program);
    DevnetPrograms.start(devnet, List.of(program));
    devnet.startRoles(true);
  }

  @Override
  void finish(Answers answers) throws Exception {
    Files.writeString(Path.of("data"), "A program hashes this.");
    String rpc = "--rpc=" + devnet.chain().rpc();
    assay(
        0, "programs", "run", "hashes", "data", "--units=0-1", "--max-price=1", "--into=out", rpc);

    Manifest model = HubModels.prepare(HubModels.CHAT, progress).manifest();
    Files.write(Path.of("manifest.json"), ManifestJson.write(model));
    devnet.list(model);
    try (TelemetryDemo stations = TelemetryDemo.start(devnet)) {
      stations.tell(progress, new ArrayList<>());
    }
    answers.coordinator("/v1/network/reports");

    // The client is never closed, like a proxy that was killed with an open session.
    InferenceClient client = devnet.inferenceClient("proxy").open();
    devnet.awaitTokenOffer(client, "honest", model.name());
    new ProxyRecords(this, client).write();
    payDeposit(answers);
    beforeLastWindows(client, answers);
    leaveWindows(client, answers);
  }

  /** Adds a later release's records, while the model is on offer and the chain makes blocks. */
  void beforeLastWindows(InferenceClient client, Answers answers) throws Exception {}

  private void payDeposit(Answers answers) throws Exception {
    Map<String, String> variables =
        Map.of(
            "ASSAY_URL", devnet.coordinatorUrl().toString(),
            "ASSAY_KEY", read("keys/consumer.key"),
            "ASSAY_NETWORK", "eip155:31337",
            "ASSAY_TOKEN", devnet.contracts().deployment().token().hex(),
            "CHAT", CHAT);
    // Node.js finds the release's packages from the working folder.
    String inClients =
        "cd \"$0/test-chain/acceptance/clients\" && node --input-type=module <\"$1\"";
    String script = System.getProperty("assay.recorder") + "/inference/deposit.mjs";
    String deposit =
        run(variables, "sh", "-c", inClients, System.getProperty("assay.home"), script);
    Files.writeString(Path.of("deposit.json"), deposit);
    for (JsonNode request : JSON.readTree(deposit).required("requests")) {
      answers.coordinator("/v1/inference/receipts/" + request.asString());
    }
  }

  /** Stops the chain while one window is cleared but held, and the next is not cleared. */
  private void leaveWindows(InferenceClient client, Answers answers) throws Exception {
    Thread.sleep(10_000); // The earlier responses are committed.
    await("the earlier clearances", () -> uncleared().isEmpty());
    Bytes32 held = commit(client, answers);
    await("the clearance", () -> uncleared().isEmpty());
    Bytes32 uncleared = commit(client, answers);
    anvil("anvil_setIntervalMining", 0);
    JSON.writeValue(
        Path.of("windows.json"), Map.of("held", held.hex(), "uncleared", uncleared.hex()));
  }

  /** Buys one answer, and returns its window as soon as that is on chain. */
  private Bytes32 commit(InferenceClient client, Answers answers) throws Exception {
    InferenceReceipt receipt =
        client.complete(ApiRequest.of("/v1/chat/completions", CHAT)).receipt();
    answers.coordinator("/v1/inference/sessions/" + receipt.request().message().session().hex());
    for (int tries = 0; tries < 3_000 && uncleared().isEmpty(); tries++) {
      Thread.sleep(20);
    }
    return uncleared().getFirst();
  }

  private List<Bytes32> uncleared() {
    return devnet.contracts().inference().clearing().uncleared(devnet.providerAddress("honest"));
  }
}
