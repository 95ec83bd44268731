package network.assay.oracle.models.listing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.service.CacheFiles;
import network.assay.oracle.inference.files.DiskSpace;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.checkpoint.ServeCommand;
import network.assay.oracle.models.vllm.VllmProcess;
import tools.jackson.databind.json.JsonMapper;

/**
 * One way to run a checkpoint with stock vLLM.
 *
 * @param flags added to {@code vllm serve}
 * @param rounding applied to a copy of the weights
 */
public record EngineSetup(
    String name, List<String> flags, Optional<WeightEdit> rounding, boolean fewerExperts) {
  public static final EngineSetup PUBLISHED = honest("");
  public static final EngineSetup FLOAT32 = honest("--dtype float32");
  public static final EngineSetup FOUR_BIT =
      new EngineSetup("4-bit weights", List.of(), Optional.of(Rounding.FOUR_BIT), false);
  public static final EngineSetup SIX_BIT =
      new EngineSetup("6-bit weights", List.of(), Optional.of(Rounding.SIX_BIT), false);
  public static final EngineSetup FP8 =
      new EngineSetup("FP8 weights", List.of(), Optional.of(Rounding.FP8), false);
  public static final EngineSetup FEWER_EXPERTS =
      new EngineSetup("a quarter fewer experts", List.of(), Optional.empty(), true);

  static final EngineSetup FOUR_BIT_EXPERTS =
      new EngineSetup("4-bit experts", List.of(), Optional.of(Rounding.FOUR_BIT_EXPERTS), false);

  /** Stands in for another model with the same tokenizer. */
  static final EngineSetup FEWER_LAYERS =
      new EngineSetup(
          "an eighth fewer layers", List.of(), Optional.of(Pruning.EVERY_EIGHTH_LAYER), false);

  /** The published weights with these flags. */
  public static EngineSetup honest(String flags) {
    return new EngineSetup(
        flags.isBlank() ? "default flags" : flags.strip(),
        Pattern.compile("\\s+").splitAsStream(flags).filter(word -> !word.isEmpty()).toList(),
        Optional.empty(),
        false);
  }

  /** The control with cheaper weights. Refuses a format for which there is none. */
  static EngineSetup fewerBits(ModelConfig config) {
    return PackedRounding.of(config.quantization())
        .map(packed ->
            new EngineSetup(
                packed.remainingBits() + "-bit weights", List.of(), Optional.of(packed), false))
        .orElse(FOUR_BIT);
  }

  /** These weights with another set-up's flags. */
  public EngineSetup like(EngineSetup other) {
    return new EngineSetup(name, other.flags, rounding, fewerExperts);
  }

  /**
   * Starts the engine with an oracle's flags, which also suit a provider.
   *
   * @param files the whole checkpoint, by relative path
   * @param folder is replaced by the engine's copy of the checkpoint, and holds its log
   */
  public VllmProcess start(
      ListingOptions options, Map<String, Path> files, Path folder, int contextTokens) {
    Path model = stage(files, folder);
    List<String> command =
        new ArrayList<>(
            List.of(
                options.program().orElseThrow().toString(),
                "serve",
                model.toString(),
                "--served-model-name",
                "model",
                "--max-model-len",
                Integer.toString(contextTokens)));
    ModelConfig config =
        new ModelConfig(JsonMapper.shared().readTree(model.resolve(PublishedFiles.CONFIG)));
    Map<String, String> variables = new HashMap<>(environment());
    variables.putAll(ServeCommand.exactVariables(config.architecture(), config.precision()));
    Stream.of(
            ServeCommand.ORACLE_FLAGS,
            ServeCommand.exactFlags(config.architecture()),
            options.engineArguments(),
            flags)
        .forEach(command::addAll);
    if (options.isTextOnly()) {
      command.add("--language-model-only");
    }
    return VllmProcess.start(command, VllmProcess.ANY_PORT, variables, folder.resolve("vllm.log"));
  }

  /** An operator who has set one of these variables runs vLLM across several hosts. */
  private static Map<String, String> environment() {
    return Collections.disjoint(System.getenv().keySet(), ServeCommand.LOOPBACK.keySet())
        ? ServeCommand.LOOPBACK
        : Map.of();
  }

  /** Returns a folder inside the given one, with this set-up's copy of the checkpoint. */
  public Path stage(Map<String, Path> files, Path folder) {
    Path model = folder.resolve("model");
    try {
      CacheFiles.deleteTree(model);
      for (Map.Entry<String, Path> file : files.entrySet()) {
        CacheFiles.createParent(model.resolve(file.getKey()));
        stageFile(files, file.getKey(), model.resolve(file.getKey()));
      }
      return model;
    } catch (IOException e) {
      throw new ModelException("Cannot prepare the checkpoint in " + model + ": " + e, e);
    }
  }

  private void stageFile(Map<String, Path> files, String name, Path target) throws IOException {
    Path published = Objects.requireNonNull(files.get(name)).toRealPath();
    boolean isWeights = name.endsWith(".safetensors");
    if (rounding.isPresent() && isWeights && rounding.get().changes(published)) {
      requireRoom(published, target);
      rounding.get().copy(published, target);
    } else if (fewerExperts && isWeights && ExpertTables.areIn(published)) {
      requireRoom(published, target);
      ExpertTables.copy(published, target, withFewerExperts(files).experts());
    } else if (fewerExperts && name.equals(PublishedFiles.CONFIG)) {
      JsonMapper.shared().writeValue(target, withFewerExperts(files).json());
    } else {
      Files.createSymbolicLink(target, published);
    }
  }

  private static void requireRoom(Path published, Path target) throws IOException {
    DiskSpace.require(Objects.requireNonNull(target.getParent()), Files.size(published));
  }

  private static ModelConfig withFewerExperts(Map<String, Path> files) {
    Path file = Objects.requireNonNull(files.get(PublishedFiles.CONFIG));
    return new ModelConfig(new ModelConfig(JsonMapper.shared().readTree(file)).withFewerExperts());
  }

  /** Whether rounding changes any weights. It reads only the files' headers. */
  boolean changes(Map<String, Path> files) {
    return files.entrySet().stream()
        .filter(file -> file.getKey().endsWith(".safetensors"))
        .anyMatch(file -> rounding.orElseThrow().changes(file.getValue()));
  }

  void requireEffect(Map<String, Path> files) {
    if (!changes(files)) {
      throw new ModelException(
          "This checkpoint cannot be listed: Assay does not know how its matrices are stored, so it cannot compare them with %s. Choose another quantisation of the model."
              .formatted(name));
    }
  }
}
