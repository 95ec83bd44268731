package network.assay.contracts.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.cli.config.NetworkFile.Template;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.client.testing.Await;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.network.CheckedNetwork;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.testchain.fixtures.TestJvm;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The network description, {@code wallet} and {@code stake}, on a chain other than 31337. */
@Tag("integration")
class JoiningTest {
  private static final long CHAIN_ID = 20_261;

  @TempDir static Path folder;
  private static AnvilProcess chain;
  private static Path description;

  @BeforeAll
  static void deploy() throws IOException {
    chain = AnvilProcess.start();
    chain.ask("anvil_setChainId", CHAIN_ID);
    KeyFiles.save(folder.resolve("team"), AnvilProcess.FUNDED_KEY, Optional.empty());
    String committee =
        IntStream.range(0, 4)
            .mapToObj(i ->
                "{\"key\":\"%s\",\"pin\":\"%s\",\"address\":\"oracle-%d.example\"}"
                    .formatted(oracle(i), Keccak.hashUtf8("pin " + i), i))
            .collect(Collectors.joining(","));
    String network =
        NetworkFile.template(Template.DEVELOPMENT)
            .replace("31337", "" + CHAIN_ID)
            .replace("http://127.0.0.1:8545", chain.url() + "\", \"" + chain.url() + "/?key=secret")
            .replace(
                "{\"environment\": \"ASSAY_DEPLOYER_KEY\"},",
                "{\"keystore\": \"" + folder.resolve("team") + "\"},")
            .replace("\"committee\": [", "\"committee\": [" + committee);
    Path file = Files.writeString(folder.resolve("network.jsonc"), network);
    JsonNode deployed =
        run("deploy --yes --network=%s --out=%s/book.json --state=%2$s".formatted(file, folder));
    description = Path.of(deployed.at("/network/file").asString());
  }

  @AfterAll
  static void stop() {
    chain.close();
  }

  private static Address oracle(int index) {
    return Address.fromHex("0x" + ("a" + index).repeat(20));
  }

  private static JsonNode run(String line) {
    StringWriter out = new StringWriter();
    int code =
        ContractsCommand.execute(
            new PrintWriter(out, true),
            new PrintWriter(new StringWriter()),
            (line + " --json").split(" "));
    JsonNode json = Json.mapper().readTree(out.toString());
    assertThat(code != 0).as("%s: %s", line, json).isEqualTo(json.has("error"));
    return json;
  }

  private static String options(String wallet) {
    return " --key=%s --network=%s --state=%s"
        .formatted(folder.resolve(wallet), description, folder);
  }

  private static String field(String wallet, String command, String pointer) {
    JsonNode result = run(command + options(wallet));
    assertThat(result.at(pointer).isMissingNode()).as("%s in %s", pointer, result).isFalse();
    return result.at(pointer).asString();
  }

  private static String error(String wallet, String command) {
    return field(wallet, command, "/error");
  }

  private static String create(String wallet) {
    return run("wallet new --key=" + folder.resolve(wallet)).path("address").asString();
  }

  /** A new wallet with $100 and gas. */
  private static String funded(String wallet) {
    String address = create(wallet);
    assertThat(field("team", "wallet faucet --eth=1 " + address, "/accounts/0/wallet"))
        .isEqualTo("100000000");
    return address;
  }

  private static CheckedNetwork check(String json, List<String> progress) {
    return CheckedNetwork.check(
        NetworkDescription.parse(json.getBytes(UTF_8), "it"), List.of(), progress::add);
  }

  @Test
  void describePublishesAMoveWithoutTheKeyAndKeepsTheId(@TempDir Path other) throws IOException {
    String moved =
        Files.readString(folder.resolve("network.jsonc"))
            .replace("oracle-0.example", "moved.example")
            .replace(folder.resolve("team").toString(), "no-such-key")
            .replace("127.0.0.1", "another-endpoint.example");
    Files.copy(description, other.resolve("book-network.json"));
    Path file = Files.writeString(other.resolve("network.jsonc"), moved);
    Path book = Files.copy(folder.resolve("book.json"), other.resolve("book.json"));

    JsonNode result = run("deploy --describe --network=%s --out=%s".formatted(file, book));

    NetworkDescription written = NetworkAddress.parse(result.at("/network/file").asString()).load();
    assertThat(written.oracles().getFirst().address()).isEqualTo("moved.example");
    assertThat(written.id()).isEqualTo(NetworkAddress.parse(description.toString()).load().id());
  }

  @Test
  void theDescriptionHasNoApiKeyAndMustAgreeWithTheChain() throws IOException {
    String text = Files.readString(description);
    Deployment at = NetworkAddress.parse(description.toString()).load().deployment();
    List<String> progress = new ArrayList<>();

    assertThat(text).doesNotContain("secret");
    assertThat(check(text, progress).committee().keys()).contains(oracle(3));
    assertThatThrownBy(() -> check(text.replace("\"" + CHAIN_ID + "\"", "\"1\""), progress))
        .hasMessageContaining("" + CHAIN_ID);
    assertThatThrownBy(() -> check(text.replace(at.vault().hex(), oracle(0).hex()), progress))
        .hasMessageContaining("code of vault");
    assertThatThrownBy(() -> check(text.replace(at.stake().hex(), at.vault().hex()), progress))
        .hasMessageContaining("code hash of StakeManager");
    String oneLess = text.replaceFirst(oracle(0).hex(), oracle(8).hex());
    check(oneLess, progress);
    assertThat(progress.getLast()).contains("Warning", oracle(0).hex());
    assertThatThrownBy(
            () -> check(oneLess.replaceFirst(oracle(1).hex(), oracle(9).hex()), progress))
        .hasMessageContaining("no address for these members");
  }

  @Test
  void aNewWalletIsKeptAndIsToldThatItNeedsGas() {
    String address = create("empty");

    assertThat(create("empty")).isEqualTo(address);
    assertThat(error("empty", "wallet faucet"))
        .contains(address + " has 0 ETH on chain " + CHAIN_ID, "the chain's own faucet");
    chain.fund(Address.fromHex(address));
    for (int i = 0; i < 2; i++) {
      assertThat(field("empty", "wallet faucet --dollars=2.5", "/accounts/0/wallet"))
          .isEqualTo("2500000");
    }
  }

  @Test
  void whatCannotWorkIsRefusedBeforeAnyTransaction() {
    String address = funded("careless");

    assertThat(error("careless", "stake add 101")).contains("$101.00", "$100.00", "wallet faucet");
    for (String amount : List.of("1e3", "1,5", "0.0000001", "ten")) {
      assertThat(error("careless", "stake add " + amount)).contains("such as 0.50");
    }
    assertThat(error("careless", "stake add 0")).contains("more than 0");
    assertThat(error("careless", "stake unbond all")).contains("only $0.00");
    assertThat(error("careless", "stake withdraw")).contains("No stake is unbonding");
    assertThat(error("careless", "stake delegate " + address + " 1")).contains("itself");
    assertThat(error("careless", "stake delegate " + oracle(0) + " 1")).contains("own stake is $0");
    assertThat(error("careless", "wallet withdraw --to=" + Address.ZERO)).contains("zero address");
    assertThat(error("missing", "wallet balance")).contains("assay wallet new");
    assertThat(chain.ask("eth_getTransactionCount", address, "latest").asString()).isEqualTo("0x0");
  }

  @Test
  void stakeAndDelegationsReturnToTheirWallets() {
    String provider = funded("provider");
    funded("backer");

    field("provider", "stake add 10", "/staked");
    assertThat(field("provider", "stake add 10", "/staked")).isEqualTo("20000000");
    field("backer", "stake delegate " + provider + " 7", "/delegation/amount");
    assertThat(field("provider", "stake status", "/free")).isEqualTo("27000000");
    assertThat(field("backer", "stake undelegate " + provider + " 2.5", "/delegation/amount"))
        .isEqualTo("4500000");
    field("backer", "stake undelegate " + provider + " all", "/delegation/amount");
    assertThat(field("provider", "stake unbond 15", "/unbonding")).isEqualTo("15000000");
    assertThat(error("provider", "stake withdraw")).contains("unbonding until");

    chain.pass(Duration.ofDays(2).toSeconds());

    assertThat(field("provider", "stake withdraw", "/withdrawn")).isEqualTo("15000000");
    assertThat(field("provider", "wallet balance", "/wallet")).isEqualTo("95000000");
    field("backer", "stake withdraw --provider=" + provider, "/withdrawn");
    assertThat(field("backer", "wallet balance", "/wallet")).isEqualTo("100000000");
  }

  @Test
  void aCommandThatIsKilledAtEachTransactionStakesOnce() throws Exception {
    funded("killed");
    chain.ask("evm_setAutomine", false);
    try {
      for (String step : List.of("Approving", "Depositing", "Staking")) {
        killWhilePending("stake add 5" + options("killed"), step);
      }
    } finally {
      chain.ask("evm_setAutomine", true);
      chain.mine(1);
    }

    assertThat(field("killed", "stake add 5", "/staked")).isEqualTo("5000000");
    assertThat(field("killed", "wallet balance", "/wallet")).isEqualTo("95000000");
  }

  /** The transaction of the previous run is mined only after this run has started to wait. */
  private static void killWhilePending(String line, String step) throws Exception {
    List<String> command = TestJvm.java(ContractsCommand.class.getName()).command();
    command.addAll(List.of(line.split(" ")));
    Path log = folder.resolve(step + ".log");
    boolean hasEarlier = isPending();
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      if (hasEarlier) {
        awaitOutput(log, "Waiting for a transaction of an interrupted command");
        chain.mine(1);
      }
      awaitOutput(log, step);
      Await.until("a pending transaction", JoiningTest::isPending);
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  private static void awaitOutput(Path log, String text) {
    Await.polling(text, 100).untilAsserted(() -> assertThat(log).content().contains(text));
  }

  private static boolean isPending() {
    return !chain.ask("txpool_status").path("pending").asString().equals("0x0");
  }
}
