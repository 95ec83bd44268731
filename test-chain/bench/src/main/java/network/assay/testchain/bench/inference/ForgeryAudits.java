package network.assay.testchain.bench.inference;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import network.assay.agent.engines.Engines;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.audit.AuditorFactory;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.models.gguf.Weights;
import network.assay.oracle.models.llama.RerunOptions;
import network.assay.oracle.models.llama.RerunProcess;
import network.assay.oracle.verify.Finding;
import network.assay.testchain.devnet.DevnetException;

/** Forges a few answers with the real engines, and has the real auditors check them. */
public final class ForgeryAudits {
  private static final int ANSWERS = 4;
  private static final int CONTEXT_TOKENS = 256;
  private static final EngineOptions ONE_THREAD = new EngineOptions(1, 1);

  private record Generated(List<Answer> answers, double nsPerToken) {}

  private ForgeryAudits() {}

  /** Cheaper weights, and prefill forgery at temperatures 1 and 0. */
  public static List<ForgedAnswers> chat(LocalModel sold) {
    List<ForgedAnswers> forgeries = new ArrayList<>();

    try (Engine honest = engine(sold, AuditTrial.HONEST);
        Engine cheap = engine(sold, AuditTrial.FOUR_BIT);
        RerunProcess real = Weights.of(sold).open(RerunOptions.cpu(1));
        Auditor auditor = AuditorFactory.open(sold, RerunOptions.cpu(1))) {
      // The first prefill loads the model, which is no part of a forgery's cost.
      Cheats.answer(AuditTrial.FORGERY_GREEDY, 0, AuditRequests.honest(0), cheap, real);
      for (AuditTrial trial :
          List.of(AuditTrial.FOUR_BIT, AuditTrial.FORGERY, AuditTrial.FORGERY_GREEDY)) {
        List<Call> calls = new ArrayList<>();
        for (int number = 0; number < ANSWERS; number++) {
          calls.add(AuditRequests.cheated(trial, number, trial.temperature));
        }
        Generated right = generate(calls.subList(0, 1), call -> answer(honest, call));
        requirePassed(auditor, calls.getFirst(), right.answers().getFirst());
        Generated forged = generate(calls, call -> Cheats.answer(trial, 0, call, cheap, real));
        int failed = 0;
        for (int i = 0; i < ANSWERS; i++) {
          failed += fails(auditor, calls.get(i), forged.answers().get(i)) ? 1 : 0;
        }
        forgeries.add(
            ForgedAnswers.audited(
                "chat", trial.label, forged.nsPerToken() / right.nsPerToken(), failed, ANSWERS));
      }
      forgeries.add(unjudged(honest, auditor));
    }
    return forgeries;
  }

  /** Lists a token that does not exist, in the hope that the audit crashes and blames nobody. */
  private static ForgedAnswers unjudged(Engine engine, Auditor auditor) {
    Call call =
        new Call(
            "{\"prompt\":\"Once\",\"max_tokens\":4,\"logprobs\":true,\"top_logprobs\":20}"
                .getBytes(UTF_8),
            Bytes32.ZERO);
    Answer right = answer(engine, call);
    Transcript transcript = Transcript.decode(right.transcript()).orElseThrow();
    transcript.logits().getFirst().ids()[1] = -1;
    double rate =
        fails(auditor, call, new Answer(right.output(), transcript.encode(), right.usage()))
            ? 1
            : 0;
    return new ForgedAnswers(
        "chat", "makes up answers whose transcripts should be impossible to judge", 0, rate, rate);
  }

  /** A stored vector of another text, which costs nothing. */
  public static ForgedAnswers embeddings(LocalModel sold) {
    try (Engine engine = Engines.open(sold, ONE_THREAD);
        Auditor auditor = AuditorFactory.open(sold, RerunOptions.cpu(1))) {
      Answer stored = answer(engine, embedding("cats"));
      requirePassed(auditor, embedding("cats"), stored);
      double rate = fails(auditor, embedding("dogs"), stored) ? 1 : 0;
      return new ForgedAnswers("embeddings", "returns the vector of another text", 0, rate, rate);
    }
  }

  private static Call embedding(String text) {
    return new Call(("{\"input\":\"" + text + "\"}").getBytes(UTF_8), Bytes32.ZERO);
  }

  private static Engine engine(LocalModel model, AuditTrial trial) {
    LocalModel small =
        new LocalModel(model.manifest().withContextTokens(CONTEXT_TOKENS), model.paths());
    return Engines.open(small, ONE_THREAD.with(Cheats.serving(trial)));
  }

  private static Answer answer(Engine engine, Call call) {
    return engine.answer(call, _ -> {}, () -> false);
  }

  private static boolean fails(Auditor auditor, Call call, Answer answer) {
    return auditor.audit(call, answer) instanceof Finding.Rejected;
  }

  private static void requirePassed(Auditor auditor, Call call, Answer answer) {
    Finding finding = auditor.audit(call, answer);
    if (!finding.holds()) {
      throw new DevnetException("An honest answer did not pass its audit: " + finding);
    }
  }

  private static Generated generate(List<Call> calls, Function<Call, Answer> provider) {
    long beforeNs = childrenCpuNs();
    List<Answer> answers = calls.stream().map(provider).toList();
    long tokens = answers.stream().mapToLong(answer -> answer.usage().outputTokens()).sum();
    return new Generated(answers, (double) (childrenCpuNs() - beforeNs) / tokens);
  }

  /** Engines and re-runs are child processes. */
  private static long childrenCpuNs() {
    return CommitteeProcess.cpuNs(ProcessHandle.current().descendants());
  }
}
