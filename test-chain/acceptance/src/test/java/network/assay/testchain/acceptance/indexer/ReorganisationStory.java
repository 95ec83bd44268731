package network.assay.testchain.acceptance.indexer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.answers.AnswerRule;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.JobRequest;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.oracle.replay.ModelRegistry;
import network.assay.testchain.acceptance.Steps;
import network.assay.testchain.acceptance.StoryChain;
import network.assay.testchain.devnet.AssayHome;
import network.assay.testchain.devnet.DemoReport;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.Progress;
import tools.jackson.databind.JsonNode;

/**
 * Continues the demo with questions and a job. A reorganisation then removes a question for good,
 * and the job's verdict until the oracles send it again.
 */
record ReorganisationStory(Devnet devnet, Indexer indexer, Progress progress) {
  private static final BigInteger BUDGET = BigInteger.valueOf(10_000_000);
  private static final String CAPITAL = "What is the capital of France?";
  private static final Duration AGREEMENT_LIMIT = Duration.ofMinutes(5);

  void run(DemoReport demo) throws Exception {
    AnswerCalls first = AnswerCalls.of(devnet.contracts()).orElseThrow();
    AnswerCalls second = AnswerCalls.second(devnet.contracts()).orElseThrow();
    fundAsker(List.of(first, second));
    ask(first, CAPITAL);
    ask(second, CAPITAL);
    ask(second, "Which\0city?");
    indexer.awaitReady();
    Totals bought = agree("the purchases", it -> it.questionsDecided() > 0 && it.tokens() > 0);
    assertThat(bought).usingRecursiveAssertion().allFieldsSatisfy(sum -> (Long) sum > 0);
    assertRows(demo);
    assertGuidesQueryRuns();

    long job = buyJob();
    // Ponder follows a reorganisation of at most 30 blocks, so the chain waits for the comparisons.
    anvil("evm_setIntervalMining", 0);
    ask(second, "Does this question survive?");
    anvil("anvil_mine", 2);
    Totals before =
        agree("the old branch", it -> it.questions() == 4 && it.jobs() == bought.jobs() + 1);
    long verdictBlock = endedBlock(job).asLong();

    long head = devnet.rpc().read("the head", RpcNode::head).number();
    anvil("anvil_reorg", head - verdictBlock + 1, List.of());
    Totals after = agree("the new branch", it -> it.questions() == 3 && it.jobs() == bought.jobs());
    assertThat(after.jobsPaid()).isLessThan(before.jobsPaid());
    assertThat(after.questionFees()).isLessThan(before.questionFees());
    assertThat(endedBlock(job).isNull()).isTrue();

    anvil("evm_setIntervalMining", 1);
    var _ = agree("the job's second end", it -> it.questions() == 3 && it.jobs() > bought.jobs());
    assertThat(endedBlock(job).asLong()).isGreaterThan(verdictBlock);
  }

  /** Waits until the indexer has totals of this kind, and the explorer has the same. */
  private Totals agree(String when, Predicate<Totals> expected) throws Exception {
    record Both(Totals indexer, Totals explorer) {}
    Totals totals =
        Steps.polling("equal totals after " + when)
            .atMost(AGREEMENT_LIMIT)
            .pollInterval(Duration.ofSeconds(1))
            .until(
                () ->
                    new Both(Totals.ofIndexer(indexer), Totals.ofExplorer(devnet.coordinatorUrl())),
                both -> expected.test(both.indexer()) && both.indexer().equals(both.explorer()))
            .indexer();
    progress.say("After " + when + ", both have " + totals);
    return totals;
  }

  /** The explorer has no sum of rewards, so the demo's own figure is the reference. */
  private void assertRows(DemoReport demo) throws Exception {
    JsonNode data =
        indexer.query("{ rewards { items { amount } } questions { items { prompt } } }");
    assertThat(data.findValuesAsString("amount")).contains(demo.devices().getFirst().reward());
    assertThat(data.findValuesAsString("prompt"))
        .containsExactlyInAnyOrder(CAPITAL, CAPITAL, "Which\uFFFDcity?");
  }

  private void assertGuidesQueryRuns() throws Exception {
    String guide = Files.readString(AssayHome.find().resolve("docs/operate/indexer.md"));
    String query =
        Pattern.compile("\"query\": \"(.*)\"")
            .matcher(guide)
            .results()
            .toList()
            .getFirst()
            .group(1);
    JsonNode data = indexer.query(query);
    progress.say("The guide's query gives " + data);
    assertThat(data.findValuesAsString("verdict")).contains("OK", "FRAUD");
    assertThat(data.findValuesAsString("kind")).isNotEmpty();
  }

  /** Returns once the verdict is on chain. */
  private long buyJob() throws Exception {
    JobRequest request =
        JobRequest.embeddings(
                "One more job.".getBytes(UTF_8), ModelRegistry.MINI_LM_FP32.modelHash(), BUDGET)
            .onClass(Keccak.hashUtf8("cpu-x86-64"));
    try (ConsumerClient consumer = devnet.consumerClient()) {
      long job = JobIds.of(consumer.submit(consumer.quote(request)).orderHash(), 1);
      Steps.until(
          "the job's verdict",
          () -> List.of(JobState.REPORTED, JobState.FINAL).contains(Steps.state(devnet, job)));
      return job;
    }
  }

  private JsonNode endedBlock(long job) throws Exception {
    return indexer
        .query("{ job(id: \"%s\", replaced: false) { endedBlock } }".formatted(JobIds.text(job)))
        .requiredAt("/job/endedBlock");
  }

  private void fundAsker(List<AnswerCalls> routers) {
    devnet.sendGasMoney(asker());
    anvil("anvil_impersonateAccount", asker().hex());
    send(devnet.contracts().money().faucet("dollars", asker(), BUDGET));
    routers.forEach(it -> send(devnet.contracts().money().approve("fees", it.address(), BUDGET)));
  }

  private void ask(AnswerCalls router, String prompt) {
    Bytes32 model = new ModelCatalog(devnet.contracts()).find(HubModels.CHAT).orElseThrow().id();
    ModelQuestion question = ModelQuestion.choice(model, prompt, List.of("Paris", "Rome"));
    send(router.ask("ask", question.under(new AnswerRule(router.isSecond(), 0))));
  }

  /** Bypasses the project's sender, which would repeat a transaction after the reorganisation. */
  private void send(TxIntent call) {
    String to = call.to().orElseThrow().hex();
    anvil(
        "eth_sendTransaction",
        Map.of("from", asker().hex(), "to", to, "data", call.data(), "gas", "0xf4240"));
  }

  private Address asker() {
    return devnet.layout().key("asker").address();
  }

  private void anvil(String method, Object... parameters) {
    StoryChain.anvil(devnet, method, parameters);
  }
}
