package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.testchain.acceptance.Steps.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.assay.CourtParams;
import network.assay.contracts.client.assay.DisputeCalls.Shown;
import network.assay.contracts.client.assay.DrawParams;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.assay.OracleStakeCalls;
import network.assay.contracts.client.assay.PanelCalls;
import network.assay.contracts.client.send.GasLimits;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.send.TxOutcome;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.OracleRegistration;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.Json;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.JobStatus;
import network.assay.coordinator.client.cli.ConsumerCommand;
import network.assay.oracle.replay.ModelRegistry;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.TestChain;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A whole network on Hardhat, under Amsterdam's gas prices and with its block headers. */
@Tag("integration")
@Tag("deep")
class AmsterdamTest {
  private static final BigInteger PRICE = BigInteger.valueOf(50_000);
  private static final BigInteger CREDIT = BigInteger.valueOf(100_000_000);
  private static final long WINDOW_S = 600;
  private static final JobRequest JOB =
      JobRequest.embeddings(
          "one passage".getBytes(UTF_8), ModelRegistry.MINI_LM_FP32.modelHash(), PRICE);

  @TempDir Path folder;

  @Test
  @Timeout(1_200)
  void aJobIsVerifiedAndItsAppealPanelIsDrawnFromTheRandao() throws Exception {
    TestChain.Kind.HARDHAT.unavailable().ifPresent(Assumptions::abort);
    try (Devnet devnet = prepare();
        Wallet candidate = new Wallet(devnet, "candidate");
        Wallet challenger = new Wallet(devnet, "challenger")) {
      assertThat(devnet.rpc().read("the rules", GasLimits::read).rules())
          .isEqualTo(GasLimits.Rules.AMSTERDAM);
      candidate.stakeAsOracle();
      challenger.deposit();
      devnet.startRoles(true);
      long jobId = buy(devnet);
      long callbackGas = defaultCallbackGas(devnet);
      devnet.stopRoles();

      PanelCalls panel = devnet.contracts().panel();
      Shown shown = devnet.contracts().reported(jobId).orElseThrow();
      var _ = challenger.send(panel.challenge("challenge", shown, new byte[0])).requireIncluded();
      assertThat(panel.caseOf(jobId).panel()).isEqualTo(PanelCalls.Panel.AWAITED);
      until("the block that seeds the panel", () -> panel.drawPanel("draw", shown).isPresent());
      var _ = challenger.send(panel.drawPanel("draw", shown).orElseThrow()).requireIncluded();

      assertThat(panel.params().draw().randao()).isTrue();
      assertThat(panel.caseOf(jobId).panel()).isEqualTo(PanelCalls.Panel.DRAWN);
      assertThat(panel.members(jobId, panel.caseOf(jobId)))
          .containsExactly(candidate.key.address());
      assertThat(callbackGas).as("the default stipend fills four slots").isGreaterThan(4 * 110_000);
    }
  }

  private Devnet prepare() {
    return Devnet.prepare(
        TestChain.Kind.HARDHAT,
        folder.resolve("net"),
        List.of(ProviderSetup.honest("p", "cpu-x86-64", PRICE, 1)),
        new Progress(new PrintWriter(System.out, true, UTF_8)),
        MarketParams.development().challengedFor(WINDOW_S),
        CourtParams.development().votingFor(WINDOW_S).withDraw(new DrawParams(1, 2, 1, true)));
  }

  private static long buy(Devnet devnet) throws Exception {
    try (ConsumerClient consumer = devnet.consumerClient()) {
      until("an offer", () -> Steps.quoted(consumer, JOB));
      Bytes32 order = consumer.order(JOB).orderHash();
      until("the receipt", () -> consumer.receipt(order.hex()).isPresent());
      JobStatus.Attempt attempt = consumer.status(order.hex()).newest();
      assertThat(attempt.verdict()).isEqualTo("OK");
      assertThat(consumer.result(order.hex()).orElseThrow().embeddings()).hasSize(1);
      return Long.parseUnsignedLong(attempt.jobId());
    }
  }

  private long defaultCallbackGas(Devnet devnet) throws Exception {
    Path key =
        Files.writeString(folder.resolve("key"), Hex.encode(devnet.consumer().secretBytes()));
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
    StringWriter out = new StringWriter();
    int code =
        ConsumerCommand.execute(
            new PrintWriter(out, true),
            new PrintWriter(System.err, true, UTF_8),
            "job",
            "prepare",
            "--for=" + devnet.contracts().deployment().vault(),
            "--text=" + Files.writeString(folder.resolve("text"), "a passage"),
            "--max-price=1",
            "--rpc=" + devnet.chain().rpc(),
            "--coordinator=" + devnet.coordinatorUrl(),
            "--deployment=" + devnet.layout().deployment(),
            "--key=" + key,
            "--orders=" + folder.resolve("orders"),
            "--json");
    assertThat(code).as(out.toString()).isZero();
    return Long.parseLong(
        Json.mapper().readTree(out.toString()).at("/order/callbackGas").asString());
  }

  /** An account with gas that sends its own transactions. */
  private final class Wallet implements AutoCloseable {
    private final Secp256k1.PrivateKey key;
    private final AssayContracts contracts;
    private final SqliteStore store;
    private final TransactionSender sender;

    Wallet(Devnet devnet, String name) {
      key = Secp256k1.PrivateKey.of(Keccak.hashUtf8("amsterdam " + name).toArray());
      devnet.sendGasMoney(key.address());
      contracts = devnet.contracts();
      store = SqliteStore.open(folder.resolve(name + ".db"));
      sender =
          new TransactionSender(
              devnet.rpc(),
              KeySigner.of(key),
              store,
              SenderConfig.standard(),
              AssayErrors.reasons());
      sender.start();
    }

    TxOutcome send(TxIntent intent) throws Exception {
      return sender.submit(intent).get(5, TimeUnit.MINUTES);
    }

    /** The deposit can be estimated only after the two transactions before it are mined. */
    void deposit() throws Exception {
      sender.enqueue(contracts.money().faucet("faucet", key.address(), CREDIT));
      sender.enqueue(contracts.money().approve("approve", contracts.deployment().vault(), CREDIT));
      var _ = send(contracts.money().deposit("deposit", CREDIT)).requireIncluded();
    }

    void stakeAsOracle() throws Exception {
      deposit();
      OracleStakeCalls stake = contracts.oracleStake();
      OracleRegistration consent =
          new OracleRegistration(key.address(), key.address(), 4_000_000_000L);
      var _ =
          send(stake.register("stake", consent, CREDIT, consent.sign(stake.domain(), key)))
              .requireIncluded();
    }

    @Override
    public void close() {
      sender.close();
      store.close();
    }
  }
}
