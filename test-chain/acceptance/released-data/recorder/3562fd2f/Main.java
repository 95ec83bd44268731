package network.assay.testchain.devnet;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import network.assay.contracts.client.assay.CourtParams;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceReceipt.AuditState;
import network.assay.coordinator.app.postgres.PostgresServer;
import network.assay.coordinator.client.cli.ConsumerCommand;
import network.assay.coordinator.client.inference.ApiRequest;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;

/** Records release 0.2.0, which adds telemetry and inference. */
final class Main extends Recorder {
  static void main() throws Exception {
    int status = 1;
    try (PostgresServer server = PostgresServer.start(FOLDER.resolve("database"))) {
      new Main().record(server.jdbcUrl(), server.user(), server.password());
      status = 0;
    } catch (Exception e) {
      e.printStackTrace();
    }
    System.exit(status);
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
    Devnet made = (Devnet) create.newInstance(FOLDER, providers, progress, MARKET, court, 4);
    UnaryOperator<DeploymentPlan> calendar = ShortCalendar.SECONDS::applyTo;
    return (Devnet) call(made, "prepared", ANVIL, (Runnable) () -> call(made, "deploy", calendar));
  }

  @Override
  void startRoles() {
    devnet.startRoles(true);
  }

  @Override
  void finish(Answers answers) throws Exception {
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
    String body =
        """
        {"model": "%s", "max_tokens": 8, "messages": [{"role": "user", "content": "Hello"}]}\
        """
            .formatted(model.name());
    var receipt = client.complete(ApiRequest.of("/v1/chat/completions", body)).receipt();
    Bytes32 id = receipt.response().message().request();
    await("the audit", () -> client.receipt(id).audit().state() == AuditState.PASSED);
    answers.coordinator("/v1/inference/receipts/" + id.hex());
    answers.coordinator("/v1/inference/sessions/" + receipt.request().message().session().hex());
  }
}
