package network.assay.coordinator.client.inference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoutingTest {
  private static final ApiRequest REQUEST =
      ApiRequest.of(EchoWorkload.ROUTE, "{\"model\":\"acme/echo\"}");

  @AutoClose private final FakeCoordinator market = new FakeCoordinator();
  private final InferenceClient.Builder settings;

  RoutingTest(@TempDir Path folder) throws IOException {
    settings = market.client(folder);
  }

  @Test
  void aBurstFillsEveryDeviceThenTheQueueAndIsRefusedBeyondIt() throws IOException {
    var gate = new CompletableFuture<Void>();
    market.pause = gate::join;
    try (InferenceClient client = settings.queue(4).open()) {
      var answers =
          IntStream.range(0, 13)
              .mapToObj(_ ->
                  CompletableFuture.supplyAsync(
                      () -> client.complete(REQUEST), Thread::startVirtualThread))
              .toList();
      await()
          .until(() ->
              market.receipts.size() == 8 && answers.stream().anyMatch(CompletableFuture::isDone));
      assertThat(market.receipts.values().stream().mapToInt(each -> each.cost().intValue()).sum())
          .isEqualTo(4 * 100 + 4 * 200);
      gate.complete(null);
      await().until(() -> answers.stream().allMatch(CompletableFuture::isDone));
      assertThat(answers)
          .filteredOn(CompletableFuture::isCompletedExceptionally)
          .singleElement()
          .satisfies(
              refused -> assertThat(refused.exceptionNow()).hasMessageContaining("queue is full"));
    }
  }

  @ParameterizedTest
  @CsvSource({"BUSY, 1000", "SILENT, 1100"})
  void aCheapDeviceThatDoesNotAnswerLosesItsTrafficAndAnAbandonedAttemptIsCounted(
      FakeDevice.Fault fault, int spent) throws IOException {
    market.cheap.fault = fault;
    try (InferenceClient client = settings.open()) {
      for (int i = 0; i < 5; i++) {
        assertThat(client.complete(REQUEST).receipt().cost()).isEqualTo(200);
      }
      assertThat(market.requests).hasSize(6);
      market.now = market.now.plusSeconds(10);
      await().until(() -> client.spent().intValueExact() == spent);
      assertThat(client.receiptFolder().toFile().list((_, name) -> name.endsWith(".json")))
          .hasSize(market.receipts.size());
    }
  }

  @Test
  void aBrokenConnectionIsRetriedWithTheSameRequest() throws IOException {
    market.pause =
        () ->
            market.cheap.fault =
                market.requests.size() == 1 ? FakeDevice.Fault.NO_RESULT : FakeDevice.Fault.NONE;
    try (InferenceClient client = settings.open()) {
      assertThat(client.complete(REQUEST).receipt().cost()).isEqualTo(100);
      assertThat(market.requests).hasSize(2).containsOnly(market.requests.getFirst());
      assertThat(client.spent()).isEqualTo(100);
    }
  }

  @Test
  void theNextSessionOpensBeforeItIsNeeded() throws IOException {
    try (InferenceClient client = settings.budget(BigInteger.valueOf(12_000)).open()) {
      for (int i = 0; i < 25; i++) {
        client.complete(REQUEST);
      }
      await().until(() -> market.sessions.size() == 2);
      assertThat(market.requests.stream().map(InferenceRequest::session).distinct()).hasSize(1);
    }
  }

  @Test
  void onlyFinalReceiptsExpireAndOnlyOnRequest() throws IOException {
    Path decided;
    Path pending;
    try (InferenceClient client = settings.open()) {
      InferenceReceipt receipt = client.complete(REQUEST).receipt();
      market.receipts.put(
          receipt.id(),
          receipt.withAudit(
              new InferenceReceipt.Audit(InferenceReceipt.AuditState.NOT_SAMPLED, List.of())));
      decided = client.receiptFolder().resolve(client.receipt(receipt.id()).id() + ".json");
      pending = client.receiptFolder().resolve(client.complete(REQUEST).receipt().id() + ".json");
    }
    assertThat(decided.toFile().setLastModified(0) && pending.toFile().setLastModified(0)).isTrue();
    settings.open().close();
    assertThat(decided).exists();
    try (InferenceClient _ = settings.keepReceipts(Duration.ofDays(1)).open()) {
      await().until(() -> Files.notExists(decided));
    }
    assertThat(pending).exists();
  }

  @Test
  void aDeviceThatIsAlwaysBusyGetsOneValidRequestAtATimeAndItsChargesAreFound() throws IOException {
    market.devices.remove(market.dear);
    market.cheap.fault = FakeDevice.Fault.BUSY_BUT_CHARGES;
    try (InferenceClient client = settings.open()) {
      assertThatThrownBy(() -> client.complete(REQUEST)).hasMessageContaining("busy");
      List<InferenceRequest> signed = market.requests.stream().distinct().toList();
      assertThat(signed).hasSizeBetween(4, 5);
      for (int i = 1; i < signed.size(); i++) {
        assertThat(signed.get(i).issuedAt() - signed.get(i - 1).issuedAt())
            .isGreaterThan(InferenceRequest.CLOCK_SKEW_MAX_S);
      }
      market.now = market.now.plusSeconds(600);
      await().until(() -> client.spent().intValueExact() == 100 * signed.size());
    }
  }
}
