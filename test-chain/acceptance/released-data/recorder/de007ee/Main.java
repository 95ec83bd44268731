package network.assay.testchain.devnet;

import java.io.PrintWriter;
import java.util.List;
import network.assay.coordinator.app.store.PostgresServer;
import network.assay.coordinator.client.ConsumerCommand;

/** Records release 0.1.0. */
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
  Devnet prepare(List<ProviderSetup> providers) {
    return (Devnet) call(null, "prepare", ANVIL, FOLDER, providers, progress, MARKET);
  }

  @Override
  void startRoles() {
    call(devnet, "startRoles");
  }
}
