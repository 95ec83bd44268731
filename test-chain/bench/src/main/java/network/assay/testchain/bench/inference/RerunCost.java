package network.assay.testchain.bench.inference;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import network.assay.agent.engines.Engines;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.audit.AuditorFactory;
import network.assay.oracle.inference.chat.ChatOutput;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.models.llama.RerunOptions;
import network.assay.oracle.verify.Finding;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.Estimate;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.devnet.Progress;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The CPU time of re-runs beside that of the provider's engine, whose cache is on. Every answer is
 * audited by the oracles' own auditor, and the committee's share follows from the sampling rate.
 */
final class RerunCost implements AutoCloseable {
  private static final int CONTEXT_TOKENS = 2_048;
  private static final int TURNS = 20;
  private static final int TURN_ANSWER_TOKENS = 8;
  private static final int CHAT_ANSWER_TOKENS = 96;
  private static final List<String> FILES =
      List.of("parser", "router", "ledger", "client", "server", "worker", "bundle");
  private static final List<String> FAULTS =
      List.of("times out", "leaks memory", "is too slow", "does not build", "loses data");

  /** An answer with its call. */
  private record Served(Call call, Answer answer) {}

  private final Engine engine;
  private final Auditor auditor;
  private final Progress progress;
  private final Results results = Results.empty();

  RerunCost(LocalModel model, Progress progress) {
    this.progress = progress;
    ChatServing serving =
        new ChatServing(
            Optional.empty(),
            Optional.empty(),
            List.of(),
            Optional.of(CONTEXT_TOKENS),
            Optional.empty(),
            InferenceTier.FULL);
    this.engine = Engines.open(model, new EngineOptions(1, 1, serving));
    this.auditor = AuditorFactory.open(model, RerunOptions.cpu(1));
  }

  Results measure(int count) {
    share("conversations", count, this::conversation, 50_000);
    share("single chats", count, this::chat, 30_000);
    return results;
  }

  private void share(String name, int count, IntFunction<List<Served>> play, long goalPpm) {
    double[] engineNs = new double[count];
    double[] rerunNs = new double[count];
    long input = 0;
    long repeated = 0;
    for (int number = 0; number < count; number++) {
      progress.say(name + ": " + (number + 1) + " of " + count);
      long start = childrenCpuNs();
      List<Served> turns = play.apply(number);
      long served = childrenCpuNs();
      // An oracle takes the turns of a run together, and the longest first.
      turns.reversed().forEach(this::audit);
      engineNs[number] = (double) (served - start);
      rerunNs[number] = (double) (childrenCpuNs() - served);
      input += turns.stream().mapToLong(turn -> turn.answer().usage().inputTokens()).sum();
      repeated +=
          turns.stream()
              .mapToLong(turn -> ChatOutput.decode(turn.answer().output()).cachedTokens())
              .sum();
    }
    results.figures().put(name + ": audited", (long) count);
    results.figures().put(name + ": mean input tokens", input / count);
    results
        .figures()
        .put(name + ": input that the engine had cached, per mille", 1_000 * repeated / input);
    results.figure(name + ": engine's CPU ms for one", Estimate.mean(engineNs).times(1e-6));
    results.figure(name + ": re-runs' CPU ms for one", Estimate.mean(rerunNs).times(1e-6));
    Estimate ppm = Estimate.ratio(rerunNs, engineNs).times((double) AuditSampling.BASE_RATE_PPM);
    results.figure(name + ": committee's re-runs over the engine, ppm", ppm);
    results
        .goals()
        .add(
            BenchReport.Goal.atMost(
                name + ": committee's re-runs over the provider's engine", ppm, goalPpm, "ppm"));
  }

  /**
   * Short answers to longer questions are the dearer case: an audit reads faster than an engine
   * writes.
   */
  private List<Served> conversation(int number) {
    ObjectNode request = request(TURN_ANSWER_TOKENS);
    request
        .withArrayProperty("messages")
        .addObject()
        .put("role", "system")
        .put("content", "Review change " + number + ".");
    List<Served> turns = new ArrayList<>();
    for (int turn = 0; turn < TURNS; turn++) {
      int line = number * TURNS + turn;
      turns.add(
          ask(
              request,
              "The %s %s at line %d. Why?"
                  .formatted(
                      FILES.get(line % FILES.size()), FAULTS.get(line % FAULTS.size()), line),
              "conversation " + number));
    }
    return turns;
  }

  private List<Served> chat(int number) {
    return List.of(ask(request(CHAT_ANSWER_TOKENS), OpenAiLoad.story(number), "chat " + number));
  }

  private static ObjectNode request(int answerTokens) {
    return JsonMapper.shared()
        .createObjectNode()
        .put("max_tokens", answerTokens)
        .put("temperature", 0.7);
  }

  /** Each conversation has its own consumer, so none finds another's prompt cached. */
  private Served ask(ObjectNode request, String question, String consumer) {
    ArrayNode messages = request.withArrayProperty("messages");
    messages.addObject().put("role", "user").put("content", question);
    byte[] body = JsonMapper.shared().writeValueAsBytes(request);
    Call call =
        new Call(
            body,
            Keccak.hash(body),
            InferenceRules.FULL,
            new Call.Serving(Keccak.hashUtf8(consumer), CONTEXT_TOKENS));
    Answer answer = engine.answer(call, _ -> {}, () -> false);
    messages
        .addObject()
        .put("role", "assistant")
        .put("content", ChatOutput.decode(answer.output()).text());
    return new Served(call, answer);
  }

  private void audit(Served turn) {
    Finding finding = auditor.audit(turn.call(), turn.answer());
    if (!finding.holds()) {
      throw new DevnetException("An honest answer did not pass its audit: " + finding);
    }
  }

  /** The engine, the re-runs and their tokenizer are child processes, and work one at a time. */
  private static long childrenCpuNs() {
    return CommitteeProcess.cpuNs(ProcessHandle.current().descendants());
  }

  @Override
  public void close() {
    auditor.close();
    engine.close();
  }
}
