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
public record ProxyRole(RoleProcess process, int port) {
  private static final String WALLET = "wallet.key";

  /** A coding agent spends about $6 a day. */
  private static final BigInteger KEY_LIMIT = BigInteger.valueOf(10_000_000);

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

  /** Returns the secret of a new named key. */
  public String createKey(String name) {
    try {
      return new NamedKeys(process.folder().resolve("data"))
          .create(name, KEY_LIMIT, NamedKey.Reset.DAY, List.of());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public Address wallet() {
    return process.account(WALLET);
  }

  public String url() {
    return "http://127.0.0.1:" + port;
  }

  /** What a receipt costs in token base units, and the run that oracles would audit it with. */
  public record Bill(long cost, long run, boolean isSealed) {}

  public List<Bill> bills() {
    try (Stream<Path> files = Files.list(process.folder().resolve("data/receipts"))) {
      return files
          .filter(file -> file.toString().endsWith(".json"))
          .map(file -> InferenceReceipt.parse(JsonMapper.shared().readTree(file)))
          .map(receipt ->
              new Bill(
                  receipt.cost().longValueExact(),
                  receipt.request().message().turn().orElseThrow().run(),
                  receipt.request().message().sealed()))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
