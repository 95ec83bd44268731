package network.assay.coordinator.client.inference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.client.keys.internal.KeyLedger;
import network.assay.coordinator.client.keys.internal.NamedKey;
import network.assay.coordinator.client.keys.internal.NamedKeys;
import network.assay.coordinator.client.usage.internal.UsageReader;
import network.assay.coordinator.client.usage.internal.UsageTotals;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Ten keys share a proxy that runs in a process of its own, and is killed while answers are on
 * their way.
 */
class KeyLimitsCrashTest {
  private static final BigInteger LIMIT = BigInteger.valueOf(1_000);

  @AutoClose private final FakeCoordinator market = new FakeCoordinator();
  @AutoClose private final HttpClient http = HttpClient.newHttpClient();
  private final List<String> secrets = new ArrayList<>();
  @TempDir Path folder;

  KeyLimitsCrashTest() throws IOException {}

  /** Serves until its input closes. */
  static final class Child {
    private Child() {}

    public static void main(String[] args) throws IOException {
      var settings =
          InferenceClient.builder(
              URI.create(args[0]),
              FakeCoordinator.BOOK,
              KeySigner.of(FakeCoordinator.WALLET),
              Path.of(args[1]));
      settings.workloads = List.of(new EchoWorkload());
      settings.clock = () -> FakeCoordinator.START;
      try (var client = settings.open();
          var proxy = ProxyServer.start(client, 0, false)) {
        System.out.println(proxy.baseUrl());
        var _ = System.in.read();
      }
    }
  }

  @Test
  @Timeout(180)
  void noKeyExceedsItsLimitAndTheTotalsEqualThePayments() throws Exception {
    market.devices.remove(market.dear);
    NamedKeys keys = new NamedKeys(folder);
    for (int i = 0; i < 10; i++) {
      secrets.add(keys.create("key" + i, LIMIT, NamedKey.Reset.DAY, List.of()));
    }
    killUnderLoad();
    KeyLedger afterKill = new KeyLedger(folder, () -> market.now);
    assertThat(keys.all()).anyMatch(key -> afterKill.balance(key).held().signum() > 0);

    try (var client = market.client(folder).open();
        var proxy = ProxyServer.start(client, 0, false)) {
      assertThat(burst(proxy.baseUrl().toString()))
          .map(CompletableFuture::join)
          .containsOnly(200, 402);
      for (Bytes32 id : market.receipts.keySet()) {
        var _ = client.receipt(id);
      }
    }
    KeyLedger ledger = new KeyLedger(folder, () -> market.now);
    UsageReader usage = new UsageReader(ledger.today());
    usage.addProxy(folder);
    Map<String, UsageTotals> byKey = usage.report().byKey();
    assertThat(byKey).hasSize(10);
    for (NamedKey key : keys.all()) {
      assertThat(ledger.balance(key).spent())
          .isPositive()
          .isLessThanOrEqualTo(LIMIT)
          .isEqualTo(byKey.getOrDefault(key.name(), UsageTotals.NONE).spent());
    }
    assertThat(usage.report().total().spent()).isEqualTo(market.claimable());
  }

  private void killUnderLoad() throws Exception {
    var underLoad = new CountDownLatch(1);
    var killed = new CompletableFuture<Boolean>();
    market.pause =
        () -> {
          if (market.receipts.size() >= 20) {
            underLoad.countDown();
            var _ = killed.join();
          }
        };
    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Child.class.getName(),
                market.client(folder).coordinator.toString(),
                folder.toString())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      var _ =
          burst(
              child
                  .inputReader(StandardCharsets.UTF_8)
                  .lines()
                  .filter(line -> line.startsWith("http://"))
                  .findFirst()
                  .orElseThrow());
      underLoad.await();
    } finally {
      var _ = child.destroyForcibly().onExit().join();
      killed.complete(true);
    }
  }

  private List<CompletableFuture<Integer>> burst(String baseUrl) {
    return IntStream.range(0, 200)
        .mapToObj(i ->
            HttpRequest.newBuilder(URI.create(baseUrl + "/echo"))
                .header("Authorization", "Bearer " + secrets.get(i % secrets.size()))
                .POST(HttpRequest.BodyPublishers.ofString("{\"model\":\"acme/echo\"}"))
                .build())
        .map(request ->
            http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                .thenApply(HttpResponse::statusCode))
        .toList();
  }
}
