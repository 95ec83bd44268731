package network.assay.coordinator.client.inference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.LocalDate;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceReceiptCheck;
import network.assay.coordinator.client.keys.internal.NamedKey;
import network.assay.coordinator.client.usage.internal.UsageReader;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredTextTest {
  private static final ApiRequest REQUEST =
      ApiRequest.of(
          EchoWorkload.ROUTE, "{\"model\":\"acme/echo\",\"input\":\"" + "a".repeat(30_000) + "\"}");

  @AutoClose private final FakeCoordinator market = new FakeCoordinator();
  private final InferenceClient.Builder settings;

  StoredTextTest(@TempDir Path folder) throws IOException {
    market.devices.remove(market.dear);
    settings = market.client(folder);
  }

  private Path buy(InferenceClient client) {
    return client.receiptFolder().resolve(client.complete(REQUEST).receipt().id() + ".json");
  }

  private static InferenceReceipt read(Path file) throws IOException {
    return InferenceReceipt.parse(Files.readAllBytes(file));
  }

  @Test
  void theOldestTextGoesAndItsReceiptStaysValid() throws IOException {
    Path response =
        Files.createDirectories(settings.folder.resolve("workspaces/alice/responses"))
            .resolve("resp_1.json");
    Files.setLastModifiedTime(Files.write(response, new byte[10_000]), FileTime.fromMillis(0));
    Path oldest;
    try (InferenceClient client = settings.open()) {
      oldest = buy(client);
    }
    assertThat(response).exists();
    try (InferenceClient client = settings.textMax(100_000).open()) {
      Path second = buy(client);
      Path third = buy(client);
      await().until(() -> read(oldest).content().isEmpty());

      assertThat(InferenceReceiptCheck.problems(read(oldest))).isEmpty();
      assertThat(read(second).content()).isPresent();
      assertThat(read(third).content()).isPresent();
      assertThat(response).exists();
    }
    try (InferenceClient _ = settings.textMax(5_000).open()) {
      await().until(() -> Files.notExists(response));
    }
  }

  @Test
  void aDiskThatWouldFillWithinADayIsAnnounced() throws IOException {
    settings.freeBytes = _ -> 1_000_500_000;
    List<String> warnings = new CopyOnWriteArrayList<>();
    try (InferenceClient client = settings.warnings(warnings::add).open()) {
      var account = new AccountRoutes(client, NamedKey.OWNER);
      assertThat(account.describeKey().path("data").has("warning")).isFalse();
      client.complete(REQUEST);

      await().until(() -> warnings.toString().contains("--max-text"));
      assertThat(account.describeKey().at("/data/warning").asString()).contains("1000 MB free");
      assertThat(account.usagePage()).contains("1000 MB free");
    }
  }

  @Test
  void usageDoesNotReadTheText() throws IOException {
    try (InferenceClient client = settings.textMax(100_000).open()) {
      Path file = buy(client);
      Files.writeString(file, Files.readString(file).substring(0, 20_000));
    }
    var reader = new UsageReader(LocalDate.EPOCH);
    reader.addProxy(settings.folder);
    assertThat(reader.report().rows()).map(row -> row.totals().purchases()).containsExactly(1L);
  }
}
