package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.client.assay.RateFacts;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.protocol.ResultSealing;
import network.assay.contracts.protocol.work.EmbeddingLeaves;
import network.assay.coordinator.client.cli.ConsumerCommand;
import network.assay.oracle.replay.EmbeddingModel;
import network.assay.oracle.replay.ModelRegistry;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.TestChain;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Given a stranger with a wallet, without an account and without gas, when his program buys
 * embeddings with the public x402 and OpenAI clients as npm has them, then it is served, he paid
 * the price and no more, and a receipt proves the work; and when he opens a session, then its
 * requests cost no transaction, and one settles them all; and a model answers his questions. Where
 * he signs for a maximum, he pays the price all the same.
 */
@Tag("integration")
class PaidRequestTest {
  private static final BigInteger PRICE = BigInteger.valueOf(300_000);
  private static final JsonMapper JSON = JsonMapper.builder().build();
  private static final int DIMENSIONS = 384;
  private static final byte[] INPUT = "A passage of a job.".getBytes(UTF_8);
  private static final Bytes32 RESULT_SECRET = Keccak.hashUtf8("the payer's own key");

  /** About 1,800 characters, and more than 256 tokens. */
  private static final String LONG_TEXT =
      "The ferry leaves at eight. ".repeat(30) + "The bread is in the oven. ".repeat(40);

  private final HttpClient http = HttpClient.newHttpClient();

  @Test
  @Timeout(1_200)
  void publicClientsBuyEmbeddings(@TempDir Path folder) throws Exception {
    Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));
    ProviderSetup provider = ProviderSetup.honest("honest", "cpu-x86-64", PRICE, 4);
    try (Devnet devnet =
        StoryChain.isAnvil()
            ? Devnet.startInstant(folder, List.of(provider), progress)
            : Devnet.start(StoryChain.kind(), folder, List.of(provider), progress)) {
      until(
          "a model on sale",
          () -> !get(devnet, "/v1/models").path("data").isEmpty() && sessionsAreSold(devnet));
      buysOneByOne(devnet, folder);
      paysUpToAMaximum(devnet, folder);
      buysInASession(devnet, folder);
      asksAModel(devnet, folder);
      spendsABudget(devnet, folder);
      embedsALongText(devnet, folder);
    }
  }

  private void buysOneByOne(Devnet devnet, Path folder) throws Exception {
    BigInteger before = devnet.contracts().money().tokenBalance(devnet.consumer().address());
    JsonNode said = node(devnet, folder, "exact.mjs");
    assertThat(said.path("first").path("data").path(0).path("embedding").size())
        .isEqualTo(DIMENSIONS);
    assertThat(said.at("/first/usage/cost").decimalValue().movePointRight(6))
        .isEqualByComparingTo(PRICE.toString());
    JsonNode second = said.path("second").path("data");
    assertThat(second.size()).isEqualTo(2);
    assertThat(second.path(1).path("embedding").size()).isEqualTo(DIMENSIONS);
    double near = likeness(said.path("first").path("data").path(0), second.path(0));
    double far = likeness(said.path("first").path("data").path(0), second.path(1));
    assertThat(near).as("a queen is nearer to a king than to bread").isGreaterThan(far + 0.2);

    BigInteger after = devnet.contracts().money().tokenBalance(devnet.consumer().address());
    assertThat(before.subtract(after)).isEqualTo(PRICE.multiply(BigInteger.valueOf(3)));
    String job = "/v1/jobs/" + said.path("job").path("orderHash").asString("");
    until("the job's verdict", () -> get(devnet, job).toString().contains("\"OK\""));
    // The node hands it in beside the openings: the verdict can be there first.
    until("the job's result", () -> result(devnet, job).statusCode() == 200);
    byte[] sealed = result(devnet, job).body();
    long jobId = Long.parseUnsignedLong(said.path("job").path("jobId").asString("0"));
    byte[] plaintext =
        ResultSealing.open(RESULT_SECRET, jobId, JobSpec.hash(spec().toBytes()), sealed);
    assertThat(EmbeddingLeaves.readPlaintext(plaintext)).hasDimensions(1, DIMENSIONS);

    JsonNode payment = said.path("payment");
    assertThat(payment.path("success").asBoolean(false)).isTrue();
    assertThat(payment.path("transaction").asString("")).matches("0x[0-9a-f]{64}");
    String receipt = said.path("first").path("assay").path("receipt").asString("");
    until("the receipt", () -> getText(devnet, receipt).statusCode() == 200);
    Receipt proof = Receipt.parse(getText(devnet, receipt).body().getBytes(UTF_8));
    var _ = CheckedReceipt.accepted(devnet, "paid-request", proof);
  }

  /** The wallet signs for twice the price, and for no approval of its own. */
  private static void paysUpToAMaximum(Devnet devnet, Path folder) throws Exception {
    BigInteger before = devnet.contracts().money().tokenBalance(devnet.consumer().address());
    JsonNode payments = node(devnet, folder, "upto.mjs").path("payments");
    assertThat(payments.size()).isEqualTo(2);
    for (JsonNode payment : payments) {
      assertThat(payment.path("success").asBoolean(false)).isTrue();
      assertThat(payment.path("amount").asString("")).isEqualTo(PRICE.toString());
      assertThat(payment.path("dimensions").asInt(0)).isEqualTo(DIMENSIONS);
    }
    BigInteger after = devnet.contracts().money().tokenBalance(devnet.consumer().address());
    assertThat(before.subtract(after)).isEqualTo(PRICE.multiply(BigInteger.TWO));
  }

  private void buysInASession(Devnet devnet, Path folder) throws Exception {
    JsonNode said = node(devnet, folder, "session.mjs");
    JsonNode session = said.path("session");
    BigInteger price = new BigInteger(session.path("price").asString("0"));
    assertThat(said.path("served").asInt(0)).isEqualTo(40);
    assertThat(session.path("requests").asInt(0)).isEqualTo(40);
    BigInteger owed = price.multiply(BigInteger.valueOf(40));
    assertThat(new BigInteger(session.path("cumulative").asString("0"))).isEqualTo(owed);
    long jobId = Long.parseUnsignedLong(session.path("session").asString("0"));
    until("one claim for all", () -> job(devnet, jobId).paid().equals(owed));
  }

  /** The first answer is a job of its own, which oracles read again. */
  private void asksAModel(Devnet devnet, Path folder) throws Exception {
    JsonNode said = node(devnet, folder, "chat.mjs");
    JsonNode first = said.path("first");
    assertThat(first.at("/choices/0/message/content").asString("")).contains("escrow");
    assertThat(first.at("/choices/0/finish_reason").asString("")).isEqualTo("stop");
    assertThat(first.at("/usage/completion_tokens").asInt(0)).isPositive();
    assertThat(said.at("/second/choices/0/finish_reason").asString("")).isEqualTo("length");
    assertThat(said.at("/second/usage/completion_tokens").asInt(0)).isEqualTo(5);
    assertThat(said.path("streamed").asString("")).contains("./assay agent init");
    assertThat(said.path("refused").asInt(0)).isEqualTo(400);
    String receipt = first.at("/assay/receipt").asString("");
    until("the chat's receipt", () -> getText(devnet, receipt).statusCode() == 200);
    Receipt proof = Receipt.parse(getText(devnet, receipt).body().getBytes(UTF_8));
    var _ = CheckedReceipt.accepted(devnet, "chat", proof);
  }

  /** The text is one passage that the model cuts at 256 tokens, and the oracles agree. */
  private void embedsALongText(Devnet devnet, Path folder) throws Exception {
    JsonNode said = node(devnet, folder, "long-text.mjs");
    try (EmbeddingModel model = EmbeddingModel.load(ModelRegistry.MINI_LM_FP32)) {
      assertThat(model.tokens(LONG_TEXT)).hasSize(EmbeddingModel.TOKENS_MAX);
      for (JsonNode response : List.of(said.path("job"), said.path("session"))) {
        assertThat(response.path("data").size()).isEqualTo(2);
        assertThat(JSON.treeToValue(response.at("/data/0/embedding"), float[].class))
            .containsExactly(model.run(LONG_TEXT).embedding(), within(1e-6f));
      }
    }
    String job = "/v1/jobs/" + said.at("/job/assay/order").asString("");
    until("the long text's verdict", () -> get(devnet, job).toString().contains("\"OK\""));
    stopsASession(devnet, said.at("/session/assay/session").asString(""));
  }

  private static void stopsASession(Devnet devnet, String session) throws Exception {
    devnet.sendGasMoney(devnet.consumer().address());
    long untilS = job(devnet, Long.parseUnsignedLong(session)).runUntil();
    StringWriter said = new StringWriter();
    PrintWriter out = new PrintWriter(said, true);
    int code =
        ConsumerCommand.execute(
            out,
            out,
            "job",
            "stop",
            session,
            "--rpc=" + devnet.chain().rpc(),
            "--deployment=" + devnet.layout().deployment(),
            "--key=" + devnet.layout().keyFile("consumer"),
            "--orders=" + devnet.layout().orders());
    assertThat(code).as("%s", said).isZero();
    assertThat(job(devnet, Long.parseUnsignedLong(session)).runUntil()).isLessThan(untilS);
  }

  /** The second request is for another model than the owner allowed, the fifth one too many. */
  private static void spendsABudget(Devnet devnet, Path folder) throws Exception {
    BigInteger before = devnet.contracts().money().tokenBalance(devnet.consumer().address());
    JsonNode said = node(devnet, folder, "budget.mjs");
    assertThat(said.path("statuses")).hasToString("[200,409,200,200]");
    assertThat(said.path("reason").asString("")).isEqualTo("OTHER_MODEL");
    assertThat(said.path("more").asString("")).contains("used up");
    Address agent = Address.fromHex(said.path("agent").asString(""));
    assertThat(devnet.contracts().money().tokenBalance(agent)).isZero();
    BigInteger after = devnet.contracts().money().tokenBalance(devnet.consumer().address());
    assertThat(before.subtract(after)).isEqualTo(BigInteger.valueOf(3 * 50));
  }

  private static JobSpec spec() {
    return new JobSpec(
        1,
        "embeddings",
        ModelRegistry.MINI_LM_FP32.modelHash(),
        "fp32",
        ContentRoot.of(INPUT),
        INPUT.length,
        100_000);
  }

  /** Any job: its result is sealed to a key that the coordinator does not have. */
  private static String jobBody() {
    return JSON.createObjectNode()
        .put("spec", new String(spec().toBytes(), UTF_8))
        .put("inputBase64", Base64.getEncoder().encodeToString(INPUT))
        .put("grade", "SAMPLED")
        .put("resultKey", ResultSealing.publicKey(RESULT_SECRET).hex())
        .toString();
  }

  private HttpResponse<byte[]> result(Devnet devnet, String job)
      throws IOException, InterruptedException {
    URI uri = devnet.coordinatorUrl().resolve(job + "/result");
    return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofByteArray());
  }

  private static RateFacts job(Devnet devnet, long jobId) {
    return devnet.contracts().metered().job(jobId);
  }

  private static double likeness(JsonNode left, JsonNode right) {
    double sum = 0;
    for (int i = 0; i < DIMENSIONS; i++) {
      sum +=
          left.path("embedding").path(i).asDouble(0) * right.path("embedding").path(i).asDouble(0);
    }
    return sum;
  }

  /** Runs one of the programs in clients/, which know nothing of us but an address. */
  private static JsonNode node(Devnet devnet, Path folder, String program) throws Exception {
    File clients = Path.of("clients").toAbsolutePath().toFile();
    Path out = folder.resolve(program + ".out");
    Path err = folder.resolve(program + ".err");
    ProcessBuilder builder =
        new ProcessBuilder("node", program)
            .directory(clients)
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    builder.environment().put("ASSAY_URL", devnet.coordinatorUrl().toString());
    builder
        .environment()
        .put("ASSAY_KEY", "0x" + HexFormat.of().formatHex(devnet.consumer().secretBytes()));
    builder.environment().put("ASSAY_NETWORK", "eip155:" + TestChain.CHAIN_ID);
    builder.environment().put("ASSAY_TOKEN", devnet.contracts().deployment().token().hex());
    builder.environment().put("ASSAY_BOOK", devnet.layout().deployment().toString());
    builder.environment().put("ASSAY_RPC", devnet.chain().rpc().toString());
    builder.environment().put("ASSAY_JOB", jobBody());
    builder.environment().put("ASSAY_TEXT", LONG_TEXT);
    Process process = builder.start();
    boolean ended = process.waitFor(10, TimeUnit.MINUTES);
    process.destroyForcibly();
    assertThat(ended).as(program + " within ten minutes").isTrue();
    assertThat(process.exitValue()).as(Files.readString(err)).isZero();
    return JSON.readTree(Files.readAllBytes(out));
  }

  private boolean sessionsAreSold(Devnet devnet) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(devnet.coordinatorUrl().resolve("/v1/embeddings"))
            .header("Authorization", "Bearer " + devnet.consumer().address().hex())
            .POST(
                HttpRequest.BodyPublishers.ofString(
                    "{\"model\":\"all-MiniLM-L6-v2\",\"input\":\"x\"}"))
            .build();
    HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
    if (answer.statusCode() != 402) {
      return false; // nobody has an offer out yet
    }
    String header = answer.headers().firstValue("PAYMENT-REQUIRED").orElseThrow();
    return new String(Base64.getDecoder().decode(header), UTF_8).contains("\"assay-session\"");
  }

  private JsonNode get(Devnet devnet, String path) throws IOException, InterruptedException {
    return JSON.readTree(getText(devnet, path).body());
  }

  private HttpResponse<String> getText(Devnet devnet, String path)
      throws IOException, InterruptedException {
    URI uri = devnet.coordinatorUrl().resolve(path);
    return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
  }

  private interface Condition {
    boolean holds() throws Exception;
  }

  private static void until(String what, Condition condition) throws Exception {
    Steps.polling(what).until(condition::holds);
  }
}
