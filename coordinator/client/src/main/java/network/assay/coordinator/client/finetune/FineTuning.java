package network.assay.coordinator.client.finetune;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.contracts.support.AtomicWriter;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.program.ProgramMarket;
import network.assay.coordinator.client.program.ProgramRun;
import network.assay.oracle.inference.catalog.ProgramCatalog;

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

  /** Estimates three bytes a token, in which the JSON syntax stands for the chat template. */
  public FineTuning(
      ProgramManifest program, List<String> train, List<String> validation, Settings settings) {
    this(
        program,
        train,
        validation,
        settings,
        train.stream()
            .mapToLong(line -> Math.min(settings.maxTokens, line.getBytes(UTF_8).length / 3))
            .sum());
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

  /** The most units that the program allows in one job. */
  public int unitsPerJob() {
    return Math.clamp(
        about("tokensPerJob") / tokensPerStep() / stepsPerUnit(),
        1,
        Math.min(units(), program.unitsMax()));
  }

  /** The fewest jobs that the training needs. */
  public int jobs() {
    return Math.ceilDiv(units(), unitsPerJob());
  }

  /** Trains in as few jobs as possible. */
  public void run(ProgramMarket market, BigInteger priceMax, Path folder, ProgramRun.Owner owner)
      throws IOException {
    run(market, unitsPerJob(), priceMax, folder, owner);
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
      AtomicWriter.CACHE.write(path, String.join("\n", file.getValue()).getBytes(UTF_8));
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

  /** The base model as {@code HUB_ID@REVISION}. */
  String base() {
    return model() + "@" + revision();
  }

  String revision() {
    return program.about().getOrDefault("revision", "main");
  }
}
