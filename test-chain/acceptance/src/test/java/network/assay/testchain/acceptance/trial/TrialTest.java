package network.assay.testchain.acceptance.trial;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.agent.app.AgentCommand;
import network.assay.agent.app.TrialCommand;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.client.testing.TestSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.cli.CommandLines;
import network.assay.oracle.node.app.OracleNode;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.TestChain;
import network.assay.testchain.devnet.TokenSales;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code assay agent trial} against four real oracles on the real contracts, without an agent or a
 * coordinator. The last oracle measures ten times too much.
 */
@Tag("integration")
@Tag("deep")
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TrialTest {
  private static final String ENROLLED = "enrolled";
  private static final String NEW = "new";

  private final List<OracleNode> oracles = new ArrayList<>();
  private Devnet devnet;
  private volatile boolean isFirstOracleLazy;

  private record Run(int code, String out, String err) {
    JsonNode json() {
      return JsonMapper.shared().readTree(out);
    }
  }

  @BeforeAll
  void startOracles(@TempDir Path folder) throws IOException {
    PrintWriter out = new PrintWriter(System.out, true, UTF_8);
    devnet =
        Devnet.prepare(
            TestChain.Kind.ANVIL,
            folder,
            List.of(provider(ENROLLED), provider(NEW)),
            new Progress(out));
    devnet.list(StandInModel.manifest());
    for (int i = 0; i < devnet.oracleCount(); i++) {
      oracles.add(startOracle(devnet.layout().oracleConfig(i), i));
    }
    Path config = devnet.layout().agentConfig(ENROLLED);
    Path key =
        config.resolveSibling(
            JsonMapper.shared().readTree(config).path("providerKeyFile").asString());
    try (TestSigner signer = new TestSigner()) {
      Path remote =
          signer.keyFile(folder.resolve("remote.key"), KeyFiles.load(key, Optional.empty()));
      String[] enroll = {"agent", "enroll", "--config=" + config, "--key=" + remote};
      assertThat(AgentCommand.execute(out, out, enroll)).isZero();
    }
    Awaitility.await("the oracles' model")
        .pollInterval(Duration.ofSeconds(1))
        .atMost(Duration.ofMinutes(2))
        .until(() -> trial(1, "--json").json().findValues("ratio").size() == 12);
  }

  private static ProviderSetup provider(String name) {
    return ProviderSetup.honest(name, "cpu/" + name, BigInteger.valueOf(800_000), 1)
        .selling(TokenSales.honest());
  }

  private OracleNode startOracle(Path file, int index) throws IOException {
    ObjectNode config = (ObjectNode) JsonMapper.shared().readTree(file);
    config.withObject("inference").putArray("models").add(StandInModel.NAME);
    JsonMapper.shared().writeValue(file, config);
    return OracleNode.start(
        OracleConfig.read(file, Map.of()),
        judge -> judge,
        (_, _) ->
            new StandInModel.Reference(index == 3 ? 10 : 1, () -> index > 0 || !isFirstOracleLazy));
  }

  @AfterAll
  void stop() {
    oracles.forEach(OracleNode::close);
    devnet.close();
  }

  private Run trial(double ratio, String... options) {
    return run(ENROLLED, new StandInModel.Provider(ratio, 128), StandInModel.NAME, options);
  }

  private Run run(String provider, StandInModel.Provider engine, String model, String... options) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    Stream<String> always = Stream.of(model, "--config=" + devnet.layout().agentConfig(provider));
    int code =
        CommandLines.of(new TrialCommand((_, _) -> engine))
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true))
            .execute(Stream.concat(always, Stream.of(options)).toArray(String[]::new));
    System.out.println(err + out.toString());
    return new Run(code, out.toString(), err.toString());
  }

  private BigInteger eth() {
    return devnet.rpc().compareBalance(devnet.providerAddress(ENROLLED).hex());
  }

  @Test
  void aPreciseEngineIsAllowedTheFullTierDespiteOneOracle() {
    Run run = trial(1.04, "--json");

    assertThat(run.code()).isZero();
    JsonNode report = run.json();
    assertThat(report.path("allows").asString()).isEqualTo("full");
    assertThat(report.path("limits")).hasToString("{\"full\":1.6,\"reduced\":5.5}");
    assertThat(report.path("answers"))
        .hasSize(3)
        .allSatisfy(answer ->
            assertThat(answer.findValues("ratio"))
                .extracting(JsonNode::asDouble)
                .containsExactlyInAnyOrder(1.04, 1.04, 1.04, 10.4));
    assertThat(report.at("/answers/2/inputTokens").asInt())
        .isBetween(1_500, StandInModel.CONTEXT_TOKENS - 128);
  }

  @Test
  void aLessPreciseEngineIsAllowedOnlyTheReducedTier() {
    Run full = trial(3);

    assertThat(full.code()).isEqualTo(1);
    assertThat(full.out())
        .contains("1.60 for full", "ratio 3.00  allows reduced", "only the tier reduced");
    assertThat(full.err()).containsSubsequence("at most", "Sending the answers");
    assertThat(trial(3, "--tier=reduced").code()).isZero();
  }

  @Test
  void aCanaryExposesOnlyAnOracleThatSkipsItsReRun(@TempDir Path folder) {
    Run diligent = trial(1, "--canary=" + folder.resolve("first"));
    assertThat(diligent.code()).isZero();
    assertThat(diligent.out()).contains("allow the tier full", "4 of 4 oracles rejected");

    isFirstOracleLazy = true;
    Run lazy = trial(1, "--canary=" + folder.resolve("second"));
    isFirstOracleLazy = false;
    assertThat(lazy.code()).isEqualTo(1);
    JsonNode canary = JsonMapper.shared().readTree(folder.resolve("second")).path("canary");
    assertThat(canary.path("exposed")).hasToString("[\"%s\"]", oracles.getFirst().address().hex());
    assertThat(canary.findValues("signature")).hasSize(4);
  }

  @Test
  void aLowRatioDoesNotHideAnotherFailure() {
    Run run = trial(StandInModel.FORGED, "--tier=reduced");

    assertThat(run.code()).isEqualTo(1);
    assertThat(run.out()).contains("ratio 0.50  allows none (WRONG_SAMPLING)", "NOT PASSED");
  }

  @Test
  void wrongAnswersCostOnlyTheStatedGas() {
    Address provider = devnet.providerAddress(ENROLLED);
    InferenceCalls market = devnet.contracts().inference();
    InferenceState.Account account = market.account(provider);
    BigInteger tokens = devnet.contracts().money().tokenBalance(provider);
    BigInteger eth = eth();

    JsonNode report = trial(12, "--json").json();

    assertThat(report.path("allows").asString()).isEqualTo("none");
    assertThat(eth.subtract(eth()))
        .isPositive()
        .isLessThanOrEqualTo(new BigInteger(report.at("/cost/gasMaxWei").asString()));
    assertThat(devnet.contracts().money().tokenBalance(provider)).isEqualTo(tokens);
    assertThat(market.account(provider)).isEqualTo(account);
    assertThat(market.session(Bytes32.fromHex(report.path("session").asString())).phase())
        .isEqualTo(InferenceState.Phase.CLOSED);
  }

  @Test
  void theCheckAsksForACentBeyondTheStake() {
    Address provider = devnet.providerAddress(NEW);
    Path original = devnet.layout().agentConfig(NEW);
    Path file = original.resolveSibling("all-staked.json");
    ObjectNode config = (ObjectNode) JsonMapper.shared().readTree(original);
    config.put("stake", devnet.contracts().money().tokenBalance(provider).toString());
    JsonMapper.shared().writeValue(file, config);
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);

    var _ = AgentCommand.execute(out, out, "agent", "check", "--config=" + file, "--skip-engines");

    assertThat(text.toString()).contains("$0.01 to " + provider);
  }

  @Test
  void nothingIsPaidUnlessTheAnswersAreSent() {
    BigInteger eth = eth();
    var engine = new StandInModel.Provider(1, 128);

    assertThat(trial(1, "--dry-run").out()).contains("at most", "ETH of gas", "$0.000009");
    assertThat(run(ENROLLED, new StandInModel.Provider(1, 63), StandInModel.NAME).err())
        .contains("fewer than the 64 tokens");
    assertThat(run(ENROLLED, engine, "unlisted", "--json").json().path("error").asString())
        .contains("No chat model");
    assertThat(run(NEW, engine, StandInModel.NAME).err()).contains("assay agent enroll");
    assertThat(trial(1, "--tier=best").code()).isEqualTo(2);
    assertThat(trial(1, "--timeout=0").code()).isEqualTo(2);
    assertThat(eth()).isEqualTo(eth);
  }
}
