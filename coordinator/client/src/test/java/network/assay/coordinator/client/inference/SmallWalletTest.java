package network.assay.coordinator.client.inference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.client.keys.internal.NamedKey;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.manifest.Manifest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class SmallWalletTest {
  private static final ApiRequest REQUEST =
      ApiRequest.of(EchoWorkload.ROUTE, "{\"model\":\"acme/echo\"}");

  @AutoClose private final FakeCoordinator market = new FakeCoordinator();
  private final InferenceClient.Builder settings;

  SmallWalletTest(@TempDir Path folder) throws IOException {
    market.devices.remove(market.dear);
    settings = market.client(folder);
  }

  private final class Chain implements ChainView {
    @Override
    public Optional<ListedModel> model(String nameOrId) {
      var source = new Manifest.Source("", "", List.of());
      var manifest =
          new Manifest("", "echo", "", 1, source, Map.of(), Map.of(), Map.of(), Map.of());
      return Optional.of(new ListedModel(FakeCoordinator.MODEL, Address.ZERO, manifest));
    }

    @Override
    public Optional<Charge> charge(Bytes32 session) {
      return Optional.empty();
    }

    @Override
    public Optional<BigInteger> balance(Address wallet) {
      return Optional.of(BigInteger.valueOf(market.balance()));
    }
  }

  @Test
  void itsBalanceIsReportedSpentAndRefilled() throws IOException {
    market.funds = 900;
    settings.chain = Optional.of(new Chain());
    List<String> warnings = new CopyOnWriteArrayList<>();
    try (InferenceClient client = settings.warnings(warnings::add).open()) {
      client.complete(REQUEST);
      var account = new AccountRoutes(client, NamedKey.OWNER);
      assertThat(account.credits().at("/data/total_credits").asDouble()).isEqualTo(0.0009);
      assertThat(account.describeKey().at("/data/limit_remaining").asDouble()).isEqualTo(0.0008);
      await().until(() -> warnings.toString().contains("The wallet has only"));

      IntStream.range(0, 8).forEach(_ -> client.complete(REQUEST));
      assertThatThrownBy(() -> client.complete(REQUEST)).hasMessageContaining("Refill");
      market.funds = 2_000;
      assertThat(client.complete(REQUEST).receipt().cost()).isEqualTo(100);
    }
  }

  @Test
  void withoutAChainTheDepositShrinksUntilItFits() throws IOException {
    market.funds = 0;
    try (InferenceClient client = settings.open()) {
      assertThatThrownBy(() -> client.complete(REQUEST)).hasMessageContaining("wallet");
      market.funds = 900;
      assertThat(client.complete(REQUEST).receipt().cost()).isEqualTo(100);
    }
  }

  @Test
  void withoutAChainTheBalanceIsReportedAsUnknown() throws IOException {
    try (InferenceClient client = settings.open()) {
      var account = new AccountRoutes(client, NamedKey.OWNER);
      assertThat(List.of(account.describeKey(), account.credits(), account.usagePage()))
          .allMatch(answer -> answer.toString().contains("balance is unknown"));
    }
  }

  @Test
  void aWaitingRequestNoticesARefill() throws IOException {
    var gate = new CompletableFuture<Void>();
    market.pause = gate::join;
    market.funds = 400;
    settings.chain = Optional.of(new Chain());
    try (InferenceClient client = settings.open()) {
      Thread first = Thread.startVirtualThread(() -> client.complete(REQUEST));
      await().until(() -> market.requests.size() == 1);
      Thread second = Thread.startVirtualThread(() -> client.complete(REQUEST));
      await().until(() -> Arrays.toString(second.getStackTrace()).contains("Occupied.await"));
      market.funds = 2_000;
      await().until(() -> market.requests.size() == 2);
      gate.complete(null);
      await().until(() -> !first.isAlive() && !second.isAlive());
    } finally {
      gate.complete(null);
    }
  }
}
