package network.assay.oracle.models.listing;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import network.assay.contracts.service.CacheFiles;
import network.assay.oracle.inference.manifest.ModelException;

/**
 * A lister's choices for a checkpoint.
 *
 * @param toolParser overrides the model family's; "none" for none
 * @param engineArguments for every {@code vllm serve}, such as the tensor-parallel size
 * @param honestSetups further flags with which an honest provider may run, one string for each
 *     set-up
 * @param program {@code vllm}, or another program with its arguments
 * @param contextTokens the longest text on which vLLM and the reference server are compared
 * @param isTextOnly whether to list a model that can read images for text alone
 * @param controls published cheaper copies to measure, as folders or {@code HUB_ID[@REVISION]}
 */
public record ListingOptions(
    Optional<String> toolParser,
    Optional<String> reasoningParser,
    List<String> engineArguments,
    List<String> honestSetups,
    Optional<Path> program,
    Optional<Integer> contextTokens,
    boolean isTextOnly,
    List<String> controls) {
  /** A receipt names up to six controls, of which calibration makes four. */
  private static final int CONTROLS_MAX = 2;

  public ListingOptions {
    if (controls.size() > CONTROLS_MAX) {
      throw new ModelException(
          "A calibration takes at most " + CONTROLS_MAX + " published controls.");
    }
  }

  public ListingOptions(
      Optional<String> toolParser,
      Optional<String> reasoningParser,
      List<String> engineArguments,
      List<String> honestSetups,
      Optional<Path> program) {
    this(
        toolParser,
        reasoningParser,
        engineArguments,
        honestSetups,
        program,
        Optional.empty(),
        false,
        List.of());
  }

  public static ListingOptions defaults() {
    return new ListingOptions(
        Optional.empty(), Optional.empty(), List.of(), List.of(), installedProgram());
  }

  /** The program in {@code ASSAY_VLLM}, or else {@code vllm} on the PATH. */
  public static Optional<Path> installedProgram() {
    return CacheFiles.variable(System.getenv(), "ASSAY_VLLM")
        .map(Path::of)
        .or(() ->
            Pattern.compile(File.pathSeparator)
                .splitAsStream(System.getenv().getOrDefault("PATH", ""))
                .map(folder -> Path.of(folder, "vllm"))
                .filter(Files::isExecutable)
                .findFirst());
  }

  public ListingOptions running(Path other) {
    return new ListingOptions(
        toolParser,
        reasoningParser,
        engineArguments,
        honestSetups,
        Optional.of(other),
        contextTokens,
        isTextOnly,
        controls);
  }

  public ListingOptions forTextOnly() {
    return new ListingOptions(
        toolParser,
        reasoningParser,
        engineArguments,
        honestSetups,
        program,
        contextTokens,
        true,
        controls);
  }

  Parsers override(Parsers family) {
    UnaryOperator<String> name = chosen -> chosen.equals("none") ? "" : chosen;
    return new Parsers(
        toolParser.map(name).orElse(family.tool()),
        reasoningParser.map(name).orElse(family.reasoning()));
  }

  /** The options that a suggested command must repeat, each after a space. */
  public String flags() {
    return (isTextOnly ? " --text-only" : "")
        + controls.stream().map(copy -> " --control " + copy).collect(Collectors.joining());
  }
}
