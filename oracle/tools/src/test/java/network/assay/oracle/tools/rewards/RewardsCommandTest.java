package network.assay.oracle.tools.rewards;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.deploy.Deployer;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.client.reports.RewardCalls;
import network.assay.contracts.client.reports.RewardRoot;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.Secp256k1.PrivateKey;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.rewards.Earnings;
import network.assay.contracts.protocol.rewards.RewardLedger;
import network.assay.contracts.protocol.rewards.Sponsorship;
import network.assay.contracts.protocol.rewards.WeekQuality;
import network.assay.contracts.service.Json;
import network.assay.oracle.tools.OracleToolsCommand;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

@Tag("integration")
class RewardsCommandTest {
  private static final Address WALLET = AnvilProcess.FUNDED_KEY.address();
  private static final List<PrivateKey> ORACLES =
      IntStream.range(0, 4)
          .mapToObj(i -> PrivateKey.of(Keccak.hashUtf8("oracle " + i).toArray()))
          .toList();

  /** More than one page of a ledger holds. */
  private static final int PROVIDERS = 1_200;

  @TempDir static Path folder;
  private static AnvilProcess anvil;
  private static AssayContracts contracts;
  private static RewardCalls calls;

  @BeforeAll
  static void deploy() throws Exception {
    anvil = AnvilProcess.start();
    List<Address> keys = ORACLES.stream().map(PrivateKey::address).toList();
    List<Bytes32> pins = keys.stream().map(key -> Keccak.hash(key.toArray())).toList();
    var plan =
        new DeploymentPlan(
            Optional.empty(),
            WALLET,
            Address.ZERO,
            Address.ZERO,
            keys,
            pins,
            86_400,
            MarketParams.development());
    try (SqliteStore store = SqliteStore.open(folder.resolve("sender.db"));
        var sender =
            new TransactionSender(
                anvil.rpc(),
                KeySigner.of(AnvilProcess.FUNDED_KEY),
                store,
                SenderConfig.standard(),
                AssayErrors.reasons())) {
      sender.start();
      Deployment at = new Deployer(anvil.rpc(), sender).deploy(plan);
      Files.write(folder.resolve("book.json"), at.toJson());
      contracts = new AssayContracts(anvil.rpc(), at);
    }
    calls = RewardCalls.of(contracts).orElseThrow();
    Path key =
        Files.writeString(
            folder.resolve("wallet.key"), Hex.encode(AnvilProcess.FUNDED_KEY.secretBytes()));
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
    send(contracts.money().faucet("-", WALLET, BigInteger.valueOf(200_000_000)));
  }

  @AfterAll
  static void stop() {
    anvil.close();
  }

  @Test
  void aSponsoredRewardIsListedAndClaimedOnce() {
    assertThat(run("sponsor weather 120 --weeks 1 --open"))
        .contains("pays $108.00 to weather devices", "fee of $12.00")
        .endsWith("exit 0");
    assertThat(run("ls")).contains("$108.00 left for weather devices", "open to all");
    RewardLedger first = publishSponsoredWeek(RewardLedger.EMPTY, 0);

    assertThat(run("ls")).contains("Pending rewards from sponsors can be claimed from 20");
    assertThat(run("claim")).contains("has nothing to claim").endsWith("exit 0");
    anvil.pass(2 * 86_400);
    assertThat(json("ls").at("/rewards/1/claimable").asString()).isEqualTo("90000");
    assertThat(json("claim").path("claimed").asString()).isEqualTo("90000");
    assertThat(json("claim").path("claimed").asString()).isEqualTo("0");
    assertThat(json("ls").at("/rewards/1/claimed").asString()).isEqualTo("90000");
    assertThat(run("claim " + provider(7))).contains("Claimed $0.09").endsWith("exit 0");
    assertThat(contracts.money().credit(provider(7))).isEqualTo(90_000);
    aClaimIsRepeatedWhenANewRootTakesEffect(first);
  }

  private static void aClaimIsRepeatedWhenANewRootTakesEffect(RewardLedger first) {
    assertThat(run("sponsor weather 60 --weeks 1 --open")).endsWith("exit 0");
    RewardLedger _ = publishSponsoredWeek(first, calls.sponsorships().getFirst().firstWeek());
    StringWriter out =
        new StringWriter() {
          @Override
          public void write(String text, int from, int length) {
            super.write(text, from, length);
            if (text.contains("Claiming $0.09 ")) {
              anvil.pass(2 * 86_400);
            }
          }
        };

    assertThat(execute("claim " + provider(8), out, out)).as("%s", out).isZero();
    assertThat(out.toString()).contains("A new reward root has taken effect", "Claimed $0.135");
  }

  @Test
  void anyWalletFundsFeeRewards() {
    assertThat(run("fund 2.5")).contains("Added $2.50").endsWith("exit 0");
    assertThat(contracts.money().ledger(contracts.deployment().place("RewardDistributor")))
        .isEqualTo(2_500_000);
  }

  @Test
  void aSponsorshipThatCannotWorkIsRefusedBeforeAnyTransaction() {
    long block = anvil.rpc().heads().poll().number();
    Map.of(
            "sponsor weather 5", "--provider",
            "sponsor weather 0.5 --open", "at least $1.00",
            "sponsor weather 5 --open --weeks 0", "--weeks must be",
            "sponsor weather 5 --provider 0x12", "0x12",
            "sponsor rain 5 --open", "It has: gpu, weather, solar, vehicle",
            "sponsor weather 5000 --open", "This needs $5")
        .forEach((words, reason) -> assertThat(run(words)).contains(reason).endsWith("exit 3"));
    assertThat(anvil.rpc().heads().poll().number()).isEqualTo(block);
  }

  private static Address provider(int index) {
    return index == 0 ? WALLET : Address.of(Keccak.hashUtf8("provider " + index).toArray(), 12);
  }

  private static RewardLedger publishSponsoredWeek(RewardLedger previous, long previousWeek) {
    Sponsorship sponsorship = calls.sponsorships().getLast();
    BigInteger funded =
        calls.sponsorships().stream()
            .map(Sponsorship::budget)
            .reduce(BigInteger.ZERO, BigInteger::add);
    BigInteger paidIn = funded.multiply(BigInteger.TEN).divide(BigInteger.valueOf(9));
    long week = sponsorship.firstWeek();
    WeekQuality quality = new WeekQuality(1);
    IntStream.range(0, PROVIDERS)
        .forEach(i -> quality.add(provider(i), provider(i), "weather", 900));
    Earnings earnings = new Earnings(previous, 9_000);
    earnings.addSponsored(sponsorship, week, quality);
    RewardLedger ledger = earnings.settle(week, paidIn, funded);
    RewardRoot root =
        RewardRoot.of(calls.distributors().getLast().address(), week, previousWeek, ledger);
    assertThat(root.pages()).hasSize(2);
    Bytes32 digest = root.digest(ReportCalls.of(contracts).orElseThrow().domain());
    Map<Integer, Signature> signed = new HashMap<>();
    IntStream.range(0, 3).forEach(i -> signed.put(i, ORACLES.get(i).sign(digest)));
    anvil.pass(calls.weekS());
    RewardRoot.pagesOf(ledger).forEach(page -> send(calls.postPage("-", page)));
    send(
        calls.publish(
            "-", root, 1, QuorumSignatures.pack(contracts.committee().committee(1), signed)));
    return ledger;
  }

  private static void send(TxIntent intent) {
    anvil.as(WALLET, intent.to().orElseThrow(), intent.data());
  }

  private static String run(String words) {
    StringWriter out = new StringWriter();
    int code = execute(words, out, out);
    return out + "exit " + code;
  }

  private static JsonNode json(String words) {
    StringWriter out = new StringWriter();
    assertThat(execute(words + " --json", out, Writer.nullWriter())).as("%s", out).isZero();
    return Json.mapper().readTree(out.toString());
  }

  private static int execute(String words, Writer out, Writer err) {
    List<String> args = new ArrayList<>(List.of(("rewards " + words).split(" ")));
    args.addAll(List.of("--deployment=" + folder.resolve("book.json"), "--rpc=" + anvil.url()));
    args.addAll(
        List.of("--key=" + folder.resolve("wallet.key"), "--state=" + folder.resolve("state")));
    return OracleToolsCommand.execute(
        new PrintWriter(out, true), new PrintWriter(err, true), args.toArray(String[]::new));
  }
}
