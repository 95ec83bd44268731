package network.assay.testchain.acceptance;

import static network.assay.testchain.acceptance.Steps.giveCoins;
import static network.assay.testchain.acceptance.Steps.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.client.testing.FaultProxy;
import network.assay.contracts.client.testing.FreePlans;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.work.EmbeddingLeaves;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.cli.ConsumerCommand;
import network.assay.oracle.replay.EmbeddingModel;
import network.assay.oracle.replay.ModelRegistry;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Given a contract that pays authors whose text is on its topic, when it orders two texts'
 * embeddings with its own credit, then it is told both verified results, anyone shows it the
 * vectors, and only the author on the topic is paid.
 */
@Tag("integration")
@Tag("shared")
class ContractConsumerTest {
  @AutoClose private static final FreePlans HOSTED = new FreePlans();

  private static final BigInteger PRICE = BigInteger.valueOf(300_000);
  private static final BigInteger GRANT = BigInteger.valueOf(25_000_000);
  private static final BigInteger ENDOWMENT = BigInteger.valueOf(60_000_000);
  private static final String TOPIC = "Sailing ships on the open sea.";
  private static final String ON = "The crew set the sails, and their ship went out to sea.";
  private static final String OFF = "The dough rises over night in a cool kitchen.";

  /** In hundredths; the texts lie well on either side of it. */
  private static final int COSINE = 45;

  /** More than a development network's coordinator pays for by itself. */
  private static final long GAS_OF_OTHERS = 1_200_000;

  private static final long GAS = 200_000;

  private static Secp256k1.PrivateKey key(String name) {
    return Secp256k1.PrivateKey.of(Keccak.hashUtf8("topic story " + name).toArray());
  }

  @Test
  @Timeout(1_200)
  void aContractOrdersComputeAndPaysByTheVerifiedResult(@TempDir Path folder) throws Exception {
    Progress progress = new Progress(new PrintWriter(System.out, true, StandardCharsets.UTF_8));
    List<ProviderSetup> providers = List.of(ProviderSetup.honest("p", "cpu-x86-64", PRICE, 2));
    try (SharedNetwork network = SharedNetwork.join(providers);
        ConsumerClient client = network.devnet().consumerClient()) {
      Devnet devnet = network.devnet();
      giveCoins(devnet, key("steward").address());
      giveCoins(devnet, key("stranger").address());
      try (Fund fund =
          new Fund(devnet, folder.resolve("s.db"), key("steward"), GRANT, topic(), COSINE)) {
        fund.endow(ENDOWMENT);
        Bytes32 on = order(client, fund, devnet, ON, GAS, key("on").address());
        Bytes32 off = order(client, fund, devnet, OFF, GAS_OF_OTHERS, key("off").address());
        progress.say("both orders are funded by the contract and handed in");

        until("both receipts", () -> has(client, on) && has(client, off));
        until("FINAL", () -> isFinal(devnet, on) && isFinal(devnet, off));
        until("the coordinator's delivery", () -> isDelivered(devnet, on));
        assertThat(isDelivered(devnet, off)).as("too dear for the coordinator").isFalse();
        progress.say("the coordinator told the contract one result, a stranger tells it the other");
        assertThat(deliver(devnet, folder, off)).contains("\"transaction\"");
        assertThat(deliver(devnet, folder, off)).doesNotContain("\"transaction\"");
        assertThat(isDelivered(devnet, off)).isTrue();

        var _ = CheckedReceipt.accepted(devnet, "called", client.receipt(on.hex()).orElseThrow());
        assertThat(command(devnet, "models", "ls"))
            .contains("\"name\" : \"all-MiniLM-L6-v2\"", "\"registrar\" : \"network\"", "LISTED");

        listsModelsWhenTheLogsAreTooLong(devnet);

        decide(fund, client, on);
        decide(fund, client, off);
        assertThat(balance(devnet, "on")).isEqualTo(GRANT);
        assertThat(balance(devnet, "off")).isZero();
        assertThat(devnet.contracts().money().credit(fund.address()))
            .isEqualTo(ENDOWMENT.subtract(PRICE.add(PRICE)).subtract(GRANT));
      }
    }
  }

  private static float[] topic() {
    try (EmbeddingModel model = EmbeddingModel.load(ModelRegistry.MINI_LM_FP32)) {
      return model.run(TOPIC).embedding();
    }
  }

  /** Prepared by the steward, funded by the contract, handed in by whoever has the text. */
  private static Bytes32 order(
      ConsumerClient client, Fund fund, Devnet devnet, String text, long gas, Address author)
      throws Exception {
    JobRequest request =
        JobRequest.embeddings(
            (text + "\n\nAnd a second passage.").getBytes(StandardCharsets.UTF_8),
            ModelRegistry.MINI_LM_FP32.modelHash(),
            PRICE);
    List<ConsumerClient.Quote> quote = new ArrayList<>();
    until("an offer", () -> quote.add(client.quote(request)));
    Order order = client.prepare(quote.getFirst(), fund.address(), gas);
    Bytes32 hash = order.digest(devnet.contracts().deployment().marketDomain());
    assertThatThrownBy(() -> client.handIn(hash))
        .isInstanceOfSatisfying(
            ConsumerException.class, e -> assertThat(e.reason()).isEqualTo("NOT_FUNDED"));
    fund.apply(order, author);
    ConsumerClient.Submitted taken = client.handIn(hash);
    assertThat(client.handIn(hash)).as("again is the same").isEqualTo(taken);
    return hash;
  }

  private static String deliver(Devnet devnet, Path folder, Bytes32 order) throws Exception {
    Path wallet =
        Files.writeString(
            folder.resolve("stranger.key"), Hex.encode(key("stranger").secretBytes()));
    return command(
        devnet,
        "job",
        "deliver",
        order.hex(),
        "--coordinator",
        devnet.coordinatorUrl().toString(),
        "--key",
        wallet.toString(),
        "--orders",
        folder.resolve("stranger").toString());
  }

  /** The endpoint claims a million blocks, which take 200,000 log queries. */
  private static void listsModelsWhenTheLogsAreTooLong(Devnet devnet) {
    try (FaultProxy old = FaultProxy.freePlan(devnet.chain().rpc())) {
      old.rule(request ->
          request.contains("eth_blockNumber")
              ? FaultProxy.Fate.result(request, "\"0xf4240\"")
              : new FaultProxy.Fate.Pass());
      assertThat(command(devnet, old.url(), "models", "ls"))
          .contains("too narrow", "\"name\" : \"all-MiniLM-L6-v2\"", "LISTED");
    }
  }

  private static String command(Devnet devnet, String... words) {
    return command(devnet, HOSTED.of(devnet.chain().rpc()), words);
  }

  private static String command(Devnet devnet, URI rpc, String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    all.addAll(
        List.of(
            "--deployment",
            devnet.layout().deployment().toString(),
            "--rpc",
            rpc.toString(),
            "--json"));
    StringWriter out = new StringWriter();
    PrintWriter to = new PrintWriter(out, true);
    int code = ConsumerCommand.execute(to, to, all.toArray(String[]::new));
    assertThat(code).as(out.toString()).isZero();
    return out.toString();
  }

  private static void decide(Fund fund, ConsumerClient client, Bytes32 order) throws Exception {
    List<float[]> embeddings = client.result(order.hex()).orElseThrow().embeddings();
    List<Bytes32> leaves = new ArrayList<>();
    for (int unit = 0; unit < embeddings.size(); unit++) {
      leaves.add(Merkle.leaf(EmbeddingLeaves.result(unit, embeddings.get(unit))));
    }
    fund.decide(
        JobIds.of(order, 1),
        EmbeddingLeaves.result(0, embeddings.getFirst()),
        Merkle.tree(leaves),
        leaves.size());
  }

  private static BigInteger balance(Devnet devnet, String author) {
    return devnet.contracts().money().tokenBalance(key(author).address());
  }

  private static boolean has(ConsumerClient client, Bytes32 order) {
    return client.receipt(order.hex()).isPresent();
  }

  private static boolean isFinal(Devnet devnet, Bytes32 order) {
    return devnet.contracts().market().job(JobIds.of(order, 1)).state() == JobState.FINAL;
  }

  private static boolean isDelivered(Devnet devnet, Bytes32 order) {
    return devnet.contracts().callbacks().isDelivered(JobIds.of(order, 1));
  }
}
