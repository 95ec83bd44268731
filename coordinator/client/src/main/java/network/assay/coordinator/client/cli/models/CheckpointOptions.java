package network.assay.coordinator.client.cli.models;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.service.cli.OptionHeading;
import network.assay.oracle.models.listing.EngineSetup;
import network.assay.oracle.models.listing.ListingOptions;
import picocli.CommandLine.Option;

/** The options that describe and calibrate a checkpoint. */
@OptionHeading("Checkpoints")
final class CheckpointOptions {
  @Option(
      names = "--tool-parser",
      paramLabel = "NAME",
      description =
          "vLLM's tool parser for a checkpoint, or none. Default: that of the model's family.")
  private Optional<String> toolParser = Optional.empty();

  @Option(
      names = "--reasoning-parser",
      paramLabel = "NAME",
      description =
          "vLLM's reasoning parser for a checkpoint, or none. Default: that of the model's family.")
  private Optional<String> reasoningParser = Optional.empty();

  @Option(
      names = "--vllm-flags",
      paramLabel = "FLAGS",
      description =
          "Flags for every vLLM that the calibration starts, such as --vllm-flags=\"-tp 8\".")
  private String flags = "";

  @Option(
      names = "--also",
      paramLabel = "FLAGS",
      description =
          "Another honest way to run the model, which the tier full must allow. Can be repeated. Without it, a large model also runs with an FP8 cache, which counts as reduced.")
  private List<String> honestSetups = new ArrayList<>();

  @Option(
      names = "--context",
      paramLabel = "TOKENS",
      description =
          "Compare vLLM with the reference server on a text of nearly this length, at least 4500. Oracles with a reference server audit no longer text. Default: what fits the GPU, up to 262144, and 4500 on a CPU.")
  private Optional<Integer> contextTokens = Optional.empty();

  @Option(
      names = "--text-only",
      description =
          "List a model that can read images for text alone, so that a reference server can audit it.")
  private boolean isTextOnly;

  @Option(
      names = "--control",
      paramLabel = "MODEL",
      description =
          "Also measure this published cheaper copy, such as one in NVFP4: HUB_ID[@REVISION] or a folder. Can be given twice.")
  private List<String> controls = new ArrayList<>();

  ListingOptions listing() {
    return new ListingOptions(
        toolParser,
        reasoningParser,
        EngineSetup.honest(flags).flags(),
        List.copyOf(honestSetups),
        ListingOptions.installedProgram(),
        contextTokens,
        isTextOnly,
        List.copyOf(controls));
  }

  /** Whether any is given, which makes sense only for a checkpoint. */
  boolean isGiven() {
    return toolParser.isPresent() || reasoningParser.isPresent() || isTextOnly || calibrates();
  }

  /** Whether any is given that only a calibration uses. */
  boolean calibrates() {
    return contextTokens.isPresent()
        || !controls.isEmpty()
        || !flags.isEmpty()
        || !honestSetups.isEmpty();
  }
}
