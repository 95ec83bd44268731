package network.assay.coordinator.client.inference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.coordinator.client.keys.internal.NamedKey;
import network.assay.oracle.inference.workload.RequestRefused;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a request waits for. Each pause advances the coordinator's clock. */
@Timeout(120)
class WaitingTest {
  private static final ApiRequest REQUEST =
      ApiRequest.of(EchoWorkload.ROUTE, "{\"model\":\"acme/echo\"}");

  @AutoClose private final FakeCoordinator market = new FakeCoordinator();
  private final InferenceClient.Builder settings;

  WaitingTest(@TempDir Path folder) throws IOException {
    market.devices.remove(market.dear);
    settings = market.client(folder).restartWait(Duration.ofMinutes(3));
  }

  private boolean isWithinS(int seconds) {
    return market.now.isBefore(FakeCoordinator.START.plusSeconds(seconds));
  }

  @ParameterizedTest
  @CsvSource({
    "requests, 503, BUSY",
    "requests, 503, OVERLOADED",
    "requests, 429, TOO_MANY_REFUSALS",
    "requests, 429, RATE_LIMITED",
    "requests, 408, UPLOAD_TIMEOUT",
    "offers, 429, HTTP_429",
    "sessions, 429, RATE_LIMITED",
    "sessions, 503, SESSION_OPENING"
  })
  void aRequestOutlastsEightFullMinutesWithFewCalls(String route, int status, String code)
      throws IOException {
    var calls = new AtomicInteger();
    settings.maintenancePeriod = Duration.ofHours(1);
    market.onRoute =
        called -> {
          if (called.equals(route) && isWithinS(480)) {
            calls.incrementAndGet();
            throw new RequestRefused(status, code, "", "It is full.");
          }
        };
    try (InferenceClient client = settings.open()) {
      assertThat(client.complete(REQUEST).receipt().cost()).isEqualTo(100);
      assertThat(calls).hasValueLessThan(60);
      assertThat(market.sessions).hasSize(1);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "503, BUSY",
    "503, OVERLOADED",
    "503, SESSION_OPENING",
    "503, INSUFFICIENT_FUNDS",
    "400, PROMPT_REFUSED",
    "502, COORDINATOR_UNREACHABLE"
  })
  void aRefusalDoesNotKeepARequestFromAnotherOffer(int status, String code) throws IOException {
    market.devices.add(market.dear);
    market.onRequest =
        _ -> {
          InferenceSession session =
              Objects.requireNonNull(market.sessions.get(market.requests.getLast().session()));
          if (session.device().equals(market.cheap.key.address())) {
            throw new RequestRefused(status, code, "", "It is full.");
          }
        };
    try (InferenceClient client = settings.open()) {
      assertThat(client.complete(REQUEST).receipt().cost()).isEqualTo(200);
      assertThat(Set.copyOf(market.requests)).hasSize(2);
    }
  }

  @Test
  void aRequestOutlastsTheRestartOfTheOnlyAgentInItsSession() throws IOException {
    market.onRequest =
        _ -> {
          if (isWithinS(100)) {
            market.listingEdit =
                listing -> listing.withArray("offers").removeIf(_ -> isWithinS(100));
            throw new RequestRefused(503, "DEVICE_UNAVAILABLE", "", "It has disconnected.");
          }
        };
    try (InferenceClient client = settings.open()) {
      assertThat(client.complete(REQUEST).receipt().cost()).isEqualTo(100);
      assertThat(market.requests).hasSize(2).containsOnly(market.requests.getFirst());
    }
  }

  @Test
  void onlyAnOfferThatHasJustVanishedIsWaitedFor() throws IOException {
    try (InferenceClient client = settings.open()) {
      assertThat(client.offers()).hasSize(1);
      market.devices.clear();
      for (String fields :
          List.of("\"model\":\"acme/other\"", "\"models\":[\"acme/echo\",\"acme/other\"]")) {
        assertThatThrownBy(
                () -> client.complete(ApiRequest.of(EchoWorkload.ROUTE, "{" + fields + "}")))
            .hasMessageContaining("acme/other");
      }
      assertThat(market.now).isEqualTo(FakeCoordinator.START);

      for (int i = 0; i < 2; i++) {
        assertThatThrownBy(() -> client.complete(REQUEST)).hasMessageContaining("No provider");
        assertThat(market.now).isEqualTo(FakeCoordinator.START.plusSeconds(180));
      }
    }
  }

  @Test
  void aKeyWaitsForItsRunningRequestAndLeavesTheSlotsToOthers() throws Exception {
    var gate = new CompletableFuture<Void>();
    market.pause = gate::join;
    try (InferenceClient client = settings.open()) {
      var _ =
          client
              .ledger()
              .keys()
              .create("alice", BigInteger.valueOf(900), NamedKey.Reset.DAY, List.of());
      List<CompletableFuture<Completion>> answers = new ArrayList<>();
      for (int i = 0; i < 7; i++) {
        answers.add(start(client, "alice"));
      }
      await().until(() -> market.requests.size() == 3);
      answers.add(start(client, NamedKey.OWNER));
      await().until(() -> market.requests.size() == 4);
      gate.complete(null);

      assertThat(answers).map(CompletableFuture::join).hasSize(8);
      assertThatThrownBy(start(client, "alice")::join).hasMessageContaining("has $0.0002 left");
    }
  }

  @Test
  void aCoordinatorIsWaitedForWithinTheRestartWait() throws IOException {
    try (InferenceClient client = settings.open()) {
      client.complete(REQUEST);
      market.onRoute =
          _ -> {
            if (isWithinS(300)) {
              throw new RequestRefused(502, Errors.COORDINATOR_UNREACHABLE, "", "It is down.");
            }
          };
      assertThatThrownBy(() -> client.complete(REQUEST)).hasMessageContaining("3 minutes");
      assertThat(client.complete(REQUEST).receipt().cost()).isEqualTo(100);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"only\":[\"%s\"]", "\"order\":[\"%s\"],\"allow_fallbacks\":false"})
  void aRequestWaitsForTheOnlyDeviceThatItAllows(String limit) throws IOException {
    market.devices.add(market.dear);
    String device = market.cheap.key.address().hex();
    String body = "{\"model\":\"acme/echo\",\"provider\":{" + limit.formatted(device) + "}}";
    try (InferenceClient client = settings.open()) {
      assertThat(client.offers()).hasSize(2);
      market.devices.remove(market.cheap);
      settings.sleep =
          _ -> {
            market.now = market.now.plusSeconds(100);
            market.devices.add(market.cheap);
          };
      assertThat(client.complete(ApiRequest.of(EchoWorkload.ROUTE, body)).receipt().cost())
          .isEqualTo(100);
    }
  }

  @ParameterizedTest
  @CsvSource({"REQUEST_EXPIRED, 5", "NOT_CACHED, 6"})
  void falseRefusalsGainFewSignatures(String code, int most) throws IOException {
    market.onRequest =
        _ -> {
          boolean lies = market.requests.size() > 1 && market.requests.size() < 6;
          throw new RequestRefused(lies ? 400 : 503, lies ? code : "BUSY", "", "Not now.");
        };
    try (InferenceClient client = settings.open()) {
      assertThatThrownBy(() -> client.complete(REQUEST)).isInstanceOf(RequestRefused.class);
      assertThat(Set.copyOf(market.requests).size()).isLessThanOrEqualTo(most);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"disconnected", "10 minutes"})
  void aWaitForTheBudgetEnds(String reason) throws IOException {
    var gate = new CompletableFuture<Void>();
    market.pause = gate::join;
    var checks = new AtomicInteger();
    var caller =
        new Purchase.Caller(
            _ -> {},
            () -> {},
            () -> checks.incrementAndGet() > 3 && reason.equals("disconnected"),
            _ -> {},
            _ -> {},
            _ -> {},
            NamedKey.OWNER);
    try (InferenceClient client = settings.budget(BigInteger.valueOf(400)).open()) {
      CompletableFuture<Completion> first = start(client, NamedKey.OWNER);
      await().until(() -> market.requests.size() == 1);
      var second =
          CompletableFuture.supplyAsync(
              () -> client.buy(REQUEST, caller), Thread::startVirtualThread);
      await().until(() -> checks.get() > 3);
      market.now = market.now.plusSeconds(601);

      assertThatThrownBy(second::join).hasMessageContaining(reason);
      gate.complete(null);
      first.join();
    } finally {
      gate.complete(null);
    }
  }

  private static CompletableFuture<Completion> start(InferenceClient client, String key) {
    return CompletableFuture.supplyAsync(
        () -> client.buy(REQUEST, client.caller(_ -> {}, key)), Thread::startVirtualThread);
  }
}
