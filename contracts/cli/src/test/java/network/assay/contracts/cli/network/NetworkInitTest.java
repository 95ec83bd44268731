package network.assay.contracts.cli.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.bindings.abi.TeamDollarAbi;
import network.assay.contracts.cli.ContractsCommand;
import network.assay.contracts.cli.config.FirstModel;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.ModelCalls;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.network.DeploymentFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A script replaces the commands of other modules, and runs this module's own. TeamNetworkTest runs
 * all the real ones.
 */
@Tag("integration")
class NetworkInitTest {
  private static final String L1_BLOCK = "0x4200000000000000000000000000000000000015";
  private static final Address OUTSIDER = Address.fromHex("0x" + "12".repeat(20));

  private final AnvilProcess chain = AnvilProcess.start();
  private final String home = System.getProperty("assay.home", ".");

  @TempDir Path temp;

  @BeforeEach
  void writeLauncher() throws Exception {
    Path classPath =
        Files.writeString(
            temp.resolve("java.args"), "-cp \"" + System.getProperty("java.class.path") + "\"");
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    String script =
        """
        #!/bin/sh
        case "$1 $2" in
          "models prepare") cat "$0.$5" || { echo '{"error": "MODEL_ERROR", "message": "No such model."}'; exit 3; } ;;
          "deploy --plan") echo '{"costWei": 1, "balanceWei": 9000000000000000000}' ;;
          deploy*) exec '%s' -XX:TieredStopAtLevel=1 -Dassay.launcher="$0" '@%s' %s "$@" ;;
          "agent init") echo "{\\"rpc\\": [\\"${6#*=}\\"]}" | tee "${4#*=}/$1.json" ;;
          *init) echo "{\\"rpcUrls\\": [\\"${6#*=}\\"]}" | tee "${4#*=}/$1.json" ;;
          *) echo '{}' ;;
        esac
        """
            .formatted(java, classPath, ContractsCommand.class.getName());
    Path launcher = Files.writeString(temp.resolve("assay"), script);
    assertThat(launcher.toFile().setExecutable(true)).isTrue();
    System.setProperty("assay.launcher", launcher.toString());
    System.setProperty("assay.home", checkout().toString());
    KeyFiles.save(temp.resolve("team.key"), AnvilProcess.FUNDED_KEY, Optional.empty());
    prepareModel("small", "chat");
    prepareModel("other", "chat");
    prepareModel("large", "checkpoint");
  }

  @AfterEach
  void stop() {
    System.clearProperty("assay.launcher");
    System.setProperty("assay.home", home);
    chain.close();
  }

  @Test
  void aModelThatFailsLeavesNothing() {
    assertThat(run("--plan", "--model=mistyped"))
        .contains("models prepare", "No such model.")
        .endsWith("exit 1");
    assertThat(run("--plan", "--model=large")).contains("needs vLLM").endsWith("exit 3");
    assertThat(run("--yes", "--model=large")).contains("needs vLLM").endsWith("exit 3");
    assertThat(init("--plan", "--eth=much")).endsWith("exit 3");
    assertThat(folder().root()).doesNotExist();
  }

  @Test
  void thePlanLeavesAFileWithAShortTimelock() {
    assertThat(init("--plan"))
        .contains(folder().networkFile() + ", which you can edit", "Proposals wait 1h")
        .endsWith("exit 0");

    assertThat(file().governance().timelockDelayS()).isEqualTo(3_600);
    assertThat(file().funds().moduleDelayS()).isEqualTo(1_209_600);
    assertThat(file().court().draw().delayBlocks()).isEqualTo(64);
    assertThat(folder().root().resolve("oracle-1/oracle.key")).exists();
    assertThat(teamsTransactions()).isEqualTo("0x0");
  }

  @Test
  void anotherOptionReplacesTheFileOnlyIfItHasNoEdit() throws IOException {
    assertThat(run("--plan", "--model=other", "--free-dollars")).endsWith("exit 0");
    assertThat(init("--plan")).endsWith("exit 0");
    assertThat(file().models().orElseThrow()).containsExactly("small");

    edit("\"timelockDelayS\": 3600", "\"timelockDelayS\": 604800");
    assertThat(run("--yes", "--model=other")).contains("has edits, and differs from --model");
    assertThat(init("--plan")).doesNotContain("Proposals wait").endsWith("exit 0");
    assertThat(file().governance().timelockDelayS()).isEqualTo(604_800);
  }

  @Test
  void anEditThatCannotBeSetUpIsRefusedBeforeAnythingIsSent() throws IOException {
    assertThat(init("--plan")).endsWith("exit 0");
    assertRefused(
        "// \"token\": {\"address\": \"0x…",
        "\"token\": {\"address\": \"" + OUTSIDER,
        "test dollar that your key mints");
    assertRefused(
        "\"minter\": \"deployer", "\"minter\": \"" + OUTSIDER, "test dollar that your key mints");
    assertRefused(key("panel-2").toString(), OUTSIDER.toString(), "your own eight nodes");
    assertRefused("\"bondMin\": \"1000", "\"bondMin\": \"1000000", "Lower them");
    assertRefused("\"panelDeposit\": \"0", "\"panelDeposit\": \"5000000", "panelDeposit\" of 0");
    assertRefused("\"oracleBps\": 6000", "\"oracleBps\": 5000", "must add up to 10000");
    assertThat(teamsTransactions()).isEqualTo("0x0");
  }

  private void assertRefused(String old, String edited, String reason) throws IOException {
    String before = Files.readString(folder().networkFile());
    edit(old, edited);
    assertThat(init("--plan")).contains(reason).endsWith("exit 3");
    assertThat(init("--yes")).contains(reason).endsWith("exit 3");
    Files.writeString(folder().networkFile(), before);
  }

  @Test
  void theDrawOnAnyOpStackChainWaitsHalfAnHour() throws IOException {
    chain.ask("anvil_setChainId", 10);
    chain.ask("anvil_setCode", L1_BLOCK, "0x00");
    chain.ask("anvil_setBlockTimestampInterval", 2);
    chain.mine(300);
    String[] plan = {"deploy", "--plan", "--network=" + folder().networkFile()};

    assertThat(init("--plan")).endsWith("exit 0");
    assertThat(file().court().draw().delayBlocks()).isEqualTo(900);
    assertThat(assay(plan)).contains("finality is not checked").doesNotContain("may know");

    edit("\"delayBlocks\": 900", "\"delayBlocks\": 64");
    assertThat(assay(plan)).contains("may know", "to at least 900");
  }

  @Test
  @Timeout(600)
  void anEditedFileIsDeployedAndFundedAndARepeatFollowsLaterChanges() throws IOException {
    assertThat(init("--plan")).endsWith("exit 0");
    edit("\"bondMin\": \"1000", "\"bondMin\": \"6000");
    edit("\"timelockDelayS\": 3600", "\"timelockDelayS\": 7200");
    edit("// \"proposers\": [\"0x…", "\"proposers\": [\"" + OUTSIDER);

    assertThat(init("--yes")).contains("You hold every", "Proposals wait 2h").endsWith("exit 0");

    AssayContracts contracts =
        new AssayContracts(chain.rpc(), DeploymentFile.read(folder().book()));
    assertThat(contracts.governance().isProposer(OUTSIDER)).isTrue();
    assertThat(contracts.catalog().count()).isOne();
    // The script does not stake, so the operator still has the four stakes.
    assertThat(contracts.money().tokenBalance(folder().account("operator.key")))
        .isEqualTo(24_000_000_000L);
    assertThat(contracts.money().tokenBalance(coordinator())).isEqualTo(21_000_000);
    aRefillSkipsARetiredNode(contracts);
    aKeyThatNoLongerMintsStillRefillsEth(contracts.deployment().token());
    anEndpointThatOnlyTheFileNamesIsReported();
  }

  private void aRefillSkipsARetiredNode(AssayContracts contracts) throws IOException {
    edit(key("oracle-4").toString(), OUTSIDER.toString());
    edit(key("panel-1").toString(), "0x" + "34".repeat(20));
    edit("\"models\": [", "\"models\": [\"other\", ");
    Path compose = folder().root().resolve("compose.yaml");
    Files.writeString(compose, Files.readString(compose).replace("  oracle-4:", "  gone:"));
    chain.as(coordinator(), contracts.deployment().token(), transferOfADollar());

    edit(temp.resolve("team.key").toString(), "/lost/machine/team.key");
    assertThat(init("--yes", "--eth=1"))
        .contains("have no effect")
        .doesNotContain("You hold every")
        .endsWith("exit 0");

    BigInteger eth = BigInteger.TEN.pow(18);
    assertThat(chain.rpc().compareBalance(key("oracle-1").hex())).isEqualTo(eth);
    assertThat(chain.rpc().compareBalance(key("panel-1").hex())).isEqualTo(eth);
    assertThat(chain.rpc().compareBalance(key("oracle-4").hex())).isLessThan(eth);
    assertThat(contracts.money().tokenBalance(coordinator())).isEqualTo(21_000_000);
    assertThat(init("--plan")).contains(" 0 ETH for the contracts");
  }

  private void aKeyThatNoLongerMintsStillRefillsEth(Address token) {
    chain.as(AnvilProcess.FUNDED_KEY.address(), token, TeamDollarAbi.setMinter(OUTSIDER).data());

    assertThat(init("--yes", "--eth=1")).doesNotContain("no longer mints");
    chain.as(coordinator(), token, transferOfADollar());
    assertThat(init("--yes", "--eth=2")).contains("no longer mints").endsWith("exit 0");
    assertThat(chain.rpc().compareBalance(key("oracle-1").hex()))
        .isEqualTo(2_000_000_000_000_000_000L);
  }

  private static String transferOfADollar() {
    return "0xa9059cbb%064x%064x".formatted(1, 1_000_000);
  }

  private void anEndpointThatOnlyTheFileNamesIsReported() throws IOException {
    String second = "--rpc=" + chain.url() + "/";
    assertThat(init("--yes", second)).contains("another --rpc", "assay network rpc URL");
    edit("\"" + chain.url() + "\"", "\"%1$s\", \"%1$s/\"".formatted(chain.url()));
    assertThat(init("--yes", second, "--public-rpc=" + chain.url()))
        .contains("Warning: ", "oracle.json has other endpoints", "assay network rpc URL")
        .endsWith("exit 0");
  }

  private void prepareModel(String name, String kind) throws Exception {
    String manifest = Json.write(Map.of("name", name, "kind", kind));
    Bytes32 hash =
        Bytes32.of(
            MessageDigest.getInstance("SHA-256").digest(manifest.getBytes(StandardCharsets.UTF_8)));
    var terms = new ModelCalls.Terms(hash, hash, hash, "BF16", 1, 1);
    Files.writeString(
        temp.resolve("assay." + name), Json.write(new FirstModel(name, terms, manifest)));
  }

  private static Path checkout() {
    return Stream.iterate(Path.of("").toAbsolutePath(), Path::getParent)
        .filter(each -> Files.isDirectory(each.resolve("docs/monitoring")))
        .findFirst()
        .orElseThrow();
  }

  private TeamFolder folder() {
    return new TeamFolder(temp.resolve("team"), AnvilProcess.CHAIN_ID);
  }

  private NetworkFile file() {
    return NetworkFile.read(folder().networkFile());
  }

  private Address key(String seat) {
    return folder().account(seat + "/oracle.key");
  }

  private Address coordinator() {
    return folder().account("coordinator/data/coordinator.key");
  }

  private String teamsTransactions() {
    return chain
        .ask("eth_getTransactionCount", AnvilProcess.FUNDED_KEY.address().hex(), "pending")
        .asString();
  }

  private void edit(String old, String edited) throws IOException {
    String text = Files.readString(folder().networkFile());
    assertThat(text).contains(old);
    Files.writeString(folder().networkFile(), text.replace(old, edited));
  }

  private String init(String... options) {
    return run(
        Stream.concat(Stream.of(options), Stream.of("--model=small")).toArray(String[]::new));
  }

  private String run(String... options) {
    Stream<String> words =
        Stream.of(
            "network",
            "init",
            "--rpc=" + chain.url(),
            "--key=" + temp.resolve("team.key"),
            "--folder=" + folder().root());
    return assay(Stream.concat(words, Stream.of(options)).toArray(String[]::new));
  }

  private static String assay(String... words) {
    StringWriter out = new StringWriter();
    PrintWriter writer = new PrintWriter(out, true);
    int code = ContractsCommand.execute(writer, writer, words);
    return out + "exit " + code;
  }
}
