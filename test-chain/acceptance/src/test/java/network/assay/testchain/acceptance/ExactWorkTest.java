package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.testchain.acceptance.Steps.quoted;
import static network.assay.testchain.acceptance.Steps.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import network.assay.agent.execute.Multiplier;
import network.assay.agent.execute.Ports;
import network.assay.agent.gpu.matrix.EngineMultiplier;
import network.assay.agent.gpu.matrix.JavaEngine;
import network.assay.agent.runtime.ExactRuntime;
import network.assay.contracts.client.assay.CourtParams;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.testing.FreePlans;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Workload;
import network.assay.contracts.protocol.matrix.MatrixInput;
import network.assay.contracts.protocol.matrix.MatrixResult;
import network.assay.contracts.protocol.matrix.Operands;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.JobStatus;
import network.assay.coordinator.client.cli.ConsumerCommand;
import network.assay.coordinator.client.numpy.Npy;
import network.assay.oracle.verify.training.Checkpoint;
import network.assay.oracle.verify.training.Trainer;
import network.assay.oracle.verify.training.TrainingInput;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.RoleEndpoints;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Given two providers who multiply matrices, one of whom makes a tenth of the rows up, when a
 * consumer orders his own product from each, then the honest one is paid, for a training, too, and
 * the other's stake falls; and when somebody doubts an honest entry on chain, then the provider's
 * running agent opens it, and he keeps his stake. That agent and the doubter use a free RPC plan.
 */
@Tag("integration")
class ExactWorkTest {
  @AutoClose private static final FreePlans HOSTED = new FreePlans();

  private static final BigInteger DEAR = BigInteger.valueOf(900_000);
  private static final BigInteger CHEAP = BigInteger.valueOf(400_000);
  private static final int N = 256;

  /** Long enough for a doubt by the command line, on a busy machine. */
  private static final long CHALLENGE_WINDOW_S = 45;

  private final Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));

  private static MatrixInput input() {
    SplittableRandom random = new SplittableRandom(4);
    int[][] a = new int[N][N];
    int[][] b = new int[N][N];
    for (int i = 0; i < N * N; i++) {
      a[i / N][i % N] = random.nextInt(-8, 8);
      b[i / N][i % N] = random.nextInt(-8, 8);
    }
    return MatrixInput.given(a, b);
  }

  /** Saves a tenth of the work. */
  private UnaryOperator<Ports> makesRowsUp() {
    Multiplier honest = new EngineMultiplier(new JavaEngine(), System::nanoTime, progress::say);
    Multiplier lazy =
        new Multiplier() {
          @Override
          public long productsPerS() {
            return honest.productsPerS();
          }

          @Override
          public void rows(Operands operands, SortedSet<Integer> rows, RowSink sink)
              throws InterruptedException {
            honest.rows(
                operands,
                rows,
                (row, entries) -> sink.accept(row, row % 10 == 3 ? new int[N] : entries));
          }
        };
    return ports -> ports.withRuntime(new ExactRuntime(ports.runtime(), lazy));
  }

  @Test
  @Timeout(1_200)
  void aProductIsProvedAndMadeUpRowsCostStake(@TempDir Path folder) throws Exception {
    List<ProviderSetup> providers =
        List.of(
            ProviderSetup.honest("honest", "cpu/honest", DEAR, 2).withExactWork(),
            new ProviderSetup("lazy", "cpu/lazy", CHEAP, 2, makesRowsUp()).withExactWork());
    try (Devnet devnet =
            Devnet.prepare(
                StoryChain.kind(),
                folder.resolve("net"),
                providers,
                progress,
                MarketParams.development().challengedFor(CHALLENGE_WINDOW_S),
                CourtParams.development());
        ConsumerClient consumer = devnet.consumerClient()) {
      URI chain = devnet.chain().rpc();
      RoleEndpoints.set(devnet, role -> role.equals("honest") ? HOSTED.of(chain) : chain);
      devnet.startRoles(true);
      BigInteger before = staked(devnet, "lazy");
      isCaught(devnet, consumer);
      String product = isDelivered(consumer);
      isDoubted(devnet, product);
      multiplies(devnet, folder);
      trains(devnet, consumer, folder);
      until("the slash", 150, () -> staked(devnet, "lazy").compareTo(before) < 0);
      JobStatus status = consumer.await(product, Duration.ofMinutes(10), s -> say(s));
      assertThat(status.state()).isEqualTo("FINAL");
      assertThat(status.newest().verdict()).isEqualTo("OK");
      var _ = CheckedReceipt.accepted(devnet, "matrix", consumer.receipt(product).orElseThrow());
    }
  }

  private void say(JobStatus status) {
    progress.say(status.state());
  }

  private static JobRequest from(String deviceClass) {
    return JobRequest.of(Workload.MATRIX, input().toBytes(), DEAR)
        .onClass(Keccak.hashUtf8(deviceClass));
  }

  private void isCaught(Devnet devnet, ConsumerClient consumer) throws Exception {
    until("an offer", 60, () -> quoted(consumer, from("cpu/lazy")));
    var order = consumer.submit(consumer.quote(from("cpu/lazy")));
    long jobId = JobIds.of(order.orderHash(), 1);
    until("a verdict", 60, () -> devnet.contracts().market().job(jobId).fraud());
  }

  private String isDelivered(ConsumerClient consumer) throws Exception {
    until("an offer", 60, () -> quoted(consumer, from("cpu/honest")));
    String id = consumer.submit(consumer.quote(from("cpu/honest"))).orderHash().hex();
    JobStatus status = consumer.awaitResult(id, Duration.ofMinutes(10), s -> say(s));
    assertThat(status.newest().verdict()).isEqualTo("OK");
    byte[] plaintext = consumer.result(id).orElseThrow().plaintext();
    MatrixResult result = MatrixResult.parse(plaintext, N * N);
    assertThat(result.firstWrong(input())).isEmpty();
    return id;
  }

  /** The consumer demands an entry with a bond, by the command line; the agent opens it. */
  private void isDoubted(Devnet devnet, String order) throws Exception {
    BigInteger before = staked(devnet, "honest");
    Steps.giveCoins(devnet, devnet.consumer().address());
    assertThat(doubt(devnet, order)).contains("\"outcome\":\"RIGHT\"");
    assertThat(doubt(devnet, order, "--entry=3,200"))
        .contains("\"outcome\":\"RIGHT\"")
        .contains("\"bond\":\"1000000\"");
    assertThat(doubt(devnet, order, "--entry=3,200"))
        .as("a repeated command reports the first demand, and pays no second bond")
        .contains("\"outcome\":\"RIGHT\"", "\"bond\":\"1000000\"");
    assertThat(staked(devnet, "honest")).isEqualTo(before);
    until(
        "the answer on the job's page",
        () -> page(devnet, order).contains("a disputed entry: it is right"));
  }

  private static String page(Devnet devnet, String order) throws IOException {
    try (InputStream in = devnet.coordinatorUrl().resolve("/jobs/" + order).toURL().openStream()) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  private String doubt(Devnet devnet, String order, String... more) {
    List<String> words =
        new ArrayList<>(
            List.of(
                "job", "doubt", order, "--rpc=" + HOSTED.of(devnet.chain().rpc()), "--wait-s=60"));
    words.addAll(List.of(more));
    return assay(devnet, words);
  }

  /** The real command line, as a consumer says it. */
  private String assay(Devnet devnet, List<String> command) {
    List<String> words = new ArrayList<>(command);
    words.addAll(
        List.of(
            "--coordinator=" + devnet.coordinatorUrl(),
            "--deployment=" + devnet.layout().deployment(),
            "--key=" + devnet.layout().keyFile("consumer"),
            "--orders=" + devnet.layout().orders(),
            "--json"));
    StringWriter said = new StringWriter();
    StringWriter notes = new StringWriter();
    int code =
        ConsumerCommand.execute(
            new PrintWriter(said, true),
            new PrintWriter(notes, true),
            words.toArray(String[]::new));
    assertThat(code).as(said + "" + notes).isZero();
    progress.say(said.toString().strip());
    return said.toString();
  }

  private JsonNode ordered(Devnet devnet, Path folder, String... command) {
    List<String> words = new ArrayList<>(List.of(command));
    words.addAll(List.of("--class=cpu/honest", "--max-price=0.90", "--out=" + folder));
    JsonNode summary = JsonMapper.shared().readTree(assay(devnet, words));
    assertThat(summary.path("verdict").asString("")).isEqualTo("OK");
    return summary;
  }

  /** Matrices of another shape than jobs have, from files and to a file. */
  private void multiplies(Devnet devnet, Path folder) throws Exception {
    int[][] a = {{1, 2, 3}, {-8, 0, 7}};
    int[][] b = {{1, 0, 0, 1}, {0, 1, 0, 1}, {0, 0, 1, 1}};
    Path left = Files.write(folder.resolve("a.npy"), Npy.of(a));
    Path right = Files.write(folder.resolve("b.npy"), Npy.of(b));
    JsonNode done = ordered(devnet, folder, "job", "multiply", left.toString(), right.toString());
    Npy product = Npy.read(Path.of(done.path("result").asString("")));
    assertThat(product.shape()).isEqualTo("2×4");
    assertThat(product.integer(0, 3)).isEqualTo(6);
    assertThat(product.integer(1, 3)).isEqualTo(-1);
  }

  /** Exclusive or: what no network without a hidden layer learns. */
  private void trains(Devnet devnet, ConsumerClient consumer, Path folder) throws Exception {
    float[][] corners = {{-1, -1}, {-1, 1}, {1, -1}, {1, 1}};
    int[] labels = {0, 1, 1, 0};
    Path samples = folder.resolve("samples.npy");
    Files.write(samples, Npy.of(new int[][] {{-1, -1}, {-1, 1}, {1, -1}, {1, 1}}));
    String row = new String(Npy.of(new int[][] {labels}), ISO_8859_1);
    Path classes = folder.resolve("labels.npy");
    Files.write(classes, row.replace("(1, 4)", "(4,)  ").getBytes(ISO_8859_1));
    JsonNode done =
        ordered(
            devnet,
            folder,
            "job",
            "train",
            samples.toString(),
            classes.toString(),
            "--hidden=8",
            "--steps=400",
            "--batch=8",
            "--every=50",
            "--learning-rate=0.05",
            "--seed=a seed");
    assertThat(Path.of(done.path("result").asString(""))).isNotEmptyFile();

    TrainingInput.Plan plan =
        new TrainingInput.Plan(2, 8, 2, 8, 400, 50, 0.05f, 0, Keccak.hashUtf8("a seed"));
    Trainer trainer = new Trainer(new TrainingInput(plan, corners, labels));
    String order = done.path("orderHash").asString("");
    Checkpoint trained = Checkpoint.parse(consumer.result(order).orElseThrow().plaintext(), plan);
    var _ = CheckedReceipt.accepted(devnet, "training", consumer.receipt(order).orElseThrow());
    assertThat(trained.step()).isEqualTo(400);
    for (int i = 0; i < corners.length; i++) {
      assertThat(trainer.classify(trained, corners[i])).isEqualTo(labels[i]);
    }
  }

  private static BigInteger staked(Devnet devnet, String provider) {
    return devnet.contracts().money().stake(devnet.providerAddress(provider)).staked();
  }
}
