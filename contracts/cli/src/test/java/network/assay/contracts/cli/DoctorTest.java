package network.assay.contracts.cli;

import static network.assay.contracts.cli.DeployedNetwork.oracle;
import static network.assay.contracts.cli.DeployedNetwork.run;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpHandlers;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.client.testing.FreePlans;
import network.assay.contracts.client.testing.HostedPlan;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.network.SaleStatus;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Breaks one thing of a healthy deployment after the other; the doctor must name each. */
@Tag("integration")
class DoctorTest {
  @AutoClose
  private static final FreePlans HOSTED = new FreePlans(HostedPlan.FREE.withoutThrottling());

  private static final String FUNDED = AnvilProcess.FUNDED_KEY.address().hex();
  private static final String STRANGER = "0x" + "5e".repeat(20);

  @TempDir static Path folder;
  private static AnvilProcess chain;
  private static Path book;
  private static Deployment at;

  private String snapshot = "";

  @BeforeAll
  static void deploy() throws IOException {
    DeployedNetwork network = DeployedNetwork.deploy(folder);
    chain = network.chain();
    book = network.book();
    at = network.at();
  }

  @AfterAll
  static void stop() {
    chain.close();
  }

  @BeforeEach
  void remember() {
    snapshot = chain.ask("evm_snapshot").asString();
  }

  @AfterEach
  void forget() {
    chain.ask("evm_revert", snapshot);
  }

  private static String doctor(String... more) {
    List<String> args =
        new java.util.ArrayList<>(
            List.of(
                "doctor",
                "--verbose",
                "--rpc",
                HOSTED.of(chain.url()).toString(),
                "--deployment",
                book.toString()));
    args.addAll(List.of(more));
    return run(args.toArray(String[]::new));
  }

  private static String call(String signature, String... words) {
    return Keccak.hashUtf8(signature).hex().substring(0, 10) + String.join("", words);
  }

  private static String word(Address value) {
    return "0".repeat(24) + value.hex().substring(2);
  }

  private static String word(long value) {
    return String.format("%064x", value);
  }

  @Test
  void aFreshDeploymentIsSoundInEveryPart() {
    assertThat(doctor("--payer", FUNDED))
        .endsWith("No check failed, but read the notes above.\nexit 0")
        .contains("ok    code hash of RateExits: ")
        .contains("ok    DisputeCourt.answerWindowS: 30")
        .contains("ok    PanelDraw.size: 3")
        .contains("ok    OracleStake.panelDraw: " + at.place("PanelDraw"))
        .contains("ok    appeals: the named panel decides, 1 of it can vote and 1 must agree")
        .contains("ok    time to draw a panel")
        .contains("ok    hashes of past blocks: kept for 8191 blocks")
        .contains("ok    OracleCommittee.oracleStake: " + at.place("OracleStake"))
        .contains("ok    Settlement.meteredMarket: " + at.place("RateMarket"))
        .contains("ok    TokenVault.governor: " + at.place("AccessManager"))
        .contains(
            "ok    administrators of the access manager: [" + at.place("TimelockController") + "]")
        .contains("ok    proposers: [" + FUNDED + "]")
        .contains("ok    committee: 4 of 4 keys can sign in epoch 1, a quorum is 3")
        .contains("note  stake behind oracle " + oracle(0) + ": $0.00, and needs $10.00")
        .contains("ok    last report: none, and no job was accepted yet")
        .contains("ok    vault's tokens: 0 units")
        .contains("ok    coins of oracle " + oracle(3))
        .contains("ok    coins of payer " + FUNDED);
  }

  @Test
  void codeThatChangedIsNamed() {
    chain.ask("anvil_setCode", at.place("DisputeCourt").hex(), "0x00");
    assertThat(doctor()).endsWith("exit 1").contains("BAD   code hash of DisputeCourt: got 0x");
  }

  @Test
  void aParameterChangedWithoutTheTimelockIsNamed() {
    chain.as(
        at.place("AccessManager"),
        at.place("FeeRouter"),
        call("setSplit((uint16,uint16,uint16))", word(5_000), word(2_000), word(3_000)));
    assertThat(doctor())
        .endsWith("2 problems found.\nexit 1")
        .contains("BAD   FeeRouter.split.oracleBps: got 5000, expected 6000")
        .contains("BAD   FeeRouter.split.insuranceBps: got 2000, expected 1000");
  }

  @Test
  void anAdministratorWhomNobodyAppointedIsNamed() {
    chain.as(
        at.place("TimelockController"),
        at.place("AccessManager"),
        call(
            "grantRole(uint64,address,uint32)", word(0), word(Address.fromHex(STRANGER)), word(0)));
    assertThat(doctor())
        .endsWith("1 problem found.\nexit 1")
        .contains("BAD   administrators of the access manager: got [")
        .contains(STRANGER);
  }

  @Test
  void aProposerWhomNobodyAppointedIsNamed() {
    Address timelock = at.place("TimelockController");
    chain.as(
        timelock,
        timelock,
        call(
            "grantRole(bytes32,address)",
            Keccak.hashUtf8("PROPOSER_ROLE").hex().substring(2),
            word(Address.fromHex(STRANGER))));
    assertThat(doctor())
        .endsWith("1 problem found.\nexit 1")
        .contains("BAD   proposers: got [" + STRANGER);
  }

  @Test
  void aShorterTimelockIsNamed() {
    Address timelock = at.place("TimelockController");
    chain.as(timelock, timelock, call("updateDelay(uint256)", word(0)));
    assertThat(doctor())
        .endsWith("1 problem found.\nexit 1")
        .contains("BAD   TimelockController.minDelay: got 0, expected 1");
  }

  @Test
  void anotherKeeperOfTheGuardianIsNamed() {
    chain.as(
        at.place("AccessManager"),
        at.place("Guardian"),
        call("setKeeper(address)", word(Address.fromHex(STRANGER))));
    assertThat(doctor())
        .endsWith("1 problem found.\nexit 1")
        .contains("BAD   Guardian.keeper: got " + STRANGER);
  }

  @Test
  void aModuleThatWasAddedIsNamed() {
    chain.as(
        at.place("AccessManager"),
        at.vault(),
        call("addModule(address)", word(Address.fromHex(STRANGER))));
    assertThat(doctor())
        .endsWith("1 problem found.\nexit 1")
        .contains("BAD   modules of the vault: got [")
        .contains(STRANGER);
  }

  @Test
  void aCommitteeWithoutAQuorumIsNamed() {
    for (int i = 0; i < 2; i++) {
      chain.as(
          at.place("AccessManager"), at.committee(), call("removeKey(address)", word(oracle(i))));
    }
    assertThat(doctor())
        .endsWith("1 problem found.\nexit 1")
        .contains(
            "BAD   committee: got 2 of 4 keys can sign in epoch 1, a quorum is 3, expected a quorum");
  }

  @Test
  void oraclesWithoutStakeAreNamedOnceTheirTimeIsOver() {
    chain.ask("evm_increaseTime", 3_700);
    chain.ask("evm_mine");
    assertThat(doctor())
        .endsWith("4 problems found.\nexit 1")
        .contains(
            "BAD   stake behind oracle " + oracle(1) + ": got $0.00, expected at least $10.00");
  }

  @Test
  void whoCannotPayForGasIsNamed() {
    chain.ask("anvil_setBalance", oracle(2).hex(), "0x1");
    assertThat(doctor("--payer", STRANGER))
        .endsWith("2 problems found.\nexit 1")
        .contains("BAD   coins of oracle " + oracle(2) + ": got 0.000000000000000001 ETH")
        .contains("BAD   coins of payer " + STRANGER + ": got 0 ETH");
  }

  @Test
  void moneyThatTheVaultOwesAndHasNotIsNamed() {
    Address owner = AnvilProcess.FUNDED_KEY.address();
    chain.as(owner, at.token(), call("faucet(address,uint256)", word(owner), word(1_000)));
    chain.as(owner, at.token(), call("approve(address,uint256)", word(at.vault()), word(1_000)));
    chain.as(owner, at.vault(), call("deposit(uint256)", word(1_000)));
    chain.as(owner, at.stake(), call("stake(uint96)", word(1_000)));
    assertThat(doctor()).contains("ok    vault's tokens: 1000 units, of which");
    chain.as(at.vault(), at.token(), call("transfer(address,uint256)", word(owner), word(1)));
    assertThat(doctor())
        .endsWith("1 problem found.\nexit 1")
        .contains("BAD   vault's tokens: got 999 units, expected at least 1000: funds are missing");
  }

  @Test
  void aBookWithoutGovernanceIsNotCalledHealthy() throws IOException {
    Path poor = folder.resolve("poor.json");
    Deployment without =
        new Deployment(
            at.chainId(),
            at.deployBlock(),
            at.token(),
            at.tokenName(),
            at.tokenVersion(),
            at.devices(),
            at.committee(),
            at.vault(),
            at.stake(),
            at.market(),
            at.settlement());
    Files.write(poor, without.toJson());
    assertThat(
            run(
                "doctor",
                "--verbose",
                "--rpc",
                HOSTED.of(chain.url()).toString(),
                "--deployment",
                poor.toString()))
        .endsWith("exit 1")
        .contains("????  roles: the address book has no Governance")
        .contains("????  code hashes: the address book lists no contracts");
  }

  @Test
  void aClockBehindTheChainIsNamed() {
    chain.ask("evm_mine", Instant.now().getEpochSecond() + 600);
    assertThat(doctor()).containsPattern("this machine's clock is [56][0-9]{2} s behind the chain");
  }

  @Test
  void ofTwoClocksTheOneThatDisagreesWithTheChainIsNamed() {
    assertThat(ClockCheck.againstCoordinator(1_000, 1_020, 1_000).isBad()).isFalse();
    assertThat(ClockCheck.againstCoordinator(1_090, 1_000, 995).toString())
        .contains("this machine's clock 90 s off");
    assertThat(ClockCheck.againstCoordinator(1_000, 910, 995).toString())
        .contains("the coordinator's clock 90 s off");
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '"',
      value = {
        "4, 4, , The protocol team must",
        "2, 2, NONE, does not reach the oracles",
        "4, 2, NONE, only 2 of the 3 required oracles",
        "3, 3, NONE, a provider must add it to inference.models",
        "3, 3, NONE, run assay network sell MODEL",
        "4, 3, NONE, \"exactly 3 oracles have it, but agents wait for 4\"",
        "4, 3, NONE, sets inference.spareOracles to 1. The oracle operators of [0x",
        "3, 3, NONE, only with inference.sellDuringOutages",
        "4, 4, NONE, doctor --config",
        "4, 3, NONE, must attach their own vLLM",
        "4, 4, NONE, no offer (no device offers it yet",
        "4, 2, NONE, or its engine is down",
        "4, 2, NONE, \"vLLM in inference.vllm, or restart it if that engine is down\"",
        "4, 2, NONE, must attach their own vLLM",
        "4, 4, NONE, must start vLLM",
        "4, 4, NONE, GPU may be in use by a rental",
        "4, 4, NONE, after its last sale. Otherwise a provider must start vLLM",
        "4, 4, NO_TOKENIZER, coordinator's operator must",
        "4, 4, PAUSED, agent qualify",
        "4, 3, PAUSED, spare oracle for tiny: only 3 oracles have the model",
        "4, 3, ON_SALE, spare oracle for tiny: only 3 oracles have the model",
        "4, 4, ON_SALE, tiny: on sale"
      })
  void aModelThatIsNotOnSaleNamesWhoMustAct(
      int answering, int loaded, SaleStatus.@Nullable OfferState offer, String expected)
      throws IOException {
    List<Bytes32> pins =
        IntStream.range(0, 4).mapToObj(i -> Bytes32.fromHex(DeployedNetwork.pin(i))).toList();
    var status =
        new SaleStatus(
            Instant.now().getEpochSecond(),
            pins.subList(0, answering),
            offer == null
                ? List.of()
                : List.of(
                    new SaleStatus.ModelStatus(
                        Bytes32.ZERO,
                        "tiny",
                        pins.subList(0, loaded),
                        offer,
                        Optional.of(expected.contains("vLLM")),
                        Optional.empty())),
            Optional.of(pins.subList(0, 1)),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.of(Map.of("VOTES", pins.subList(0, 1), "OF_A_LATER_RELEASE", pins)));
    HttpServer coordinator =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            0,
            SaleStatus.PATH,
            HttpHandlers.of(200, new Headers(), Json.write(status)));
    coordinator.start();
    try {
      URI url = URI.create("http://127.0.0.1:" + coordinator.getAddress().getPort());
      Path file =
          Files.write(
              folder.resolve("sales.json"),
              NetworkDescription.of(at, List.of(chain.url()), List.of(), Optional.of(url))
                  .toJson());
      assertThat(run("doctor", "--verbose", "--network=" + file, "--model=tiny"))
          .contains(
              expected, "run release 0.3.0 or older", "The coordinator runs release 0.4.0 or older")
          .containsOnlyOnce("overdue audits")
          .contains("wait for the other oracles' votes")
          .contains(offer == null ? "not listed" : answering + " of 4 answer the coordinator")
          .endsWith(offer == SaleStatus.OfferState.ON_SALE ? "exit 0" : "exit 1");
      if (offer == SaleStatus.OfferState.ON_SALE) {
        assertThat(run("doctor", "--network=" + file, "--model=tiny"))
            .contains(expected)
            .matches(
                text -> text.contains("spare oracle") == (loaded < 4),
                "notes only a missing spare");
      }
    } finally {
      coordinator.stop(0);
    }
  }
}
