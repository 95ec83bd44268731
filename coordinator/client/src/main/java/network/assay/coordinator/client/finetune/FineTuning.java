package network.assay.coordinator.client.finetune;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.contracts.service.CacheFiles;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.finetune.internal.ExampleTokenizer;
import network.assay.coordinator.client.finetune.internal.TokenPreview;
import network.assay.coordinator.client.finetune.internal.TrainingData;
import network.assay.coordinator.client.program.ProgramMarket;
import network.assay.coordinator.client.program.ProgramRun;
import network.assay.oracle.inference.catalog.ProgramCatalog;
import network.assay.oracle.inference.manifest.ModelException;

/**
 * One fine-tuning, divided into units and jobs.
 *
 * @param tokens of all training examples, after cutting
 */
public record FineTuning(
    ProgramManifest program,
    List<String> train,
    List<String> validation,
    Settings settings,
    long tokens) {
  /** A model's program has this before the model's name. */
  public static final String PREFIX = "lora:";

  private static final int UNITS_MAX = 100_000;

  /** The consumer's choices. */
  public record Settings(int epochs, int batchSize, double learningRate, int maxTokens, int seed) {
    public static final Settings DEFAULT = new Settings(3, 4, 2e-4, 1_024, 0);

    public Settings {
      within("number of epochs", epochs, "1", "100");
      within("batch size", batchSize, "1", "64");
      within("learning rate", learningRate, "0.000001", "0.002");
      within("token limit", maxTokens, "16", "8192");
      within("seed", seed, "0", "2147483647");
    }
  }

  /** The program that tunes a model. */
  public static ProgramManifest program(ProgramMarket market, String model) {
    List<ProgramManifest> listed = ProgramCatalog.listed(market.contracts());
    return listed.stream()
        .filter(ProgramCatalog.matching(PREFIX + model))
        .findFirst()
        .orElseThrow(() ->
            new ConsumerException(
                "UNKNOWN_PROGRAM",
                "This network does not tune \"%s\" yet. It tunes: %s. A provider can add any listed model with assay agent measure-lora; on a development network, use devnet up --fine-tuning --model."
                    .formatted(
                        model,
                        listed.stream()
                            .map(ProgramManifest::name)
                            .filter(name -> name.startsWith(PREFIX))
                            .map(name -> name.substring(PREFIX.length()))
                            .limit(20)
                            .toList())));
  }

  /**
   * Checks that the model can learn the data, and tells the consumer what it will learn. Nothing is
   * paid yet.
   */
  public static FineTuning plan(
      ProgramManifest program,
      TrainingData train,
      Optional<TrainingData> validation,
      Settings settings,
      Consumer<String> say) {
    train.notices().forEach(say);
    TokenPreview preview = preview(program, train, settings, say);
    preview.notices(settings.maxTokens).forEach(say);
    validation.ifPresent(data -> {
      data.notices().forEach(say);
      var _ = preview(program, data, settings, _ -> {});
    });
    return new FineTuning(
        program,
        train.lines(),
        validation.map(TrainingData::lines).orElse(List.of()),
        settings,
        preview.tokens());
  }

  private static TokenPreview preview(
      ProgramManifest program, TrainingData data, Settings settings, Consumer<String> say) {
    if (program.model().isEmpty()) {
      for (TrainingData.Feature feature : TrainingData.Feature.values()) {
        data.requireWithout(
            feature,
            "This network's program is from release 0.3.0, and learns neither plain text, tools nor reasoning.");
      }
      say.accept(
          "The token counts are estimates, and a long example always loses its start: the program is from release 0.3.0.");
      return TokenPreview.estimate(data.lines(), settings.maxTokens);
    }
    if ("no".equals(program.about().get("tools"))) {
      data.requireWithout(
          TrainingData.Feature.TOOLS,
          "It has tools, but the model's chat template has no format for them.");
    }
    try {
      return ExampleTokenizer.preview(program, data, settings.maxTokens, say);
    } catch (IOException | ModelException e) {
      say.accept(
          "The token counts are estimates, and the template is not checked. That needs Python 3 with venv, and the model hub: "
              + e.getMessage());
      return TokenPreview.estimate(data.lines(), settings.maxTokens);
    }
  }

  private static void within(String name, double value, String min, String max) {
    if (!(value >= Double.parseDouble(min) && value <= Double.parseDouble(max))) {
      throw new ConsumerException(
          "INVALID_SPEC", "The %s must be from %s to %s.".formatted(name, min, max));
    }
  }

  private long about(String key) {
    String value = program.about().getOrDefault(key, "");
    if (!value.matches("\\d{1,12}")) {
      throw new ConsumerException(
          "INVALID_PROGRAM", "The program's manifest lacks about." + key + ".");
    }
    return Long.parseLong(value);
  }

  private long tokensPerStep() {
    return settings.batchSize * Math.max(1, tokens / train.size());
  }

  private long steps() {
    return Math.ceilDiv((long) train.size() * settings.epochs, settings.batchSize);
  }

  /** With fewer than four steps, a checkpoint would cost much of a unit's time. */
  public int stepsPerUnit() {
    long fitting = about("tokensPerUnit") / tokensPerStep();
    if (fitting == 0) {
      throw new ConsumerException(
          "INPUT_SIZE",
          "A batch has about %d tokens, but the program takes %d. Lower the batch size or the token limit."
              .formatted(tokensPerStep(), about("tokensPerUnit")));
    }
    return (int) Math.min(fitting, Math.clamp(steps() / program.unitsMax(), 4, 16));
  }

  /** The steps are rounded up to whole units. */
  public int units() {
    long units = Math.ceilDiv(steps(), stepsPerUnit());
    within("number of checkpoints", (double) units, "1", "" + UNITS_MAX);
    return (int) units;
  }

  /** The tokens of all steps, from the mean length of the examples. */
  public long trainedTokens() {
    return tokensPerStep() * stepsPerUnit() * units();
  }

  public int unitsPerJobMax() {
    return Math.clamp(
        about("tokensPerJob") / tokensPerStep() / stepsPerUnit(),
        1,
        Math.min(units(), program.unitsMax()));
  }

  /** Trains or continues, and writes the PEFT adapter into the folder. */
  public void run(
      ProgramMarket market,
      int unitsPerJob,
      BigInteger priceMax,
      Path folder,
      ProgramRun.Owner owner)
      throws IOException {
    Map<String, Object> chosen =
        new TreeMap<>(
            Map.of(
                "learning_rate",
                settings.learningRate,
                "batch_size",
                settings.batchSize,
                "steps_per_unit",
                stepsPerUnit(),
                "max_tokens",
                settings.maxTokens,
                "seed",
                settings.seed));
    SortedMap<String, Path> data = new TreeMap<>();
    for (var file :
        Map.of(
                "train.jsonl",
                train,
                "validation.jsonl",
                validation,
                "settings.json",
                List.of(CoordinatorApi.JSON.writeValueAsString(chosen)))
            .entrySet()) {
      Path path = folder.resolve("orders").resolve(file.getKey());
      CacheFiles.write(path, String.join("\n", file.getValue()).getBytes(UTF_8));
      data.put(file.getKey(), path);
    }
    Path checkpoint =
        new ProgramRun(
                market,
                new ProgramRun.Work(program, data, 0, units(), unitsPerJob, priceMax),
                folder,
                owner)
            .run()
            .getFirst();
    Adapter.extract(checkpoint, model(), revision(), folder);
  }

  String model() {
    return program.about().getOrDefault("model", "");
  }

  String revision() {
    return program.about().getOrDefault("revision", "main");
  }
}
