package network.assay.oracle.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.deploy.Deployer;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.client.testing.TestSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.KeyFiles;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** An operator's stake, moved by the command line over the real contracts on a real chain. */
@Tag("integration")
class BondCommandTest {
  private static final Secp256k1.PrivateKey OPERATOR = key("operator");
  private static final BigInteger DOLLAR = BigInteger.valueOf(1_000_000);

  @TempDir private static Path folder;
  private static AnvilProcess anvil;
  private static SqliteStore store;
  private static TransactionSender sender;
  private static AssayContracts contracts;

  private static Secp256k1.PrivateKey key(String name) {
    return Secp256k1.PrivateKey.of(Keccak.hashUtf8("bond command test " + name).toArray());
  }

  /** What a command said, on both streams, and how it ended. */
  private record Ran(int code, String out, String err) {
    JsonNode json() {
      return Json.mapper().readTree(out);
    }
  }

  @BeforeAll
  static void open() throws Exception {
    anvil = AnvilProcess.start("--block-time", "1");
    store = SqliteStore.open(folder.resolve("sender.db"));
    sender =
        new TransactionSender(
            anvil.rpc(),
            KeySigner.of(AnvilProcess.FUNDED_KEY),
            store,
            SenderConfig.standard(),
            AssayErrors.reasons());
    sender.start();
    contracts = new AssayContracts(anvil.rpc(), new Deployer(anvil.rpc(), sender).deploy(plan()));
    Files.write(folder.resolve("deployment.json"), contracts.deployment().toJson());
    anvil.fund(OPERATOR.address());
    KeyFiles.save(folder.resolve("operator.key"), OPERATOR, Optional.empty());
    KeyFiles.save(folder.resolve("another.key"), key("another"), Optional.empty());
  }

  private static DeploymentPlan plan() {
    List<Address> keys = new ArrayList<>();
    List<Bytes32> pins = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      keys.add(key("seated " + i).address());
      pins.add(Keccak.hashUtf8("pin " + i));
    }
    return new DeploymentPlan(
        Optional.empty(),
        sender.address(),
        key("insurance").address(),
        key("treasury").address(),
        keys,
        pins,
        7 * 24 * 3_600,
        MarketParams.development());
  }

  @AfterAll
  static void close() {
    sender.close();
    store.close();
    anvil.close();
  }

  private static Path node(String name, Secp256k1.PrivateKey key) throws IOException {
    Path home = Files.createDirectories(folder.resolve(name));
    KeyFiles.save(home.resolve("oracle.key"), key, Optional.empty());
    Map<String, Object> config =
        Map.of(
            "dataFolder", "data",
            "oracleKeyFile", "oracle.key",
            "tlsFile", "tls.pem",
            "rpcUrls", List.of(anvil.url().toString()),
            "deploymentFile", "../deployment.json",
            "ingressListen", "127.0.0.1:0",
            "peerListen", "127.0.0.1:0",
            "healthListen", "127.0.0.1:0",
            "peers", List.of());
    Files.write(home.resolve("oracle.json"), Json.write(config).getBytes(UTF_8));
    return home.resolve("oracle.json");
  }

  private static Ran bond(Path config, String operator, String... args) {
    List<String> all = new ArrayList<>(List.of("bond"));
    all.addAll(List.of(args));
    return oracle(config, operator, all);
  }

  private static Ran oracle(Path config, String operator, List<String> args) {
    List<String> all = new ArrayList<>(List.of("oracle"));
    all.addAll(args);
    all.addAll(List.of("--config", config.toString(), "--json"));
    if (!operator.isEmpty()) {
      all.addAll(List.of("--operator-key", folder.resolve(operator).toString()));
    }
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code =
        OracleCommand.execute(
            new PrintWriter(out), new PrintWriter(err, true), all.toArray(String[]::new));
    return new Ran(code, out.toString(), err.toString());
  }

  private static void dollars(Address to, long amount) throws Exception {
    // The journal refuses a key that it has seen with other data.
    String key = "dollars " + amount + " to " + to;
    TxIntent intent =
        contracts.money().faucet(key, to, DOLLAR.multiply(BigInteger.valueOf(amount)));
    var _ = sender.submit(intent).get(30, TimeUnit.SECONDS).requireIncluded();
  }

  private static void pass(long seconds) {
    anvil.rpc().read("time", node -> node.call("evm_increaseTime", List.of(seconds), n -> n));
    anvil.rpc().read("mine", node -> node.callOptional("evm_mine", List.of(), n -> n));
  }

  private static String units(BigInteger dollars) {
    return dollars.toString();
  }

  @Test
  void stakeIsBroughtOnceAskedBackAndPaidOut() throws Exception {
    Path config = node("whole", key("newcomer"));
    BigInteger min = contracts.oracleStake().params().bondMin();
    String minDollars = min.divide(DOLLAR).toString();
    assertThat(bond(config, "").json().get("registered").asBoolean()).isFalse();
    Ran poor = bond(config, "operator.key", "stake", minDollars);
    assertThat(poor.err()).contains(". Send it $" + minDollars + ".00");
    assertThat(poor.code()).isEqualTo(1);

    dollars(OPERATOR.address(), min.divide(DOLLAR).longValueExact() + 7);
    Ran staked = bond(config, "operator.key", "stake", minDollars);
    assertThat(staked.err())
        .contains("let the vault take", "pay $" + minDollars + ".00 into", "register the key");
    assertThat(staked.json().get("active").asString()).isEqualTo(units(min));
    assertThat(staked.json().get("enough").asBoolean()).isTrue();
    assertThat(staked.json().get("wallet").asString()).isEqualTo("7000000");
    Ran again = bond(config, "operator.key", "stake", minDollars);
    assertThat(again.err()).isEmpty();
    assertThat(again.json()).isEqualTo(staked.json());

    assertThat(bond(config, "another.key", "unbond", "0").err())
        .contains("is registered to operator " + OPERATOR.address());
    assertThat(bond(config, "operator.key", "unbond", "0").json().get("active").asString())
        .isEqualTo("0");
    assertThat(bond(config, "operator.key", "withdraw").err()).contains("can be withdrawn in ");
    assertThat(bond(config, "operator.key", "rebond").json().get("active").asString())
        .isEqualTo(units(min));
    // Rebonded stake stays until no appeal can ask for the time before.
    assertThat(bond(config, "operator.key", "unbond", "0").err()).contains("TooEarly");
    pass(contracts.oracleStake().params().answersAfterS() + 1L);
    assertThat(bond(config, "operator.key", "unbond", "0").code()).isZero();
    pass(contracts.oracleStake().params().unbondingDelayS() + 1L);
    String vault = contracts.deployment().vault().hex();
    assertThat(bond(config, "operator.key", "withdraw", "--to", vault).err()).contains("be lost");
    Ran out = bond(config, "operator.key", "withdraw");
    assertThat(out.err()).contains("withdraw the unbonded stake", "vault credit to the wallet");
    assertThat(out.json().get("registered").asBoolean()).isFalse();
    assertThat(out.json().get("wallet").asString())
        .isEqualTo(min.add(DOLLAR.multiply(BigInteger.valueOf(7))).toString());
  }

  @Test
  void theOperatorsKeyCanBeAtARemoteSigner() throws Exception {
    Secp256k1.PrivateKey remote = key("remote operator");
    anvil.fund(remote.address());
    dollars(remote.address(), 11);
    try (TestSigner signer = new TestSigner()) {
      signer.keyFile(folder.resolve("remote.key"), remote);
      Ran staked = bond(node("remote", key("remote oracle")), "remote.key", "stake", "11");
      assertThat(staked.json().path("active").asString()).as(staked.err()).isEqualTo("11000000");
    }
  }

  @Test
  void aSeatedOracleLeavesWithAllItsMoney() throws Exception {
    Path config = node("leaves", key("seated 3"));
    dollars(OPERATOR.address(), 10);
    assertThat(bond(config, "operator.key", "stake", "10").code()).isZero();
    pass(contracts.oracleStake().params().answersAfterS() + 1L);

    Path journal = folder.resolve("leaves/data/bond-" + OPERATOR.address().hex() + ".db");
    Path old = Files.copy(journal, folder.resolve("yesterday.db"));
    Ran plan = oracle(config, "operator.key", List.of("exit"));
    assertThat(plan.json().get("seated").asBoolean()).isTrue();
    assertThat(plan.json().get("toDo").get(0).asString())
        .isEqualTo("leave every committee permanently");
    assertThat(plan.json().get("toDo").get(1).asString()).startsWith("unbond $10.00");
    assertThat(plan.err()).isEmpty();

    Ran left = oracle(config, "operator.key", List.of("exit", "--yes"));
    assertThat(left.err()).contains("from every committee", "unbond $10.00");
    assertThat(left.json().get("seated").asBoolean()).isFalse();
    assertThat(left.json().get("toDo").get(0).asString())
        .startsWith("take $10.00, which are free from 20");
    assertThat(oracle(config, "operator.key", List.of("exit", "--yes")).err()).isEmpty();

    pass(contracts.oracleStake().params().unbondingDelayS() + 1L);
    String toVault = "--to=" + contracts.deployment().vault();
    assertThat(oracle(config, "operator.key", List.of("exit", "--yes", toVault)).err())
        .contains("would be lost");
    Address cold = key("cold").address();
    Ran out = oracle(config, "operator.key", List.of("exit", "--yes", "--to=" + cold));
    assertThat(out.json().get("out").asBoolean()).isTrue();
    assertThat(out.json().get("credit").asString()).isEqualTo("0");
    assertThat(contracts.money().tokenBalance(cold))
        .isGreaterThanOrEqualTo(DOLLAR.multiply(BigInteger.TEN));

    aRestoredFileStopsTheStart(old);

    Path next = node("must stay", key("seated 2"));
    dollars(OPERATOR.address(), 11);
    assertThat(bond(next, "operator.key", "stake", "11").code()).isZero();
    assertThat(oracle(next, "operator.key", List.of("exit", "--yes")).err())
        .contains("Without this key the committee has no quorum");
  }

  /** The account sent transactions since; a node over the old file would have forgotten votes. */
  private static void aRestoredFileStopsTheStart(Path old) throws IOException {
    Path config = node("restored", OPERATOR);
    Path home = config.resolveSibling("data");
    Files.createDirectories(home);
    Files.copy(old, home.resolve("oracle.db"));
    StringWriter out = new StringWriter();
    PrintWriter to = new PrintWriter(out);
    String folderOf = config.resolveSibling("").toString();
    assertThat(OracleCommand.execute(to, to, "oracle", "init", "--folder", folderOf)).isZero();
    assertThat(OracleCommand.execute(to, to, "oracle", "up", "--config", config.toString()))
        .isEqualTo(3);
    assertThat(out.toString()).contains("STOP  node's file: it knows ", "it is an old copy");
  }

  @Test
  void whatCannotBeIsSaidInASentence() throws Exception {
    Path config = node("refused", key("never registered"));
    assertThat(bond(config, "", "stake", "5").err()).contains("Give --operator-key FILE");
    assertThat(bond(config, "operator.key", "stake", "five").err())
        .contains("The amount must be in dollars");
    assertThat(bond(config, "operator.key", "stake", "-5").err())
        .contains("The amount must be in dollars");
    assertThat(bond(config, "operator.key", "stake", "1e999999999").err())
        .contains("The amount must be in dollars");
    assertThat(bond(config, "operator.key", "stake", "0.000001").err())
        .contains("An oracle needs a stake of at least");
    assertThat(bond(config, "operator.key", "resign").err()).contains("has no stake. Add some");
    KeyFiles.save(folder.resolve("same.key"), key("never registered"), Optional.empty());
    Ran same = bond(config, "same.key", "stake", "5");
    assertThat(same.err()).contains("must differ from the oracle's key");
    assertThat(same.code()).isEqualTo(3);
  }
}
