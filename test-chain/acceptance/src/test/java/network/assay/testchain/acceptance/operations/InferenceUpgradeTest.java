package network.assay.testchain.acceptance.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.client.governance.InferenceDrafts;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.oracle.models.store.ModelImport;
import network.assay.oracle.models.store.ModelStore;
import network.assay.testchain.acceptance.MoneyViews;
import network.assay.testchain.acceptance.NeedsAnvil;
import network.assay.testchain.acceptance.ReleasedNetwork;
import network.assay.testchain.acceptance.RoleSettings;
import network.assay.testchain.acceptance.Steps;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.TokenSales;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The real agent and proxy of releases 0.2.0 and 0.3.0 trade on their market, and then move to
 * today's. Those of 0.4.0 to 0.6.0 trade through today's oracles and coordinator.
 */
@Tag("integration")
@Tag("deep")
@NeedsAnvil("It moves the time past the vault's module delay of 14 days.")
class InferenceUpgradeTest {
  private static final String SELLER = "seller";

  private Shell shell;
  private Release release;
  private Devnet devnet;

  @ParameterizedTest
  @ValueSource(strings = {Release.SECOND, Release.THIRD})
  @Timeout(3_600)
  void everyBalanceIsAccountedFor(
      String commit, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
    try (ReleasedNetwork network = deploy(commit, folder)) {
      removeLaterSettings("cachedPrice", "spareOracles", "sellDuringOutages");
      Path newBook = network.upgradeFully();
      assertThat(network.doctorNotes(newBook)).anyMatch(note -> note.contains("retire-inference"));
      IntStream.range(0, 4)
          .forEach(i ->
              RoleSettings.set(
                  devnet.layout().oracleConfig(i), Map.of("deploymentFile", newBook.toString())));
      devnet.startServices(true);
      finishOnTheOldMarket(newBook);
      tradeOnTheNewMarket();

      network.govern(new InferenceDrafts(devnet.contracts()).retirePrevious());
      assertThat(network.doctorNotes(newBook)).noneMatch(note -> note.contains("retire-inference"));
    }
  }

  /** Its market is the current one, so it trades without an upgrade. */
  @Test
  @Timeout(3_600)
  void release040TradesOnItsOwnMarket(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
      throws Exception {
    try (ReleasedNetwork network = deploy(Release.FOURTH, folder)) {
      removeLaterSettings("spareOracles", "sellDuringOutages");
      tradeWithoutAnUpgrade(network);
    }
  }

  @Test
  @Timeout(3_600)
  void release050TradesOnItsOwnMarket(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
      throws Exception {
    try (ReleasedNetwork network = deploy(Release.FIFTH, folder)) {
      tradeWithoutAnUpgrade(network);
    }
  }

  @Test
  @Timeout(3_600)
  void release060TradesOnItsOwnMarket(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
      throws Exception {
    try (ReleasedNetwork network = deploy(Release.SIXTH, folder)) {
      tradeWithoutAnUpgrade(network);
    }
  }

  private void tradeWithoutAnUpgrade(ReleasedNetwork network) throws Exception {
    assertThat(network.doctorNotes(devnet.layout().deployment()))
        .noneMatch(note -> note.contains("inference debt") || note.contains("retire-inference"));
    devnet.startServices(true);
    try (Service _ = startAgent()) {
      aSaleIsPaid();
    }
  }

  /** Deploys the release's contracts and lists the model. It starts no role. */
  private ReleasedNetwork deploy(String commit, Path folder) throws Exception {
    shell = new Shell(folder);
    release = Release.get(shell, commit);
    // The bands that release 0.2.0 calibrates for these weights.
    var model =
        new ModelImport(ModelStore.defaults())
            .run(HubModels.CHAT, Optional.of("Q8_0"), System.out::println)
            .manifest()
            .calibrated(Map.of("distance", 0.26, "margin", 0.16), Map.of());
    var seller =
        ProviderSetup.honest(SELLER, "cpu", BigInteger.valueOf(800_000), 1)
            .selling(TokenSales.honest());
    var network =
        ReleasedNetwork.deployedBy(
            words -> shell.run(release.assay("deploy"), words), folder, List.of(seller));
    try {
      devnet = network.devnet();
      devnet.list(model);
      RoleSettings.set(
          devnet.layout().agentConfig(SELLER), Map.of("healthPort", LoopbackPorts.reserve()));
      return network;
    } catch (RuntimeException e) {
      network.close();
      throw e;
    }
  }

  /** A released agent refuses a key that it does not know. */
  private void removeLaterSettings(String... keys) {
    Path file = devnet.layout().agentConfig(SELLER);
    ObjectNode config = (ObjectNode) JsonMapper.shared().readTree(file);
    config.withObjectProperty("inference").remove(List.of(keys));
    JsonMapper.shared().writeValue(file, config);
  }

  /** The coordinator switches while a window is held. */
  private void finishOnTheOldMarket(Path newBook) throws Exception {
    InferenceCalls market = devnet.contracts().inference();
    try (Service _ = startAgent()) {
      BigInteger wallet = wallet();
      InferenceResponse bill = buy();
      agent("leave");
      devnet.stopRoles();
      assertThat(market.account(devnet.providerAddress(SELLER)).windowsHeld()).isPositive();
      // The logs of 0.2.0 do not name a window's provider.
      if (market.params().clears()) {
        assertThat(new MoneyViews(devnet).holdings(devnet.providerAddress(SELLER), "HELD_PAY"))
            .containsExactly(bill.amount());
      }
      // The market of 0.3.0 settles a session as soon as its proxy closes it.
      assertThat(market.session(bill.session()).phase())
          .isEqualTo(
              market.params().clears() ? InferenceState.Phase.CLOSED : InferenceState.Phase.OPEN);
      Files.write(devnet.layout().deployment(), Files.readAllBytes(newBook));
      devnet.readAddressBook();
      devnet.startServices(true);
      await(
          "an empty old market",
          () ->
              devnet
                  .contracts()
                  .money()
                  .ledger(market.domain().verifyingContract())
                  .equals(unpaidOracleFees(market)));
      await(
          "the oracles' fees",
          () -> unpaidOracleFees(market).longValueExact() < devnet.oracleCount());
      assertThat(wallet()).isEqualTo(wallet.subtract(bill.total()));
      assertThat(credit()).isEqualTo(netPay(bill, market.params()));
    }
  }

  private void tradeOnTheNewMarket() throws Exception {
    try (Service _ = startAgent()) {
      agent("join");
      aSaleIsPaid();
    }
  }

  private void aSaleIsPaid() throws Exception {
    BigInteger wallet = wallet();
    BigInteger credit = credit();
    InferenceResponse bill = buy();
    await(
        "the pay and the refund",
        () ->
            credit().compareTo(credit) > 0
                && devnet.contracts().inference().session(bill.session()).phase()
                    == InferenceState.Phase.CLOSED);
    assertThat(wallet()).isEqualTo(wallet.subtract(bill.total()));
    assertThat(credit())
        .isEqualTo(credit.add(netPay(bill, devnet.contracts().inference().params())));
  }

  private Service startAgent() throws Exception {
    Service agent =
        Service.start(
            shell, release.assay("agent"), devnet.layout().agentConfig(SELLER), "release.log");
    agent.awaitOutput("is up");
    return agent;
  }

  private void agent(String command) throws Exception {
    shell.run(
        release.assay("agent"),
        "inference",
        command,
        "--config",
        devnet.layout().agentConfig(SELLER));
  }

  private InferenceResponse buy() throws Exception {
    try (InferenceClient client = devnet.inferenceClient("readiness").open()) {
      devnet.awaitTokenOffer(client, SELLER, HubModels.CHAT);
    }
    Path data = Files.createTempDirectory(shell.folder(), "proxy");
    int port = LoopbackPorts.reserve();
    Process proxy =
        shell
            .asConsumerOf(devnet)
            .start(
                data.resolve("log"),
                release.assay("proxy"),
                "--audit",
                "--json",
                "--port",
                port,
                "--data",
                data);
    try (HttpClient http = HttpClient.newHttpClient()) {
      await("the proxy", () -> Files.readString(data.resolve("log")).contains("baseUrl"));
      String body =
          JsonMapper.shared()
              .writeValueAsString(
                  Map.of(
                      "model",
                      HubModels.CHAT,
                      "max_tokens",
                      12,
                      "temperature",
                      0,
                      "messages",
                      List.of(
                          Map.of("role", "user", "content", "What is the capital of France?"))));
      var request =
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v1/chat/completions"))
              .POST(HttpRequest.BodyPublishers.ofString(body))
              .build();
      assertThat(http.send(request, HttpResponse.BodyHandlers.ofString()).body()).contains("Paris");
      try (var receipts = Files.newDirectoryStream(data.resolve("receipts"), "*.json")) {
        InferenceResponse bill =
            InferenceReceipt.parse(Files.readAllBytes(receipts.iterator().next()))
                .response()
                .message();
        await(
            "the commit",
            () -> devnet.contracts().inference().session(bill.session()).charged().signum() > 0);
        return bill;
      }
    } finally {
      proxy.destroy();
      proxy.waitFor();
    }
  }

  private static void await(String what, Callable<Boolean> done) {
    Steps.polling(what).atMost(Duration.ofMinutes(6)).until(done);
  }

  /** What cannot be split equally among the oracles stays in the market. */
  private BigInteger unpaidOracleFees(InferenceCalls market) {
    return market.params().clears() ? market.clearing().oracleFees(1) : BigInteger.ZERO;
  }

  private static BigInteger netPay(InferenceResponse bill, InferenceParams params) {
    return params.clears()
        ? less(bill.amount(), params.feeBps(), 500, 200)
        : less(bill.amount(), params.feeBps());
  }

  private static BigInteger less(BigInteger amount, long... feesBps) {
    return amount.subtract(
        BigInteger.valueOf(
            LongStream.of(feesBps).map(bps -> amount.longValueExact() * bps / 10_000).sum()));
  }

  private BigInteger wallet() {
    return devnet.contracts().money().tokenBalance(devnet.consumer().address());
  }

  private BigInteger credit() {
    return devnet.contracts().money().credit(devnet.providerAddress(SELLER));
  }
}
