package network.assay.contracts.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.contracts.cli.DeployedNetwork.oracle;
import static network.assay.contracts.cli.DeployedNetwork.pin;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.contracts.bindings.abi.AnswerRouterAbi;
import network.assay.contracts.bindings.abi.Structs;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.ContractCall;
import network.assay.contracts.client.assay.ContractReader;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.GovernanceRole;
import network.assay.contracts.client.assay.ModelCalls;
import network.assay.contracts.client.assay.OracleStakeCalls;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.testing.Abi;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.client.testing.FaultProxy;
import network.assay.contracts.client.testing.HostedPlan;
import network.assay.contracts.client.testing.TestSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ModelNames;
import network.assay.contracts.protocol.OracleRegistration;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.Json;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Runs {@code assay governance} through an endpoint with the limits of a free plan. */
@Tag("integration")
class GovernanceCommandTest {
  private static final Address TEAM = AnvilProcess.FUNDED_KEY.address();
  private static final Secp256k1.PrivateKey OTHER =
      Secp256k1.PrivateKey.of(Keccak.hashUtf8("another account").toArray());
  private static final Address SAFE = Address.fromHex("0x" + "5a".repeat(20));
  private static final String SPLIT = "set oracleBps=70% funds.treasuryBps=2000";

  @TempDir static Path folder;
  private static DeployedNetwork network;
  private static AnvilProcess chain;
  private static FaultProxy proxy;
  private static Deployment at;
  private static AssayContracts contracts;
  private static String otherKey;

  @TempDir Path state;
  private String snapshot = "";

  @BeforeAll
  static void deploy() throws IOException {
    network = DeployedNetwork.deploy(folder);
    chain = network.chain();
    at = network.at();
    contracts = new AssayContracts(chain.rpc(), at);
    proxy = new FaultProxy(chain.url(), HostedPlan.FREE.withoutThrottling());
    chain.fund(OTHER.address());
    otherKey = " --key=" + DeployedNetwork.keyFile(folder.resolve("other.key"), OTHER);
  }

  @AfterAll
  static void stop() {
    proxy.close();
    chain.close();
  }

  @BeforeEach
  void takeSnapshot() {
    snapshot = chain.ask("evm_snapshot").asString();
  }

  @AfterEach
  void revert() {
    chain.ask("evm_revert", snapshot);
  }

  private String governance(String words) {
    List<String> args = new ArrayList<>(List.of(("governance " + words).split(" ")));
    args.addAll(List.of("--network=" + network.networkFile(), "--rpc=" + proxy.url()));
    args.addAll(List.of("--deployment=" + network.book(), "--state=" + state));
    return DeployedNetwork.run(args.toArray(String[]::new));
  }

  private JsonNode json(String words) {
    String output = governance(words + " --json");
    assertThat(output).endsWith("exit 0");
    return Json.mapper().readTree(output.substring(output.indexOf('{'), output.lastIndexOf('\n')));
  }

  private String propose(String words) {
    return json("propose " + words).path("id").asString();
  }

  private void enact(String words) {
    String id = propose(words);
    chain.pass(60);
    assertThat(json("execute " + id).path("status").asString()).isEqualTo("executed");
  }

  private static String doctor() {
    return DeployedNetwork.run(
        "doctor", "--verbose", "--rpc=" + proxy.url(), "--deployment=" + network.book());
  }

  private static long nonce() {
    return chain.rpc().read("nonce", node -> node.nonceLatest(TEAM.hex()));
  }

  private static void send(Address from, TxIntent intent) {
    chain.as(from, intent.to().orElseThrow(), intent.data());
  }

  @Test
  void aParameterIsProposedListedAndExecutedAndDoctorAcceptsIt() {
    assertThat(governance("propose " + SPLIT))
        .contains("funds.oracleBps: 60% -> 70%", "funds.treasuryBps: 30% -> 20%")
        .endsWith("exit 0");
    long sent = nonce();
    assertThat(governance("propose " + SPLIT)).contains("It is proposed already.");
    assertThat(nonce()).isEqualTo(sent);
    assertThat(governance("ls"))
        .contains("  waiting until ")
        .contains("Split fees: 70% to oracles, 10% to insurance and 20% to the treasury.");
    assertThat(governance("execute")).contains("The proposal waits until").endsWith("exit 1");

    chain.pass(60);
    assertThat(governance("execute" + otherKey)).contains("executed it").endsWith("exit 0");
    assertThat(governance("ls")).contains("No proposal is pending.");
    assertThat(governance("propose " + SPLIT)).contains("nothing to propose").endsWith("exit 0");
    assertThat(doctor())
        .contains("ok    FeeRouter.split.oracleBps: 7000, set through the timelock")
        .endsWith("exit 0");
    assertThat(DeployedNetwork.runDeploy(network.networkFile(), network.book()))
        .contains("Already deployed")
        .endsWith("exit 0");
  }

  @Test
  void aKeyFileCanNameARemoteSigner() throws IOException {
    try (TestSigner signer = new TestSigner()) {
      Path key = signer.keyFile(state.resolve("remote.key"), AnvilProcess.FUNDED_KEY);
      assertThat(governance("propose " + SPLIT + " --key=" + key)).endsWith("exit 0");
      assertThat(governance("ls")).contains("  waiting until ");
      assertThat(signer.signed()).as("a probe and the transaction").isGreaterThan(1);
    }
  }

  @Test
  void everyParameterCanBeSet() {
    String unbonding = json("params").path("parameters").path(3).path("value").asString();
    long longerS = Units.seconds(unbonding) + 1;
    String other = OTHER.address().hex();
    List<String> values =
        List.of(
            "funds.oracleBps=50%",
            "funds.insuranceBps=12.5%",
            "funds.treasuryBps=37.5%",
            "unbondingDelayS=" + Units.duration(longerS),
            "panel=" + other + "," + SAFE,
            "governance.timelockDelayS=1h",
            "governance.rotationDelayS=30m",
            "governance.proposers=" + other,
            "governance.rotator=" + other,
            "governance.emergency=none",
            "governance.keeper=none",
            "governance.publisher=" + other);
    String id = propose("set " + String.join(" ", values));
    assertThat(governance("ls")).doesNotContain("Unknown").contains("Revoke the proposer role");
    chain.pass(60);
    assertThat(governance("execute " + id.substring(0, 10))).endsWith("exit 0");

    assertThat(json("params").path("parameters"))
        .map(row -> row.path("name").asString() + "=" + row.path("value").asString())
        .isEqualTo(values);
    assertThat(doctor()).endsWith("exit 0");
    assertThat(governance("propose pause")).contains("is not a proposer").endsWith("exit 1");
  }

  @Test
  void theContractsBoundsAreCheckedBeforeAnythingIsSent() {
    long sent = nonce();
    assertThat(governance("propose set oracleBps=70%"))
        .contains("must add up to 100%, but add up to 110%")
        .endsWith("exit 1");
    assertThat(governance("propose set oracleBps=10% insuranceBps=60%"))
        .contains("funds.oracleBps must be from 20% to 100%, but is 10%");
    assertThat(governance("propose set unbondingDelayS=1s"))
        .contains("unbondingDelayS must be from ", "but is 1s");
    assertThat(governance("propose spend " + SAFE + " 12.5"))
        .contains("The treasury has $0.00, but this needs $12.50");
    assertThat(governance("propose veto-rewards --now")).contains("No reward root is pending");
    assertThat(governance("propose set market.feeBps=2%"))
        .contains("fixed at deployment")
        .endsWith("exit 3");
    assertThat(governance("propose " + SPLIT + " --plan")).contains("Nothing was sent");
    assertThat(nonce()).isEqualTo(sent);
  }

  @Test
  void aDeviceClassIsPublishedFromTheNextHour() throws IOException {
    enact("publish-class hotspot");

    ReportCalls reports = ReportCalls.of(contracts).orElseThrow();
    long hour = reports.schedule().hourAt(chain.nowS());
    assertThat(reports.classes(hour - 1)).hasSize(6);
    assertThat(reports.classes(hour + 1).getLast().name()).isEqualTo("hotspot");
    assertThat(governance("propose publish-class hotspot")).contains("nothing to propose");
    Path invalid = Files.writeString(state.resolve("class.json"), "{}");
    assertThat(governance("propose publish-class " + invalid)).endsWith("exit 3");
    assertThat(governance("propose publish-class rain")).contains("neither a readable file");
  }

  @Test
  void theTreasuryFundsRewardsAndOnlyTheEmergencyRoleVetoesAtOnce() {
    Address treasury = contracts.governance().manager();
    BigInteger amount = Units.baseUnits("5");
    send(TEAM, contracts.money().faucet("-", treasury, amount));
    send(treasury, contracts.money().approve("-", at.vault(), amount));
    send(treasury, contracts.money().deposit("-", amount));

    enact("fund-rewards 5");

    assertThat(contracts.money().ledger(at.place("RewardDistributor"))).isEqualTo(amount);
    String veto = "propose veto-rewards --sponsored --now";
    assertThat(governance(veto)).contains("No reward root is pending");
    assertThat(governance(veto + otherKey)).contains("does not have the emergency role");
  }

  @Test
  void aCancelledProposalCannotBeExecutedButCanBeProposedAgain() {
    String id = propose(SPLIT);
    assertThat(governance("cancel " + id + otherKey)).contains("does not have the role");
    assertThat(governance("cancel " + id)).endsWith("exit 0");
    chain.pass(60);
    assertThat(governance("execute " + id)).contains("is cancelled").endsWith("exit 1");
    assertThat(governance("ls --all")).contains(id + "  cancelled");
    assertThat(propose(SPLIT)).isEqualTo(id);
    assertThat(json("ls").path("proposals").path(0).path("calls")).hasSize(1);
  }

  @Test
  void theSameCallsCanBeExecutedTwice() {
    enact("resume");
    enact("resume");
    assertThat(json("ls --all").path("proposals")).hasSize(2);
  }

  @Test
  void theRotatorRotatesWithoutTheTimelock() {
    String members =
        IntStream.range(1, 8)
            .mapToObj(i -> oracle(i) + ":" + pin(i))
            .collect(Collectors.joining(" "));
    assertThat(
            governance("propose rotate " + members.replace(pin(2).toString(), pin(1).toString())))
        .contains(oracle(2) + " has the pin of " + oracle(1));
    assertThat(governance("propose rotate " + members))
        .contains("Rotate to a committee of 7", "has staked $0.00 of the required $10.00");
    chain.pass(60);
    assertThat(governance("execute" + otherKey)).contains("Only " + TEAM).endsWith("exit 1");
    assertThat(governance("execute")).endsWith("exit 0");
    assertThat(contracts.committee().committee(2).keys()).hasSize(7).endsWith(oracle(7));

    String back = propose("rotate");
    assertThat(governance("cancel " + back)).endsWith("exit 0");
    assertThat(json("ls --all").path("proposals"))
        .map(each -> each.path("state").asString())
        .containsExactly("EXECUTED", "CANCELLED");
  }

  @Test
  void keysAreRemovedAndMarketsPausedAtOnceOnlyWithNowAndTheRole() {
    propose("remove-key " + oracle(0));
    assertThat(contracts.committee().isRemoved(oracle(0))).isFalse();
    assertThat(governance("propose remove-key --now " + oracle(0) + otherKey))
        .contains("does not have the emergency role");
    assertThat(governance("propose remove-key --now " + oracle(0))).endsWith("exit 0");
    assertThat(contracts.committee().isRemoved(oracle(0))).isTrue();
    assertThat(governance("propose remove-key --plan " + oracle(1))).contains("Only 2 keys remain");

    assertThat(governance("propose pause --now" + otherKey)).contains("is not the keeper");
    assertThat(governance("propose pause --now")).endsWith("exit 0");
    assertThat(contracts.market().newJobsPaused()).isTrue();
    assertThat(governance("propose pause --now")).contains("cannot pause again");
    assertThat(doctor())
        .contains(
            "New jobs, rentals and inference sessions are paused until "
                + Instant.ofEpochSecond(contracts.metered().pausedUntil()));
    chain.pass(7 * 86_400 + 1);
    assertThat(doctor()).contains("new jobs: open");
  }

  @Test
  void doctorFailsForAProposalThatIsLeftFromAShorterDelay() {
    String early = propose(SPLIT);
    String members =
        IntStream.range(1, 5)
            .mapToObj(i -> oracle(i) + ":" + pin(i))
            .collect(Collectors.joining(" "));
    String rotation = propose("rotate " + members);
    assertThat(doctor()).contains("note  timelock delay", "That is short").doesNotContain(early);

    enact("set governance.timelockDelayS=2d");
    String late = propose("pause");
    assertThat(doctor())
        .contains("BAD   pending proposal " + early, "assay governance cancel " + early)
        .contains("ok    timelock delay: Governance proposals wait 2d")
        .doesNotContain(rotation, late, "That is short")
        .endsWith("exit 1");

    assertThat(governance("cancel " + early)).endsWith("exit 0");
    assertThat(doctor()).doesNotContain("pending proposal");
  }

  @Test
  void oneCommandListsABuiltInModel() {
    chain.ask("evm_setIntervalMining", 1);
    try {
      assertThat(governance("propose list-model all-MiniLM-L6-v2 --wait"))
          .contains("List the model all-MiniLM-L6-v2 in fp32", "sold only as jobs")
          .endsWith("exit 0");
    } finally {
      chain.ask("evm_setIntervalMining", 0);
      chain.ask("evm_setAutomine", true);
    }
    Bytes32 id = ModelNames.find("all-MiniLM-L6-v2").orElseThrow();
    assertThat(contracts.models().find(at.place("AccessManager"), id)).isPresent();
  }

  @Test
  void aPublishedModelIsListedByIdWhenItsNameIsTaken() throws NoSuchAlgorithmException {
    Bytes32 id = publish(TEAM, "{\"name\":\"tiny\",\"pad\":\"" + "x".repeat(6_000) + "\"}");
    publish(OTHER.address(), "{\"name\":\"tiny\"}");
    assertThat(governance("propose list-model tiny")).contains("Several models are named tiny");

    enact("list-model " + id);
    assertThat(contracts.catalog().entry(2).registrar()).isEqualTo(at.place("AccessManager"));
    enact("revoke-model " + id);
    assertThat(contracts.catalog().entry(2).listed()).isFalse();
    assertThat(governance("ls --all")).contains("named \"tiny\"").doesNotContain("Unknown");
  }

  @Test
  void thePrintedCommandLeavesOutAnEndpointThatMayHoldAnApiKey() {
    assertThat(governance("propose " + SPLIT + " --rpc=" + proxy.url().resolve("/api-key")))
        .contains("--rpc URL --rpc " + proxy.url())
        .doesNotContain("api-key");
  }

  @Test
  void thePrintedCommandExecutesNewTermsOfBothRouters() {
    assertThat(governance("propose question-terms --timeout=2d")).contains("from 1m to 1d");
    String output = governance("propose question-terms --oracle-fee=0.02 --timeout=20m");
    assertThat(governance("ls"))
        .contains("Set the terms of AnswerRouterV2: oracle fee $0.02, byte fee $0.00001")
        .doesNotContain("Unknown call");
    chain.pass(60);

    String printed = output.replaceFirst("(?s).*run: \\./assay ([^\n]+).*", "$1");
    assertThat(DeployedNetwork.run(printed.split(" "))).contains("executed it").endsWith("exit 0");
    for (String router : List.of("AnswerRouter", "AnswerRouterV2")) {
      assertThat(new ContractReader(chain.rpc()).read(at.place(router), AnswerRouterAbi.terms()))
          .isEqualTo(new Structs.AnswerDeliveryTerms(20_000L, 10L, 100_000L, 30_000L, 1_200L));
    }
    assertThat(governance("propose question-terms --timeout=20m")).contains("nothing to propose");
  }

  @Test
  void anOperatorLeavesTheCommitteeWithoutItsSigningKey() {
    Secp256k1.PrivateKey lost = DeployedNetwork.oracleKey(0);
    OracleStakeCalls stake = contracts.oracleStake();
    BigInteger bond = stake.params().bondMin();
    var terms = new OracleRegistration(OTHER.address(), lost.address(), chain.nowS() + 600);
    send(OTHER.address(), contracts.money().faucet("-", OTHER.address(), bond));
    send(OTHER.address(), contracts.money().approve("-", at.vault(), bond));
    send(OTHER.address(), contracts.money().deposit("-", bond));
    send(
        OTHER.address(), stake.register("-", terms, bond, lost.sign(terms.digest(stake.domain()))));
    String unbond =
        "stake unbond-oracle %s --rpc=%s --deployment=%s --state=%s%s"
            .formatted(lost.address(), chain.url(), network.book(), state, otherKey);

    assertThat(DeployedNetwork.run(unbond.split(" "))).contains("add --resign").endsWith("exit 3");
    assertThat(DeployedNetwork.run((unbond + " --resign").split(" "))).endsWith("exit 0");

    assertThat(contracts.committee().isRemoved(lost.address())).isTrue();
    assertThat(stake.bond(lost.address()).unbonding()).isEqualTo(bond);
  }

  private static Bytes32 publish(Address owner, String json) throws NoSuchAlgorithmException {
    byte[] manifest = json.getBytes(UTF_8);
    byte[] hash = MessageDigest.getInstance("SHA-256").digest(manifest);
    Bytes32 id = Keccak.hash("assay/model/v1".getBytes(UTF_8), hash, hash, "fp32".getBytes(UTF_8));
    BigInteger bond = contracts.models().bond();
    send(owner, contracts.money().faucet("-", owner, bond));
    send(owner, contracts.money().approve("-", at.vault(), bond));
    send(owner, contracts.money().deposit("-", bond));
    Bytes32 files = Bytes32.of(hash);
    var terms = new ModelCalls.Terms(Keccak.hashUtf8("tiny"), files, files, "fp32", 1, 1);
    send(owner, contracts.models().register("-", terms));
    send(owner, contracts.catalog().publish("-", owner, id, manifest));
    return id;
  }

  @Test
  void aSafeProposesWithTheWrittenFile() throws IOException {
    Path file = state.resolve("batch.json");
    String command = "propose " + SPLIT + " --safe=" + SAFE + " --out=" + file;
    assertThat(governance(command)).contains("is not a proposer");
    enact("set proposers=" + SAFE);
    String id = json(command).path("id").asString();
    assertThat(governance("ls")).contains("No proposal is pending.");

    JsonNode batch = Json.mapper().readTree(Files.readString(file));
    assertThat(batch.path("chainId").stringValue()).isEqualTo("31337");
    JsonNode transaction = batch.path("transactions").path(0);
    assertThat(transaction.path("value").stringValue()).isEqualTo("0");
    Address to = Address.fromHex(transaction.path("to").asString().toLowerCase(Locale.ROOT));
    chain.as(SAFE, to, transaction.path("data").asString());
    assertThat(governance("ls")).contains(id);
  }

  @Test
  void aProposalFromAnotherToolIsDecodedAndExecuted() {
    String keeper = Abi.call("setKeeper", Abi.address(SAFE));
    TxIntent lookAlike = TxIntent.call("-", at.token(), keeper);
    send(TEAM, contracts.governance().propose("-", lookAlike, Bytes32.ZERO, 5));
    TxIntent real = TxIntent.call("-", at.place("Guardian"), keeper);
    send(TEAM, contracts.governance().propose("-", real, Bytes32.ZERO, 5));
    chain.pass(60);

    JsonNode listed = json("ls").path("proposals");
    assertThat(listed.path(0).path("calls").path(0).asString()).startsWith("Unknown call to TestD");
    assertThat(governance("execute " + listed.path(1).path("id").asString()))
        .contains("Set governance.keeper to " + SAFE)
        .endsWith("exit 0");
  }

  @Test
  void anOversizedProposalHidesNothingAndCanBeCancelled() {
    propose(SPLIT);
    Address timelock = at.place("TimelockController");
    String schedule =
        Abi.call(
            "schedule",
            Abi.address(timelock),
            Abi.u256(BigInteger.ZERO),
            Abi.bytes(new byte[70_000]),
            Abi.bytes32(Bytes32.ZERO),
            Abi.bytes32(Bytes32.ZERO),
            Abi.u256(BigInteger.TEN));
    chain.as(TEAM, timelock, schedule);

    String description = "--network=" + network.book().resolveSibling("31337-network.json");
    assertThat(DeployedNetwork.run("governance", "ls", description, "--state=" + state))
        .contains("Split fees", "too large to decode");
    String id = json("ls").path("proposals").path(1).path("id").asString();
    assertThat(governance("cancel " + id)).contains("cancelled it");
  }

  @Test
  void oldBlocksAreNotReadAgain() {
    chain.pass(2); // Leaves the second that the deployment's last blocks share.
    String id = propose(SPLIT);
    chain.mine(200);
    chain.pass(60);
    assertThat(logRequests("execute " + id + " --plan")).isEqualTo(1);
    assertThat(logRequests("ls")).isGreaterThan(40);
    assertThat(logRequests("ls")).isLessThan(2);

    revert();
    takeSnapshot();
    chain.mine(210);
    assertThat(governance("ls --all")).contains("There are no proposals.");
  }

  @Test
  @Tag("deep")
  void doctorSaysWhatItSkipsWhenTheHistoryIsTooLongForTheEndpoint() {
    enact(SPLIT);
    for (int i = 0; i < 70; i++) {
      chain.ask("anvil_mine", 30, 0);
    }
    proxy.plan(new HostedPlan(1, 10, 10, 0, false));
    try {
      assertThat(doctor())
          .contains("note  roles: Roles and modules were NOT checked")
          .contains("note  FeeRouter.split.oracleBps: 7000 (deployed with 6000)")
          .contains("note  reports: only the last 500 blocks")
          .contains("Skipped: governance, roles of the access manager,", "markets of the guardian.")
          .contains("the last report and older overdue jobs were NOT checked")
          .doesNotContain("no job was accepted yet")
          .endsWith("exit 0");
    } finally {
      proxy.plan(HostedPlan.FREE.withoutThrottling());
    }
  }

  private long logRequests(String words) {
    long before = proxy.calls("eth_getLogs");
    assertThat(governance(words)).contains("Split fees").endsWith("exit 0");
    return proxy.calls("eth_getLogs") - before;
  }

  @Test
  void doctorFlagsWhatBypassesTheTimelockEvenIfTheTimelockAllowedIt() {
    String admin = Abi.call("grantRole", Abi.u64(0), Abi.address(SAFE), Abi.u32(0));
    enact("call AccessManager " + admin);
    enact("call TokenVault " + Abi.call("addModule", Abi.address(SAFE)));
    enact("call TimelockController " + Abi.call("updateDelay", Abi.u256(BigInteger.ZERO)));
    String keeper = Abi.call("setKeeper", Abi.address(SAFE));
    ContractCall bypass = new ContractCall(at.place("Guardian"), keeper);
    chain.as(SAFE, at.place("AccessManager"), bypass.through(at.place("AccessManager")).data());

    assertThat(doctor())
        .contains("BAD   administrators of the access manager", "BAD   Guardian.keeper")
        .contains("BAD   TimelockController.minDelay: got 0")
        .contains("note  modules of the vault: The timelock added [" + SAFE)
        .endsWith("3 problems found.\nexit 1");
  }

  @Test
  void doctorFlagsALawfulChangeThatWasUndoneWithoutTheTimelock() {
    enact("set keeper=" + SAFE + " proposers=" + SAFE);
    Address timelock = at.place("TimelockController");
    chain.as(
        at.place("AccessManager"), at.place("Guardian"), Abi.call("setKeeper", Abi.address(TEAM)));
    chain.as(
        timelock,
        timelock,
        Abi.call("grantRole", Abi.bytes32(GovernanceRole.PROPOSER.id()), Abi.address(TEAM)));
    assertThat(doctor())
        .contains("BAD   Guardian.keeper: got " + TEAM + ", expected " + SAFE, "BAD   proposers");
  }
}
