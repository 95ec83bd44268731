package network.assay.coordinator.client.inference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.AuditResult;
import network.assay.contracts.protocol.inference.Charge;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceReceipt.Audit;
import network.assay.contracts.protocol.inference.InferenceReceipt.AuditState;
import network.assay.contracts.protocol.inference.InferenceReceiptCheck;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.coordinator.client.inference.FakeDevice.Fault;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.attest.job.EvidencePackage;
import network.assay.oracle.verify.attest.job.HardwareRules;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

class InferenceClientTest {
  private static final ApiRequest WHOLE = request("\"input\":\"a secret\"");
  private static final ApiRequest STREAM = request("\"stream\":true");

  @AutoClose private final FakeCoordinator market = new FakeCoordinator();
  private final AtomicInteger chargeReads = new AtomicInteger();
  private final Map<Bytes32, ChainView.Charge> charges = new ConcurrentHashMap<>();
  private volatile Runnable onChainRead = () -> {};
  private final Path folder;

  InferenceClientTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
  }

  private static ApiRequest request(String field) {
    return ApiRequest.of(EchoWorkload.ROUTE, "{\"model\":\"acme/echo\"," + field + "}");
  }

  private static void assertRefused(ThrowingCallable call, String code, String message) {
    assertThatThrownBy(call)
        .hasMessageContaining(message)
        .isInstanceOfSatisfying(
            RequestRefused.class, refused -> assertThat(refused.code()).isEqualTo(code));
  }

  private static InferenceReceipt stored(InferenceClient client, Bytes32 id) throws IOException {
    return InferenceReceipt.parse(Files.readAllBytes(client.receiptFolder().resolve(id + ".json")));
  }

  /** The settings of a client whose chain lists every name with this id. */
  private InferenceClient.Builder withChain(Bytes32 model) {
    var source = new Manifest.Source("", "", List.of());
    var manifest = new Manifest("", "echo", "", 1, source, Map.of(), Map.of(), Map.of(), Map.of());
    InferenceClient.Builder settings = market.client(folder);
    settings.tokenizers = listed -> new LocalModel(listed, Map.of());
    settings.chain =
        Optional.of(
            new ChainView() {
              @Override
              public Optional<ListedModel> model(String nameOrId) {
                onChainRead.run();
                return Optional.of(new ListedModel(model, Address.ZERO, manifest));
              }

              @Override
              public Optional<Charge> charge(Bytes32 session) {
                chargeReads.incrementAndGet();
                return Optional.ofNullable(charges.get(session));
              }
            });
    return settings;
  }

  private InferenceClient sealedClient(Finding appraisal) throws IOException {
    return withChain(FakeCoordinator.MODEL)
        .sealed(
            new HardwareRules() {
              @Override
              public Bytes32 policy() {
                return Bytes32.ZERO;
              }

              @Override
              public Finding appraise(EvidencePackage evidence, Bytes32 binding) {
                return appraisal;
              }
            })
        .open();
  }

  @Test
  void buysFromTheCheapestDeviceInOneSessionAndClosesIt() throws IOException {
    try (InferenceClient client = market.client(folder).open()) {
      List<String> texts = new ArrayList<>();
      Completion first =
          client.complete(STREAM, event -> texts.add(event.path("text").asString("")));
      Completion second = client.complete(WHOLE.audited());
      assertThat(texts).startsWith(FakeDevice.PIECES.toArray(String[]::new)).hasSize(4);
      assertThat(second.response().path("text").asString()).isEqualTo(FakeDevice.TEXT);
      assertThat(first.receipt().session().device()).isEqualTo(market.cheap.key.address());
      assertThat(client.spent()).isEqualTo(100 + 300);
      InferenceReceipt kept = stored(client, second.receipt().id());
      assertThat(InferenceReceiptCheck.problems(kept)).isEmpty();
      assertThat(kept.content().orElseThrow().payload().body()).isEqualTo(WHOLE.body());
      assertThat(Files.getPosixFilePermissions(client.receiptFolder().resolve(kept.id() + ".json")))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }
    assertThat(market.ended).hasSize(1).isEqualTo(market.sessions.keySet());
    assertThat(folder.resolve("sessions")).isEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource({
    "FORGED_SIGNATURE, not signed by the session's device",
    "OTHER_OUTPUT, not the one that the device signed",
    "OTHER_REQUEST, answers another request",
    "INFLATED_AMOUNT, does not follow from the token counts",
    "ABOVE_MAXIMUM, more than the consumer authorised",
    "UNASKED_AUDIT_FEE, no audit was requested",
    "OTHER_DELTAS, streamed text differs"
  })
  void rejectsALieAndStartsNoSecondAnswerInTheSameStream(Fault fault, String problem)
      throws IOException {
    market.cheap.fault = fault;
    try (InferenceClient client = market.client(folder).open()) {
      assertRefused(() -> client.complete(STREAM), "INVALID_RESPONSE", problem);
      assertThat(market.requests).hasSize(1);
    }
  }

  @ParameterizedTest
  @CsvSource({"UNAVAILABLE", "FORGED_SIGNATURE"})
  void failsOverToTheNextDeviceUnlessOneIsPinned(Fault fault) throws IOException {
    market.cheap.fault = fault;
    try (InferenceClient client = market.client(folder).open()) {
      assertThat(client.complete(WHOLE).receipt().session().device())
          .isEqualTo(market.dear.key.address());
      assertThatThrownBy(() -> client.complete(WHOLE.pinnedTo(market.cheap.key.address())))
          .isInstanceOf(RequestRefused.class);
      await("the failed sessions close").until(() -> market.ended.size() == 2);
    }
  }

  @Test
  void replacesASessionThatEndedOrWasIdle() throws IOException {
    try (InferenceClient client =
        market.client(folder).idleTimeout(Duration.ofMinutes(10)).open()) {
      client.complete(WHOLE);
      market.ended.addAll(market.sessions.keySet());
      assertThat(client.complete(WHOLE).receipt().cost()).isEqualTo(100);
      market.now = market.now.plus(Duration.ofMinutes(11));
      await("the idle session closes").until(() -> market.ended.size() == 2);
      client.complete(WHOLE);
      assertThat(market.sessions).hasSize(3);
    }
  }

  @Test
  void signsNothingForAnotherNetworkModelOrPrice() throws IOException {
    try (InferenceClient client = market.client(folder).open()) {
      for (String field : List.of("market", "vault")) {
        market.listingEdit = listing -> listing.put(field, Address.ZERO.hex());
        assertRefused(() -> client.complete(WHOLE), "WRONG_NETWORK", "address book");
      }
      market.listingEdit = listing -> listing.putObject("token").put("address", Address.ZERO.hex());
      assertRefused(() -> client.complete(WHOLE), "WRONG_NETWORK", "address book");
      market.listingEdit =
          listing ->
              listing
                  .path("offers")
                  .forEach(offer -> ((ObjectNode) offer).put("signature", Signature.NONE.hex()));
      assertRefused(() -> client.complete(WHOLE), "NO_OFFER", "not signed by its device");
      assertRefused(() -> client.complete(WHOLE), "NO_OFFER", "assay doctor --model ");
    }
    market.listingEdit = listing -> listing.putArray("offers");
    try (InferenceClient client = withChain(Keccak.hashUtf8("the real model")).open()) {
      assertRefused(() -> client.complete(WHOLE), "NO_OFFER", "GPU may be in use by a rental");
    }
    market.listingEdit = _ -> {};
    try (InferenceClient client = market.client(folder).priceMax(999_999).open()) {
      assertRefused(() -> client.complete(WHOLE), "NO_OFFER", "--max-price");
    }
    try (InferenceClient client = market.client(folder).budget(BigInteger.TEN).open()) {
      assertRefused(() -> client.complete(WHOLE), "insufficient_quota", "below $0.00005.");
    }
    try (InferenceClient client = withChain(Keccak.hashUtf8("the real model")).open()) {
      assertRefused(() -> client.complete(WHOLE), "NO_OFFER", "another model");
      assertThat(client.offers()).isEmpty();
    }
    assertThat(market.sessions).isEmpty();
  }

  @Test
  void concurrentRequestsUseTheBudgetAndNeverExceedIt() throws Exception {
    try (InferenceClient client = market.client(folder).budget(BigInteger.valueOf(5_030)).open();
        ExecutorService threads = Executors.newFixedThreadPool(12)) {
      Callable<String> untilRefused =
          () -> {
            try {
              while (market.requests.size() < 200) {
                client.complete(WHOLE);
              }
              return "never refused";
            } catch (RequestRefused refused) {
              return refused.code();
            }
          };
      for (Future<String> result : threads.invokeAll(Collections.nCopies(12, untilRefused))) {
        assertThat(result.get()).isEqualTo("insufficient_quota");
      }
      assertThat(client.spent()).isEqualTo(5_000);
      assertThat(market.claimable()).isLessThanOrEqualTo(5_030);
    }
  }

  @Test
  void falseRefusalsCannotDrawMoreThanTheBudgetAndTheChainGivesItBack() throws IOException {
    market.refusal = Optional.of(new RequestRefused(409, "SESSION_ENDED", "", "It ended."));
    try (InferenceClient client =
        withChain(FakeCoordinator.MODEL).budget(BigInteger.valueOf(3_000)).open()) {
      for (int i = 0; i < 10; i++) {
        assertThatThrownBy(() -> client.complete(WHOLE)).isInstanceOf(RequestRefused.class);
      }
      assertThat(market.claimable()).isBetween(2_900L, 3_000L);
      market.refusal = Optional.empty();
      assertRefused(() -> client.complete(WHOLE), "insufficient_quota", "--budget");
      market
          .sessions
          .keySet()
          .forEach(id -> charges.put(id, new ChainView.Charge(BigInteger.ZERO, true)));
      await("the budget returns").ignoreExceptions().untilAsserted(() -> client.complete(WHOLE));
    }
  }

  @Test
  void invalidRequestsDoNotUseUpASession() throws IOException {
    market.refusal = Optional.of(RequestRefused.invalid("top_p", "It is out of range."));
    try (InferenceClient client = market.client(folder).budget(BigInteger.valueOf(500)).open()) {
      for (int i = 0; i < 5; i++) {
        assertRefused(() -> client.complete(WHOLE), "INVALID_REQUEST", "out of range");
      }
      market.refusal = Optional.empty();
      assertThat(client.complete(WHOLE).receipt().cost()).isEqualTo(100);
      assertThat(market.sessions).hasSize(1);
    }
  }

  @Test
  void anInterruptedResponseGetsItsReceiptLater() throws IOException {
    market.cheap.fault = Fault.NO_RESULT;
    try (InferenceClient client = market.client(folder).open()) {
      assertRefused(() -> client.complete(STREAM), "COORDINATOR_UNREACHABLE", "before its result");
      market.now = market.now.plusSeconds(10);
      await("the cost is known").until(() -> client.spent().intValueExact() == 100);
      assertThat(stored(client, market.receipts.keySet().iterator().next()).cost()).isEqualTo(100);
    }
  }

  @Test
  void aCrashDuringAStreamLeavesEnoughOnDiskToFetchItsReceipt(@TempDir Path crashed)
      throws IOException {
    AtomicBoolean first = new AtomicBoolean(true);
    InferenceReceipt paid;
    try (InferenceClient client = market.client(folder).open()) {
      Consumer<ObjectNode> copyTheFolder =
          _ -> {
            if (first.getAndSet(false)) {
              assertThatNoException().isThrownBy(() -> copyTo(crashed));
            }
          };
      paid = client.complete(STREAM, copyTheFolder).receipt();
    }
    assertThat(crashed.resolve("receipts")).isEmptyDirectory();

    try (InferenceClient client = market.client(crashed).open()) {
      await("the receipt")
          .ignoreException(NoSuchFileException.class)
          .until(() -> stored(client, paid.id()).cost().equals(paid.cost()));
    }
  }

  private void copyTo(Path target) throws IOException {
    try (var files = Files.walk(folder)) {
      for (Path file : files.skip(1).toList()) {
        Files.copy(file, target.resolve(folder.relativize(file)));
      }
    }
  }

  @Test
  void aRequestThatCannotBeRecordedIsNotSent() throws IOException {
    try (InferenceClient client = market.client(folder).open()) {
      Files.delete(folder.resolve("pending"));
      Files.createFile(folder.resolve("pending"));

      assertRefused(() -> client.complete(WHOLE), "CANNOT_STORE", "was not sent");
      assertThat(market.receipts).isEmpty();
    }
  }

  @Test
  void theNextStartClosesLeftoverSessionsAndUpdatesAudits() throws IOException {
    market.refusesClose = true;
    market.released = true;
    InferenceReceipt receipt;
    try (InferenceClient client = market.client(folder).open()) {
      receipt = client.complete(WHOLE).receipt();
      assertThatThrownBy(() -> market.client(folder).open()).hasMessageContaining("Another proxy");
      market.receipts.put(receipt.id(), receipt.withAudit(new Audit(AuditState.PASSED, List.of())));
      assertRefused(() -> client.receipt(receipt.id()), "INVALID_RESPONSE", "not valid");
    }
    assertThat(market.ended).isEmpty();
    market.refusesClose = false;
    var result =
        new AuditResult(
            receipt.id(), receipt.response().message().transcriptHash(), AuditResult.PASSED);
    Signature signature = result.sign(FakeCoordinator.DOMAIN, FakeCoordinator.key("oracle"));
    var passed = new Audit(AuditState.PASSED, List.of(new SignedMessage<>(result, signature)));
    market.receipts.put(receipt.id(), receipt.withAudit(passed));
    List<String> warnings = new CopyOnWriteArrayList<>();
    try (InferenceClient client = market.client(folder).warnings(warnings::add).open()) {
      assertThat(warnings).anyMatch(line -> line.startsWith("An earlier run left 1 session"));
      await("the session closes").until(() -> market.ended.size() == 1);
      await("the audit arrives").until(() -> stored(client, receipt.id()).audit().equals(passed));
      assertThat(stored(client, receipt.id()).content()).isPresent();
    }
  }

  @Test
  void sealsOnlyToAnEnclaveThatThePolicyAccepts() throws IOException {
    market.dear.inTee = true;
    try (InferenceClient client = sealedClient(Finding.rejected("DEBUG", "debug", "production"))) {
      assertRefused(() -> client.complete(WHOLE), "NO_OFFER", "policy does not accept");
    }
    try (InferenceClient client = sealedClient(Finding.accepted("the quote"))) {
      assertRefused(() -> client.complete(WHOLE.audited()), "INVALID_REQUEST", "cannot be audited");
      assertThat(client.complete(STREAM).receipt().countersignature()).isPresent();
      assertThat(client.complete(WHOLE).response().path("text").asString())
          .isEqualTo(FakeDevice.TEXT);
      assertThat(market.payloads).hasSize(2).noneMatch(sent -> sent.contains("acme/echo"));
      market.dear.fault = Fault.OTHER_ENCLAVE;
      assertRefused(() -> client.complete(WHOLE), "INVALID_RESPONSE", "another enclave");
      market.dear.fault = Fault.WRONG_TRANSCRIPT;
      assertRefused(() -> client.complete(WHOLE), "INVALID_RESPONSE", "exact checks");
    }
  }

  @Test
  void theReducedTierIsBoughtOnlyOnRequestAndItsReceiptSaysSo() throws IOException {
    market.cheap.tier = "reduced";
    try (InferenceClient client = market.client(folder).open()) {
      InferenceReceipt receipt = client.complete(WHOLE).receipt();
      assertThat(receipt.session().device()).isNotEqualTo(market.cheap.key.address());
      assertThat(receipt.request().message().flags()).isZero();
    }
    try (InferenceClient client = market.client(folder).tier(InferenceTier.REDUCED).open()) {
      InferenceReceipt receipt = client.complete(WHOLE).receipt();
      assertThat(receipt.request().message().rules())
          .isEqualTo(new InferenceRules(InferenceRules.NEWEST, InferenceTier.REDUCED));
      assertThat(receipt.toTree().at("/audit/tier").asString()).isEqualTo("reduced");
      assertThatThrownBy(() -> InferenceReceipt.parse(receipt.toTree().put("tier", "full")))
          .hasMessageContaining("/tier");
    }
  }

  @Test
  void aConversationThatIsTooLongForOneDeviceGoesToALargerOne() throws IOException {
    market.cheap.fault = Fault.SHORT_CONTEXT;
    try (InferenceClient client = market.client(folder).open()) {
      assertThat(client.complete(WHOLE).receipt().session().device())
          .isEqualTo(market.dear.key.address());
    }
  }

  @Test
  void theBudgetOfFailedRequestsReturnsOnceTheirSessionIsSettled() throws IOException {
    market.devices.remove(market.dear);
    market.cheap.fault = Fault.NO_RESULT;
    try (InferenceClient client =
        withChain(FakeCoordinator.MODEL).budget(BigInteger.valueOf(600)).open()) {
      for (int i = 0; i < 3; i++) {
        assertThatThrownBy(() -> client.complete(STREAM)).isInstanceOf(RequestRefused.class);
      }
      market.cheap.fault = Fault.NONE;
      assertThatThrownBy(() -> client.complete(WHOLE))
          .hasMessageMatching(
              "The budget has \\S+ left, but this request needs \\S+ Another \\S+ is held .*");
      await("the sessions end").until(() -> !market.ended.isEmpty());
      market
          .sessions
          .keySet()
          .forEach(id -> charges.put(id, new ChainView.Charge(BigInteger.valueOf(100), false)));
      await("the budget returns").ignoreExceptions().untilAsserted(() -> client.complete(WHOLE));
    }
  }

  @Test
  void aClosedSessionIsReadRarelyWhileItWaitsForItsLastCharge() throws IOException {
    InferenceClient.Builder settings = withChain(FakeCoordinator.MODEL);
    settings.idleMax = Duration.ofSeconds(-1);
    settings.maintenancePeriod = Duration.ofDays(1);
    try (InferenceClient client = settings.open()) {
      client.complete(WHOLE);
      int roundsOfAnHour = 1_800;
      IntStream.range(0, roundsOfAnHour).forEach(_ -> client.maintain());
    }
    assertThat(chargeReads).hasValueBetween(10, 30);
  }

  @Test
  void anOpenSessionOutlastsAnOutageOfTheChain() throws IOException {
    var outage = new CompletableFuture<Void>();
    try (InferenceClient client = withChain(FakeCoordinator.MODEL).open()) {
      client.complete(WHOLE);
      onChainRead = outage::join;
      for (int minute = 0; minute < 2; minute++) {
        market.now = market.now.plusSeconds(61);
        assertThat(client.complete(WHOLE).receipt().cost()).isEqualTo(100);
      }
      outage.complete(null);
      assertThat(market.sessions).hasSize(1);
    }
  }
}
