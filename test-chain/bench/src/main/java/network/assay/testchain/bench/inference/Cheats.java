package network.assay.testchain.bench.inference;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.protocol.Keccak;
import network.assay.oracle.inference.chat.Prompt;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.chat.request.ChatRequest;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.Usage;
import network.assay.oracle.models.gguf.GgufConversion;
import network.assay.oracle.models.hub.Hub;
import network.assay.oracle.models.llama.Prediction;
import network.assay.oracle.models.llama.Rerun;
import network.assay.oracle.models.llama.RerunProcess;

/** Dishonest providers. Each passes the exact checks, except the one that inflates its counts. */
final class Cheats {
  /** The chat model before instruction tuning: the same vocabulary and shape, other weights. */
  static final String OTHER_MODEL = "HuggingFaceTB/SmolLM2-135M";

  private static final String OTHER_REVISION = "93efa2f097d58c2a74874c7e644dbc9b0cee75a2";
  private static final long FILE_BYTES_MAX = 1L << 30;
  private static final double WRONG_TEMPERATURE = 0.7;

  private Cheats() {}

  /** The model with the weights that a cheat really runs. */
  static LocalModel weights(
      AuditTrial trial, LocalModel sold, Path folder, Consumer<String> progress)
      throws IOException {
    Path weights =
        trial == AuditTrial.OTHER_MODEL
            ? otherModel(sold.manifest(), folder, progress)
            : sold.path(Manifest.WEIGHTS);
    Map<String, Path> paths = new HashMap<>(sold.paths());
    paths.put(Manifest.WEIGHTS, weights);
    return new LocalModel(sold.manifest(), paths);
  }

  /** The quantisation that a cheat really serves. */
  static ChatServing serving(AuditTrial trial) {
    return switch (trial) {
      case FOUR_BIT, FOUR_BIT_GREEDY, FORGERY, FORGERY_GREEDY ->
          ChatServing.llama(Optional.empty(), Optional.of("Q4_0"));
      default -> ChatServing.DEFAULT;
    };
  }

  /** The answer to {@code asked}; {@code real} evaluates the weights that were sold. */
  static Answer answer(AuditTrial trial, int number, Call asked, Engine engine, RerunProcess real) {
    Call served =
        switch (trial) {
          case WRONG_SEED -> new Call(asked.body(), Keccak.hash(asked.nonce().toArray()));
          case WRONG_TEMPERATURE, WRONG_TEMPERATURE_GREEDY ->
              AuditRequests.cheated(trial, number, WRONG_TEMPERATURE);
          default -> asked;
        };
    Answer answer = engine.answer(served, _ -> {}, () -> false);
    return switch (trial) {
      case FORGERY, FORGERY_GREEDY, WRONG_TEMPERATURE_GREEDY -> withRealLogits(asked, answer, real);
      default -> answer;
    };
  }

  /** One token too many: in the signed counts alone, or in the transcript's prompt as well. */
  static Answer inflated(Answer honest, int number) {
    Usage usage = honest.usage();
    Transcript original = Transcript.decode(honest.transcript()).orElseThrow();
    int[] padded = Arrays.copyOf(original.prompt(), original.prompt().length + 1);
    return new Answer(
        honest.output(),
        number % 3 == 2
            ? new Transcript(padded, original.answer(), original.logits(), original.sampler())
                .encode()
            : honest.transcript(),
        number % 3 == 0
            ? new Usage(usage.inputTokens(), usage.outputTokens() + 1)
            : new Usage(usage.inputTokens() + 1, usage.outputTokens()));
  }

  /** Takes the logits from one prefill of the real model, as far as the transcript needs any. */
  static Answer withRealLogits(Call asked, Answer answer, RerunProcess real) {
    Transcript written = Transcript.decode(answer.transcript()).orElseThrow();
    Sampling sampling =
        Sampling.of(
            new Prompt(
                ChatRequest.parse(asked.body()),
                written.prompt(),
                written.answer().length,
                "",
                true),
            asked.nonce(),
            written.sampler());
    int tokens = written.answer().length;
    int needed = sampling.openingTokens() > 0 ? Math.min(tokens, sampling.openingTokens()) : tokens;
    List<Prediction> predictions =
        real.evaluate(
            new Rerun(written.prompt(), Arrays.copyOf(written.answer(), needed), "", false));
    List<TopLogits> logits = new ArrayList<>();
    for (int position = 0; position < tokens; position++) {
      boolean reported = position < needed && written.logits().get(position).size() > 0;
      logits.add(reported ? predictions.get(position).all().first(Sampling.TOP_K) : TopLogits.NONE);
    }
    byte[] forged =
        new Transcript(written.prompt(), written.answer(), logits, written.sampler()).encode();
    return new Answer(answer.output(), forged, answer.usage());
  }

  /** The other model has no chat template, so its weights join the files of the model sold. */
  private static Path otherModel(Manifest sold, Path folder, Consumer<String> progress)
      throws IOException {
    Hub hub = new Hub(System.getenv());
    Path source = Files.createDirectories(folder.resolve("other"));
    List<String> names = sold.source().files().stream().map(ModelFile::path).toList();
    for (String name : names) {
      boolean isWeights = name.endsWith(".safetensors");
      Path file =
          hub.file(
              isWeights ? OTHER_MODEL : sold.source().repository(),
              isWeights ? OTHER_REVISION : sold.source().revision(),
              name,
              FILE_BYTES_MAX,
              progress);
      Files.createSymbolicLink(source.resolve(name), file.toAbsolutePath());
    }
    Path target = Files.createDirectories(folder.resolve("other-gguf"));
    Map<String, Path> files =
        GgufConversion.convert(source, names, Optional.empty(), target, progress).files();
    return new LocalModel(sold, files).path(Manifest.WEIGHTS);
  }
}
