package network.assay.testchain.bench.busy.standin;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.files.FileHashes;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.inference.manifest.ModelKind;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.models.checkpoint.CheckpointSettings;
import network.assay.oracle.models.checkpoint.LongSample;
import network.assay.oracle.models.checkpoint.ReferenceLogits;
import network.assay.oracle.models.checkpoint.RendererProbe;
import network.assay.oracle.models.vllm.Renderer;
import network.assay.oracle.models.vllm.RendererInstallation;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The listing of {@link WordModel}: a checkpoint with ratio limits. */
public final class WordCheckpoint {
  public static final String NAME = "stand-in";

  private static final RatioLimits LIMITS = new RatioLimits(WordModel.NOISE, 1.6, 5, true);
  private static final int LONG_SAMPLE_LINES = 280;

  private WordCheckpoint() {}

  /** Puts the files into a model store, and returns the manifest. The weights hold no tensor. */
  public static Manifest create(Path store) throws IOException {
    ModelFile config = add(store, "config.json", "{}");
    ModelFile tokenizer = add(store, "tokenizer.json", tokenizer().toString());
    ModelFile shard = add(store, "model.safetensors", "no weights");
    ModelFile weights = add(store, "weights.sha256", shard.sha256() + "  " + shard.path() + "\n");
    return new Manifest(
        NAME,
        ModelKind.CHECKPOINT.id(),
        "bf16",
        WordModel.CONTEXT_TOKENS,
        new Manifest.Source("", "", List.of(config, tokenizer, shard)),
        Map.of(Manifest.TOKENIZER, tokenizer, Manifest.WEIGHTS, weights),
        settings().toMap(),
        bands(),
        calibration());
  }

  private static ModelFile add(Path store, String name, String content) throws IOException {
    Path files = Files.createDirectories(store.resolve("sha256"));
    Path written = Files.writeString(files.resolve(name), content);
    ModelFile file = FileHashes.describe(name, written);
    Files.move(written, files.resolve(file.sha256()));
    return file;
  }

  private static ObjectNode tokenizer() {
    ObjectNode tokenizer =
        JsonMapper.shared()
            .readValue(
                """
                {"version": "1.0",
                 "added_tokens": [{"id": 0, "content": "<end>", "special": true, "single_word": false,
                                   "lstrip": false, "rstrip": false, "normalized": false}],
                 "pre_tokenizer": {"type": "Metaspace", "replacement": "▁", "prepend_scheme": "always"},
                 "model": {"type": "WordLevel", "unk_token": "▁aaa", "vocab": {"<end>": 0}}}
                """,
                ObjectNode.class);
    ObjectNode vocabulary = tokenizer.withObject("/model/vocab");
    for (int token = 1; token < WordModel.VOCABULARY_SIZE; token++) {
      vocabulary.put(WordModel.text(IntStream.of(token)).replace(' ', '▁'), token);
    }
    return tokenizer;
  }

  private static CheckpointSettings settings() {
    try (StandInRenderer renderer = new StandInRenderer()) {
      return new CheckpointSettings(
          RendererInstallation.VERSION,
          RendererProbe.of(new Renderer(renderer::url, Duration.ofMinutes(1))).hash(),
          "hermes",
          "",
          LocalDate.EPOCH,
          JsonMapper.shared().createObjectNode(),
          WordModel.VOCABULARY_SIZE,
          List.of(WordModel.END),
          List.of(),
          OptionalInt.empty(),
          0);
    }
  }

  private static Map<String, Double> bands() {
    Map<String, Double> bands = new HashMap<>(LIMITS.toBands());
    bands.put(Manifest.DISTANCE, 0.3);
    bands.put(RatioLimits.EXCESS, 8.0);
    bands.put(RatioLimits.CONTEXT, (double) WordModel.CONTEXT_TOKENS);
    return bands;
  }

  private static Map<String, String> calibration() {
    var longSample =
        new LongSample(LONG_SAMPLE_LINES, greedyAnswer(LongSample.POSITIONS), WordModel.NOISE);
    var samples =
        Collections.nCopies(ReferenceLogits.SAMPLES, greedyAnswer(ReferenceLogits.POSITIONS));
    Map<String, String> entries = new HashMap<>(longSample.toEntries());
    entries.put(ReferenceLogits.KEY, new ReferenceLogits(samples).encode());
    return entries;
  }

  private static ReferenceLogits.Sample greedyAnswer(int tokens) {
    List<TopLogits> rows =
        IntStream.range(0, tokens)
            .mapToObj(at -> WordModel.logits(at, WordModel.Precision.FLOAT32))
            .toList();
    return new ReferenceLogits.Sample(rows.stream().mapToInt(row -> row.ids()[0]).toArray(), rows);
  }
}
