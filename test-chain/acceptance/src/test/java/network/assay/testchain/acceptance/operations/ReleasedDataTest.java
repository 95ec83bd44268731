package network.assay.testchain.acceptance.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import network.assay.agent.app.AgentNode;
import network.assay.agent.app.AgentSettings;
import network.assay.agent.app.journal.SqliteJournal;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CheckResult;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.DeploymentStep;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.check.DeploymentCheck;
import network.assay.contracts.client.deploy.Upgrade;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceReceiptCheck;
import network.assay.contracts.protocol.telemetry.SignedBatch;
import network.assay.coordinator.app.CoordinatorConfig;
import network.assay.coordinator.app.CoordinatorNode;
import network.assay.coordinator.client.cli.ConsumerCommand;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.node.app.OracleNode;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.tools.OracleToolsCommand;
import network.assay.testchain.acceptance.NeedsAnvil;
import network.assay.testchain.acceptance.Steps;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Starts the current services on what each release stored; see {@code released-data/README.md}. */
@Tag("integration")
@Timeout(900)
@NeedsAnvil("The archives hold Anvil's state.")
class ReleasedDataTest {
  private static final JsonMapper JSON = JsonMapper.shared();

  /** Leases, offers, reservations, schedules and schema versions, which services replace. */
  private static final Set<String> TRANSIENT =
      Set.of(
          "leases",
          "oracle_lease",
          "inference_replicas",
          "offers",
          "quotes",
          "outbox.claim",
          "outbox.claimed_by",
          "outbox.claimed_until",
          "outbox.not_before",
          "schema_step.applied",
          "served.rebuild_to",
          // A background task sets this marker once it has read the market's history.
          "network_through.inference_market",
          "keeper_task.due_s",
          "keeper_task.retries",
          "keeper_task.revision",
          "inference_receipts.checked_at_ms",
          "inference_receipts.due_s",
          "results.received_at_ms");

  private final Deque<AutoCloseable> running = new ArrayDeque<>();
  @AutoClose private final HttpClient http = HttpClient.newHttpClient();
  private ReleasedData data;
  private AssayContracts contracts;
  private URI coordinator;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @AfterEach
  void stop() throws Exception {
    while (!running.isEmpty()) {
      running.pop().close();
    }
  }

  @Test
  void release010OpensWhole() throws Exception {
    unpack("de007ee");
    opensWhole();
    assertThat(doctor()).contains("de007ee");
  }

  @Test
  void release020OpensWholeAndItsOpenPaymentsFinish() throws Exception {
    unpack("3562fd2f");
    Map<String, Rows> stored = opensWhole();
    assertThat(doctor()).doesNotContain("de007ee").contains("inference self-refund");
    anUpgradeCreatesOnlyTheInferenceMarketAndTheAdditions();

    modelAndReadingsDecode();
    reportsRecompute(3, 1);
    var claim = stored.get("agent-honest/data/inference.db").tables().get("claim").getFirst();
    openPaymentsFinish(Bytes32.fromHex(claim.get("id")));
  }

  @Test
  void release030OpensWholeAndItsWindowsAndDepositFinish() throws Exception {
    unpack("a368f783");
    // The agent deletes the prompts of released windows. ThirdFormat checks that it keeps the
    // others.
    opensWhole("content");
    assertThat(doctor())
        .doesNotContain("de007ee", "inference self-refund")
        .contains("inference debt");
    anUpgradeCreatesOnlyTheInferenceMarketAndTheAdditions();
    modelAndReadingsDecode();
    reportsRecompute(2, 1);
    thirdFormatOpens().theWindowsAndTheDepositFinish();
  }

  @Test
  void release040OpensWholeWithItsNewKindsOfRecords() throws Exception {
    unpack("ba69dd80");
    data.keepVolumes();
    FourthFormat records = new FourthFormat(data, contracts);
    // The running services prune both of these.
    records.theConversationIsRestoredFromItsDifferences();
    records.theTalliesGiveTheSameMeasurements();

    records.theOraclesGasIsAccountedFor(
        opensWhole("content", "gas_balance.wei", "gas_day.spent_wei"));
    assertThat(doctor()).doesNotContain("de007ee", "inference self-refund", "inference debt");
    modelAndReadingsDecode();
    reportsRecompute(8, 4);
    records.theCheckpointIsListedWithItsCalibration();
    records.theContractsQuestionHasItsAnswer();
    records.theMeasuredHoursAreExplainedAsBefore();
    ReleasedRental rental = new ReleasedRental(data, coordinator, http);
    rental.theOldSshConfigReachesTheCoordinator(); // The other commands replace that file.
    rental.itIsListedAsBefore();
    rental.itsVolumeIsServedWhole();
    thirdFormatOpens();
  }

  @Test
  void release050GetsOnlyTheWithdrawals() throws Exception {
    unpack("96a5422a");
    assertThat(doctor()).contains("need ETH to withdraw");
    RouterUpgrade upgrade = RouterUpgrade.of(data, contracts.deployment(), "SignedWithdrawals");
    upgrade.thePlanHasTheAdditionsAndOneProposal();

    contracts = new AssayContracts(data.chain.rpc(), upgrade.twoRunsAddThemAndKeepTheRest());
    assertThat(doctor()).contains("module delay ends").doesNotContain("does not list");
    upgrade.laterRunsSendNothing();
  }

  @Test
  void release040GetsTheSecondRouterAndTheWithdrawals() throws Exception {
    unpack("ba69dd80");
    assertThat(doctor()).contains("lost callbacks", "order of choices");
    RouterUpgrade upgrade =
        RouterUpgrade.of(data, contracts.deployment(), "AnswerRouterV2", "SignedWithdrawals");
    upgrade.thePlanHasTheAdditionsAndOneProposal();

    Deployment upgraded = upgrade.twoRunsAddThemAndKeepTheRest();
    contracts = new AssayContracts(data.chain.rpc(), upgraded);
    assertThat(doctor()).doesNotContain("lost callbacks", "order of choices");
    new FourthFormat(data, contracts).theContractsQuestionHasItsAnswer();

    upgrade.laterRunsSendNothing();
    upgrade.aSecondUpgradeKeepsAnOpenPreviousMarket();
    upgrade.governanceSetsTheTermsOfBothRouters(contracts);
  }

  /** It mostly waits for blocks, and the default tier finishes the same payments of 0.3.0. */
  @Test
  @Tag("deep")
  void theWindowsAndTheDepositOfRelease040Finish() throws Exception {
    unpack("ba69dd80");
    startServices();
    thirdFormatOpens().theWindowsAndTheDepositFinish();
  }

  @Test
  void release050OpensWholeWithItsKeysServiceClusterAndWarning() throws Exception {
    unpack("96a5422a");
    data.keepVolumes();
    data.keepVolumeRecordsAndDemand();
    theServiceAndTheClusterOpen();

    Map<String, Rows> stored = opensWhole("content", "gas_balance.wei", "gas_day.spent_wei");
    assertThat(doctor()).doesNotContain("inference debt", "lost callbacks", "order of choices");
    modelAndReadingsDecode();
    reportsRecompute(3, 1);
    FourthFormat records = new FourthFormat(data, contracts);
    records.theOraclesGasIsAccountedFor(stored);
    records.theContractsQuestionHasItsAnswer();
    ReleasedWarning warning = new ReleasedWarning(data);
    warning.theStrikesAreKeptAndWereOnlyRefunded(contracts.inference());
    warning.everyOracleServesItsStoredWarning(stored);
    warning.theWarnedAgentKeepsItsSaleAtTheReducedTier();
    theRentalAndTheNamedKeysOpen();
    thirdFormatOpens();
  }

  @Test
  void release060OpensWholeWithItsSealedReceiptWithdrawalsAndBackups() throws Exception {
    unpack("97a6a113");
    data.keepVolumes();
    data.keepVolumeRecordsAndDemand();
    theServiceAndTheClusterOpen();
    SixthFormat.theOracleKnowsWhenItWasDown(data);

    // An oracle's start extends its downtime, which it also prunes by the wall clock.
    Map<String, Rows> stored =
        opensWhole(
            "content",
            "gas_balance.wei",
            "gas_day.spent_wei",
            "inference_heartbeat",
            "inference_downtime");
    assertThat(doctor()).doesNotContain("need ETH to withdraw", "lost callbacks");
    assertThatThrownBy(this::upgradeSteps).hasMessageContaining("nothing to upgrade");
    modelAndReadingsDecode();
    reportsRecompute(2, 1);
    SixthFormat records = new SixthFormat(data, contracts, coordinator);
    records.theSealedReceiptKeepsItsTextAndItsTee();
    records.aRepeatedWithdrawalIsNotPaidAgain();
    records.theWalletsKeyAloneOpensAResult();
    records.theWalletsKeyAloneOpensTheVolume();
    FourthFormat earlier = new FourthFormat(data, contracts);
    earlier.theOraclesGasIsAccountedFor(stored);
    earlier.theContractsQuestionHasItsAnswer();
    theRentalAndTheNamedKeysOpen();
    thirdFormatOpens();
  }

  @Test
  void theTeamsFolderOfRelease060IsStillItsNetwork() throws Exception {
    try (ReleasedTeam team = new ReleasedTeam("97a6a113", folder)) {
      team.everyOracleHasItsSeat();
      team.theProviderFindsItsCoordinator();
      team.aRepeatedInitSendsNothingAndPrintsTheSameAddress();
      team.itsTokenAndMarketsStay();
      team.aRefillReachesAnOracleThatHasMoved();
    }
  }

  /** Call it before the services start. */
  private void theServiceAndTheClusterOpen() throws IOException {
    ReleasedMachines machines = new ReleasedMachines(data);
    machines.theServiceKeepsItsAddressTokenAndBudget();
    machines.theClusterKeepsItsNodesAndItsOrder();
    machines.turnHostingOff();
  }

  private void theRentalAndTheNamedKeysOpen() throws Exception {
    ReleasedRental rental = new ReleasedRental(data, coordinator, http);
    rental.theOldSshConfigReachesTheCoordinator();
    rental.itIsListedAsBefore();
    rental.itsVolumeIsServedWhole();
    ReleasedKeys keys = new ReleasedKeys(data, coordinator, http);
    keys.theyKeepTheirLimitsAndTheirSpending();
    keys.onlyItsOwnKeyOpensAStoredResponse(contracts.deployment());
  }

  /** Leaves the chain making blocks. */
  private ThirdFormat thirdFormatOpens() throws Exception {
    for (Path receipt : list(data.file("proxy/receipts"))) {
      assertThat(
              InferenceReceiptCheck.problems(InferenceReceipt.parse(Files.readAllBytes(receipt))))
          .isEmpty();
    }
    ThirdFormat records = new ThirdFormat(data, contracts, coordinator, http);
    records.theProgramsUnitsAreKept();
    records.theAgentCanStillOpenItsWindows();
    records.theProxyGivesTheSameAnswers();
    return records;
  }

  private void anUpgradeCreatesOnlyTheInferenceMarketAndTheAdditions() {
    assertThat(upgradeSteps())
        .extracting(DeploymentStep::name)
        .containsExactly(
            "InferenceMarket",
            "InferenceClearing",
            "AnswerRouter",
            "AnswerRouterV2",
            "SignedWithdrawals");
  }

  private List<DeploymentStep> upgradeSteps() {
    var plan =
        new DeploymentPlan(
            Optional.empty(),
            Address.ZERO,
            Address.ZERO,
            Address.ZERO,
            List.of(),
            List.of(),
            1,
            MarketParams.development());
    return new Upgrade(data.chain.rpc(), Address.ZERO, contracts.deployment(), plan).steps().list();
  }

  private void modelAndReadingsDecode() throws IOException {
    byte[] manifest = Files.readAllBytes(data.file("manifest.json"));
    assertThat(ManifestJson.write(ManifestJson.parse(manifest))).isEqualTo(manifest);
    assertThat(list(list(data.file("stations/honest/batches")).getFirst()))
        .isNotEmpty()
        .allSatisfy(file ->
            assertThat(file)
                .hasBinaryContent(SignedBatch.decode(Files.readAllBytes(file)).encode()));
  }

  private void unpack(String commit) throws Exception {
    data = new ReleasedData(commit, folder);
    running.push(data);
    var book = Deployment.parse(Files.readAllBytes(data.layout.deployment()));
    contracts = new AssayContracts(data.chain.rpc(), book);
  }

  /** Leaves the services running, and returns the rows as the release stored them. */
  private Map<String, Rows> opensWhole(String... alsoReplaced) throws Exception {
    Map<String, Rows> stored = data.rows();
    assertThat(List.of("objects", "payments", "sessions", "webhooks", "deliveries", "receipts"))
        .allMatch(table -> !stored.get("coordinator").tables().get(table).isEmpty());
    assertThat(stored.get("pair").tables().get("decision")).isNotEmpty();
    journalDecodes(stored.get("agent-honest/data/agent.db"));
    Files.copy(data.layout.deployment(), data.file("init-agent/deployment.json"));
    Files.copy(data.layout.keyFile("funder"), data.file("init-agent/provider.key"));
    Files.copy(data.layout.keyFile("consumer"), data.file("init-agent/device.key"));
    assertThat(
            AgentSettings.load(data.file("init-agent/agent.json"), Map.of())
                .settings()
                .healthPort())
        .isEqualTo(data.port(7371));
    assertThat(OracleConfig.read(data.file("init-oracle/oracle.json"), Map.of()).rpcUrls())
        .hasSize(1);

    startServices();
    answersAreTheSame();
    resultsDecrypt();
    Map<String, Rows> now = data.rows();
    Set<String> replaced = new HashSet<>(TRANSIENT);
    replaced.addAll(List.of(alsoReplaced));
    assertThat(stored.keySet())
        .flatMap(store -> stored.get(store).lostIn(now.get(store), replaced))
        .isEmpty();
    return stored;
  }

  private void journalDecodes(Rows stored) {
    try (SqliteStore store = SqliteStore.open(data.file("agent-honest/data/agent.db"))) {
      assertThat(new SqliteJournal(store, _ -> {}).recent(100))
          .isNotEmpty()
          .map(job -> JobIds.text(job.assignment().jobId()) + job.phase() + job.note())
          .hasSameElementsAs(
              stored.tables().get("job").stream()
                  .map(row -> row.get("id") + row.get("phase") + row.get("note"))
                  .toList());
    }
  }

  private void startServices() throws IOException {
    for (Path config : data.oracleConfigs()) {
      running.push(OracleNode.start(OracleConfig.read(config, Map.of())));
    }
    var node =
        CoordinatorNode.start(CoordinatorConfig.read(data.layout.coordinatorConfig(), Map.of()));
    running.push(node);
    coordinator = URI.create("http://127.0.0.1:" + node.httpPort());
    running.push(AgentNode.start(AgentSettings.load(data.layout.agentConfig("honest"), Map.of())));
  }

  private void answersAreTheSame() throws Exception {
    List<String> differences = new ArrayList<>();
    assertThat(data.json("answers.json").size()).isGreaterThan(40);
    for (var recorded : data.json("answers.json").properties()) {
      String url = recorded.getKey();
      var request = HttpRequest.newBuilder(URI.create(url)).build();
      byte[] body = http.send(request, HttpResponse.BodyHandlers.ofByteArray()).body();
      JsonNode answer =
          recorded.getValue().isString()
              ? JSON.stringNode(Base64.getEncoder().encodeToString(body))
              : JSON.readTree(body);
      differences.addAll(Answers.differences(url, recorded.getValue(), answer));
      // The chain rightly does not confirm the receipt of a job that is in dispute.
      if (url.endsWith("/receipt") && !isDisputed(url.split("/", -1)[5])) {
        verify(Files.write(data.file("receipt.json"), body));
      }
    }
    assertThat(differences).isEmpty();
  }

  private boolean isDisputed(String job) {
    return contracts.market().job(Long.parseUnsignedLong(job)).state() == JobState.DISPUTED;
  }

  /** The result keys come from the release's order folder. */
  private void resultsDecrypt() throws Exception {
    List<Path> orders = list(data.file("results"));
    assertThat(orders).hasSize(3);
    for (Path order : orders) {
      Path old = list(order).getFirst();
      Path again = data.file("again-" + old.getFileName());
      run(
          ConsumerCommand::execute,
          "job",
          "result",
          order.getFileName().toString(),
          "--out=" + again,
          "--coordinator=" + coordinator,
          "--key=" + data.layout.keyFile("consumer"),
          "--orders=" + data.layout.orders(),
          book());
      if (Files.isDirectory(old)) {
        new Shell(folder).run("diff", "-r", old, again);
      } else {
        assertThat(JSON.readTree(again)).isEqualTo(JSON.readTree(old));
      }
    }
  }

  /**
   * The oracle serves the stored batches, lists and manifests, and they give the posted reports.
   */
  private void reportsRecompute(int reports, int rewardRoots) {
    String oracle = data.json("oracle-0/oracle.json").at("/telemetry/listen").asString();
    JsonNode result =
        JSON.readTree(
            run(
                OracleToolsCommand::execute,
                "stats",
                "recompute",
                "--json",
                "--network=" + data.layout.description(),
                "--oracle=http://" + oracle));
    assertThat(result.at("/recomputed/reportsEqual").asInt()).isEqualTo(reports);
    assertThat(result.at("/recomputed/rewardRootsEqual").asInt()).isEqualTo(rewardRoots);
    assertThat(result.required("findings")).isEmpty();
  }

  private void openPaymentsFinish(Bytes32 window) throws IOException {
    InferenceCalls market = contracts.inference();
    Path receipt = list(data.file("proxy/receipts")).getFirst();
    verify(receipt);
    Bytes32 session = idOf(list(data.file("proxy/sessions")).getFirst());
    var open = market.session(session);
    assertThat(market.window(window).phase()).isEqualTo(InferenceState.Phase.OPEN);

    data.chain.ask("evm_setTime", data.chain.nowS());
    data.chain.ask("anvil_setIntervalMining", 1);
    var wallet = KeySigner.of(data.layout.key("token-buyer"));
    try (InferenceClient proxy =
        InferenceClient.builder(coordinator, contracts.deployment(), wallet, data.file("proxy"))
            .open()) {
      assertThat(proxy.receipt(idOf(receipt)).audit().state())
          .isEqualTo(InferenceReceipt.AuditState.PASSED);
    }
    Steps.polling("the end of the session").until(() -> !market.session(session).equals(open));
    data.chain.pass(market.params().holdS());
    Steps.polling("the release of the held pay")
        .until(() -> market.window(window).phase() == InferenceState.Phase.CLOSED);
  }

  private void verify(Path receipt) {
    assertThat(run(OracleToolsCommand::execute, "verify", receipt.toString(), book(), rpc()))
        .contains("ACCEPTED");
  }

  /** The doctor's checks of the contracts. Its others would find that the chain stands still. */
  private String doctor() {
    List<CheckResult> checks = DeploymentCheck.run(data.chain.rpc(), contracts.deployment());
    assertThat(checks).filteredOn(CheckResult::isBad).isEmpty();
    return checks.toString();
  }

  private String book() {
    return "--deployment=" + data.layout.deployment();
  }

  private String rpc() {
    return "--rpc=" + data.chain.url();
  }

  interface Program {
    int execute(PrintWriter out, PrintWriter err, String... words);
  }

  /** Requires exit code 0, and returns the standard output. */
  static String run(Program program, String... words) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code = program.execute(new PrintWriter(out, true), new PrintWriter(err, true), words);
    assertThat(code).as("%s%n%s%s", List.of(words), out, err).isZero();
    return out.toString();
  }

  private static Bytes32 idOf(Path file) {
    return Bytes32.fromHex(file.getFileName().toString().replace(".json", ""));
  }

  private static List<Path> list(Path parent) throws IOException {
    try (Stream<Path> files = Files.list(parent)) {
      return files.toList();
    }
  }
}
