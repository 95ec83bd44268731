package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.testchain.acceptance.Steps.giveCoins;
import static network.assay.testchain.acceptance.Steps.money;
import static network.assay.testchain.acceptance.Steps.quoted;
import static network.assay.testchain.acceptance.Steps.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.assay.DrawParams;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.client.testing.FreePlans;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Workload;
import network.assay.contracts.protocol.matrix.MatrixInput;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.KeyFiles;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.cli.ConsumerCommand;
import network.assay.oracle.node.OracleCommand;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Given a provider who does the work and delivers zeros in place of the sealed result, so that the
 * committee pays him, when the consumer complains, then a panel that was drawn from other oracles
 * opens the result with the revealed key and rules FRAUD: the provider loses stake and the consumer
 * is refunded. Who complains of an honest result is told so, and sends nothing.
 */
@Tag("integration")
class GarbageResultTest {
  @AutoClose private static final FreePlans HOSTED = new FreePlans();

  private static final BigInteger PRICE = BigInteger.valueOf(400_000);
  private static final BigInteger DOLLAR = BigInteger.valueOf(1_000_000);
  private static final int MEMBERS = 3;
  private static final int N = 64;

  /** Long enough for a complaint by the command line, on a busy machine. */
  private static final long CHALLENGE_WINDOW_S = 60;

  private final Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));

  /** What a command said, on both streams, and how it ended. */
  private record Ran(int code, String out, String err) {
    JsonNode json() {
      assertThat(code).as(out + err).isZero();
      return Json.mapper().readTree(out);
    }

    String outcome() {
      return json().path("outcome").asString("");
    }
  }

  private interface Program {
    int run(PrintWriter out, PrintWriter err, String... words);
  }

  private Ran ran(Program program, List<String> words) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code =
        program.run(
            new PrintWriter(out, true), new PrintWriter(err, true), words.toArray(String[]::new));
    progress.say(String.join(" ", words.subList(0, 3)) + ": " + (out + " " + err).strip());
    return new Ran(code, out.toString(), err.toString());
  }

  @Test
  @Timeout(1_200)
  void whoDeliversGarbageIsComplainedOfAndSlashed(@TempDir Path folder) throws Exception {
    List<ProviderSetup> providers =
        List.of(
            ProviderSetup.honest("honest", "cpu/honest", PRICE, 2).withExactWork(),
            new ProviderSetup("garbage", "cpu/garbage", PRICE, 2, Cheats.sealsGarbage())
                .withExactWork());
    try (Devnet devnet =
            Devnet.startDisputable(
                StoryChain.kind(), folder.resolve("net"), providers, progress, CHALLENGE_WINDOW_S);
        ConsumerClient consumer = devnet.consumerClient()) {
      List<Path> members = new ArrayList<>();
      for (int i = 0; i < MEMBERS; i++) {
        members.add(member(devnet, folder.resolve("member-" + i)));
      }
      long drawnFromS = nowS(devnet) + DrawParams.development().ageS();
      giveCoins(devnet, devnet.consumer().address());

      String fine = ordered(consumer, "cpu/honest");
      BigInteger dollars = dollars(devnet);
      assertThat(complain(devnet, fine).outcome()).isEqualTo("RESULT_IS_FINE");
      assertThat(dollars(devnet)).isEqualTo(dollars);

      String order = ordered(consumer, "cpu/garbage");
      BigInteger staked = staked(devnet);
      until("stake that is old enough to be drawn", () -> nowS(devnet) > drawnFromS);
      Ran complained = complain(devnet, order);
      assertThat(complained.outcome()).isEqualTo("OPEN");
      assertThat(complained.json().path("result").asString("")).isEqualTo("DOES_NOT_OPEN");
      assertThat(complained.err()).contains("a bond of $2.00");
      for (Path member : members) {
        votes(devnet, member);
      }
      assertThat(complain(devnet, order).outcome()).isEqualTo("FRAUD");
      assertThat(staked(devnet)).isLessThan(staked);
      until(
          "the refund, the bond and a compensation",
          () ->
              money(devnet, devnet.consumer().address())
                      .compareTo(PRICE.add(DOLLAR.multiply(BigInteger.TWO)))
                  > 0);
    }
  }

  private static long nowS(Devnet devnet) {
    return devnet.rpc().read("chain time", RpcNode::head).timestampS();
  }

  private static BigInteger dollars(Devnet devnet) {
    return devnet.contracts().money().tokenBalance(devnet.consumer().address());
  }

  private static BigInteger staked(Devnet devnet) {
    return devnet.contracts().money().stake(devnet.providerAddress("garbage")).staked();
  }

  /** A job that the committee found right. */
  private static String ordered(ConsumerClient consumer, String deviceClass) throws Exception {
    int[][] ones = new int[N][N];
    Arrays.stream(ones).forEach(row -> Arrays.fill(row, 1));
    JobRequest request =
        JobRequest.of(Workload.MATRIX, MatrixInput.given(ones, ones).toBytes(), PRICE)
            .onClass(Keccak.hashUtf8(deviceClass));
    until("an offer", () -> quoted(consumer, request));
    String order = consumer.submit(consumer.quote(request)).orderHash().hex();
    until("a receipt", () -> consumer.receipt(order).isPresent());
    return order;
  }

  private Ran complain(Devnet devnet, String order) {
    return ran(
        ConsumerCommand::execute,
        List.of(
            "job",
            "complain",
            order,
            "--rpc=" + HOSTED.of(devnet.chain().rpc()),
            "--wait-s=0",
            "--coordinator=" + devnet.coordinatorUrl(),
            "--deployment=" + devnet.layout().deployment(),
            "--key=" + devnet.layout().keyFile("consumer"),
            "--orders=" + devnet.layout().orders(),
            "--json"));
  }

  private Ran oracle(Path home, String... words) {
    List<String> all = new ArrayList<>(List.of("oracle"));
    all.addAll(List.of(words));
    all.addAll(List.of("--config=" + home.resolve("oracle.json"), "--json"));
    return ran(OracleCommand::execute, all);
  }

  /** An oracle of an operator of its own, with stake and without a seat in the committee. */
  private Path member(Devnet devnet, Path home) throws Exception {
    var _ = Files.createDirectories(home.resolve("data"));
    Secp256k1.PrivateKey operator =
        KeyFiles.loadOrGenerate(home.resolve("operator.key"), Optional.empty());
    var _ = KeyFiles.loadOrGenerate(home.resolve("oracle.key"), Optional.empty());
    Map<String, Object> config =
        Map.of(
            "dataFolder", "data",
            "oracleKeyFile", "oracle.key",
            "tlsFile", "tls.pem",
            "rpcUrls", List.of(HOSTED.of(devnet.chain().rpc()).toString()),
            "deploymentFile", devnet.layout().deployment().toString(),
            "ingressListen", "127.0.0.1:0",
            "peerListen", "127.0.0.1:0",
            "healthListen", "127.0.0.1:0",
            "peers", List.of());
    Files.writeString(home.resolve("oracle.json"), Json.write(config));
    giveCoins(devnet, operator.address());
    BigInteger bond = devnet.contracts().oracleStake().params().bondMin();
    try (SqliteStore store = SqliteStore.open(home.resolve("faucet.db"));
        TransactionSender sender =
            new TransactionSender(
                devnet.rpc(),
                KeySigner.of(operator),
                store,
                SenderConfig.standard(),
                AssayErrors.reasons())) {
      sender.start();
      var _ =
          sender
              .submit(devnet.contracts().money().faucet("dollars", operator.address(), bond))
              .get(120, TimeUnit.SECONDS)
              .requireIncluded();
    }
    Ran staked =
        oracle(
            home,
            "bond",
            "stake",
            bond.divide(DOLLAR).toString(),
            "--operator-key=" + home.resolve("operator.key"));
    assertThat(staked.json().path("enough").asBoolean()).isTrue();
    return home;
  }

  /** It sees its case, judges it by what it fetches, and has no second vote. */
  private void votes(Devnet devnet, Path member) {
    JsonNode cases = oracle(member, "panel", "ls").json().path("cases");
    assertThat(cases.size()).isEqualTo(1);
    assertThat(cases.get(0).path("complainsOfResult").asBoolean()).isTrue();
    String job = cases.get(0).path("job").asString("");
    String[] judge = {
      "panel",
      "judge",
      job,
      "--operator-key=" + member.resolve("operator.key"),
      "--coordinator=" + devnet.coordinatorUrl()
    };
    String[] blind = Arrays.copyOf(judge, judge.length + 1);
    blind[judge.length] = "--ciphertext=" + member.resolve("missing");
    assertThat(oracle(member, blind).err())
        .contains("a vote needs the receipt and the sealed result");
    assertThat(oracle(member, judge).json().path("verdict").asString("")).isEqualTo("FRAUD");
    boolean isOver =
        devnet.contracts().market().job(Long.parseUnsignedLong(job)).state() == JobState.FINAL;
    assertThat(oracle(member, judge).err())
        .contains(
            isOver
                ? "no open panel"
                : "has voted on job " + JobIds.text(Long.parseUnsignedLong(job)));
  }
}
