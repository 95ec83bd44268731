package network.assay.testchain.bench.busy.roles;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.coordinator.client.keys.internal.NamedKey;
import network.assay.coordinator.client.keys.internal.NamedKeys;
import tools.jackson.databind.json.JsonMapper;

/** A team's wallet and proxy. */
public record ProxyRole(RoleProcess process, int port) implements Team {
  private static final String WALLET = "wallet.key";

  /** A coding agent spends about $6 a day. */
  static final BigInteger KEY_LIMIT = BigInteger.valueOf(10_000_000);

  void start(ProtocolTeam team, CoordinatorRole coordinator) {
    team.fundConsumer(wallet());
    process.setVariable("ASSAY_NETWORK", coordinator.networkAddress(team));
    process.setVariable("ASSAY_KEY_FILE", WALLET);
    HttpRequest models =
        LocalHttp.request(port, "/v1/models")
            .header("Authorization", "Bearer " + createKey("monitor"))
            .build();
    process.start(
        "proxy --data data --budget " + ProtocolTeam.CONSUMER_DOLLARS + " --port " + port);
    process.await("start", () -> LocalHttp.send(models).isPresent());
  }

  @Override
  public String createKey(String name) {
    try {
      return new NamedKeys(process.folder().resolve("data"))
          .create(name, KEY_LIMIT, NamedKey.Reset.DAY, List.of());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Address wallet() {
    return process.account(WALLET);
  }

  @Override
  public String url() {
    return "http://127.0.0.1:" + port;
  }

  @Override
  public void stop() {
    process.stop();
  }

  @Override
  public List<Bill> bills() {
    try (Stream<Path> files = Files.list(process.folder().resolve("data/receipts"))) {
      return files
          .filter(file -> file.toString().endsWith(".json"))
          .map(file -> InferenceReceipt.parse(JsonMapper.shared().readTree(file)))
          .map(Bill::of)
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
