package network.assay.coordinator.client.cli.ask;

import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.answers.AnswerRule;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.contracts.service.Amounts;
import network.assay.coordinator.client.ConsumerException;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.models.llama.LlamaInstallation;
import network.assay.oracle.models.store.ModelImport;
import network.assay.oracle.models.store.ModelStore;

/** Tries questions on this machine, without a wallet. */
final class DryRun implements AutoCloseable {
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

  private final LocalOracle oracle;
  private final Bytes32 model;
  private final AnswerRule rule;
  private final Optional<AnswerCalls> router;
  private final Consumer<String> progress;

  /** A result for programs and for people. */
  record Report(Map<String, Object> json, String text) {}

  private DryRun(
      LocalOracle oracle,
      Bytes32 model,
      AnswerRule rule,
      Optional<AnswerCalls> router,
      Consumer<String> progress) {
    this.oracle = oracle;
    this.model = model;
    this.rule = rule;
    this.router = router;
    this.progress = progress;
  }

  /** Runs a listed model, under the rule of the router that a real question would go to. */
  static DryRun listed(
      Manifest manifest, Route route, Optional<ChatServing.Vllm> vllm, Consumer<String> progress) {
    requireEngine(manifest.modelKind().needsOwnEngine(), vllm);
    LocalModel local = ModelStore.defaults().load(manifest, progress);
    progress.accept("Loading " + Shown.line(manifest.name()) + ".");
    LocalOracle oracle =
        vllm.map(server -> LocalOracle.onVllm(local, server, progress))
            .orElseGet(() -> LocalOracle.onLlama(local));
    return new DryRun(oracle, route.model(), route.rule(), Optional.of(route.router()), progress);
  }

  /** Converts and calibrates a model as {@code assay models prepare} does, with the same cache. */
  static DryRun unlisted(
      String source, AnswerRule rule, Optional<ChatServing.Vllm> vllm, Consumer<String> progress) {
    if (source.matches("0x\\p{XDigit}{64}") || vllm.isPresent()) {
      throw new ConsumerException(
          "UNKNOWN_MODEL",
          "A model's id or a checkpoint needs a network that lists it. See 'assay models ls'.");
    }
    requireEngine(false, vllm);
    LocalModel local =
        new ModelImport(ModelStore.defaults()).run(source, Optional.empty(), progress);
    if (!local.manifest().modelKind().isChat()) {
      throw new ConsumerException("UNKNOWN_MODEL", source + " is not a chat model.");
    }
    progress.accept("Loading " + source + ".");
    Bytes32 id = ManifestJson.id(local.manifest());
    return new DryRun(LocalOracle.onLlama(local), id, rule, Optional.empty(), progress);
  }

  /** Fails before a download that may take minutes. */
  private static void requireEngine(boolean isCheckpoint, Optional<ChatServing.Vllm> vllm) {
    if (isCheckpoint != vllm.isPresent()) {
      throw new ConsumerException(
          "MISSING_OPTION",
          isCheckpoint
              ? "This model is a checkpoint. Give --vllm with the URL of a vLLM that serves it, as oracles do."
              : "--vllm is only for a checkpoint. Oracles run this model with llama.cpp.");
    }
    if (!isCheckpoint) {
      var _ = LlamaInstallation.require();
    }
  }

  Report answer(ModelQuestion given) {
    ModelQuestion question = QuestionOptions.addressed(given, model, rule);
    Trial trial = oracle.answer(question);
    Map<String, Object> json = trial.json();
    if (question.kind() == ModelQuestion.Kind.CHOICE) {
      json.put("choices", question.choices());
    }
    return withFee(json, Shown.allowed(question) + "\n" + trial.text(), question);
  }

  Report score(List<QuestionFile.Case> cases) {
    Score score = new Score();
    int tried = 0;
    long saidNs = System.nanoTime();
    for (QuestionFile.Case each : cases) {
      score.add(each, value(each, score));
      tried++;
      if (System.nanoTime() - saidNs > PROGRESS_INTERVAL.toNanos()) {
        progress.accept(
            "Tried %d of %d questions: %s.".formatted(tried, cases.size(), score.counts()));
        saidNs = System.nanoTime();
      }
    }
    Map<String, Object> json = score.json();
    json.put("model", model.hex());
    return new Report(json, score.text());
  }

  /** A file has no questions that ask for a text. */
  private Trial.Value value(QuestionFile.Case asked, Score soFar) {
    try {
      return (Trial.Value) oracle.answer(QuestionOptions.addressed(asked.question(), model, rule));
    } catch (ConsumerException refused) {
      progress.accept("The trial stopped at " + asked.place() + ". Before it:\n" + soFar.text());
      throw refused;
    }
  }

  private Report withFee(Map<String, Object> json, String text, ModelQuestion question) {
    json.put("model", model.hex());
    if (router.isEmpty() || router.get().isRefused(model)) {
      return new Report(json, text);
    }
    BigInteger fee = router.get().feeOf(question);
    json.put("fee", fee.toString());
    return new Report(
        json,
        text + "\n" + Shown.row("fee", Amounts.dollars(fee) + " on chain. Nothing was paid."));
  }

  @Override
  public void close() {
    oracle.close();
  }
}
