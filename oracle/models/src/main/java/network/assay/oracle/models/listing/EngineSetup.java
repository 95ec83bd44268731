package network.assay.oracle.models.listing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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
    String name, List<String> flags, Optional<Rounding> rounding, boolean fewerExperts) {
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

  /** The published weights with these flags. */
  public static EngineSetup honest(String flags) {
    return new EngineSetup(
        flags.isBlank() ? "default flags" : flags.strip(),
        Pattern.compile("\\s+").splitAsStream(flags).filter(word -> !word.isEmpty()).toList(),
        Optional.empty(),
        false);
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
    String architecture =
        new ModelConfig(JsonMapper.shared().readTree(model.resolve(PublishedFiles.CONFIG)))
            .architecture();
    Stream.of(
            ServeCommand.ORACLE_FLAGS,
            ServeCommand.exactFlags(architecture),
            options.engineArguments(),
            flags)
        .forEach(command::addAll);
    return VllmProcess.start(command, VllmProcess.ANY_PORT, Map.of(), folder.resolve("vllm.log"));
  }

  /** Returns a folder inside the given one, with this set-up's copy of the checkpoint. */
  public Path stage(Map<String, Path> files, Path folder) {
    Path model = folder.resolve("model");
    try {
      CacheFiles.deleteTree(model);
      for (Map.Entry<String, Path> file : files.entrySet()) {
        CacheFiles.createParent(model.resolve(file.getKey()));
        stage(file.getKey(), file.getValue().toRealPath(), model.resolve(file.getKey()));
      }
      return model;
    } catch (IOException e) {
      throw new ModelException("Cannot prepare the checkpoint in " + model + ": " + e, e);
    }
  }

  private void stage(String name, Path published, Path target) throws IOException {
    if (rounding.isPresent() && name.endsWith(".safetensors")) {
      DiskSpace.require(Objects.requireNonNull(target.getParent()), Files.size(published));
      rounding.get().copy(published, target);
    } else if (fewerExperts && name.equals(PublishedFiles.CONFIG)) {
      JsonMapper.shared()
          .writeValue(
              target, new ModelConfig(JsonMapper.shared().readTree(published)).withFewerExperts());
    } else {
      Files.createSymbolicLink(target, published);
    }
  }
}
