package network.assay.oracle.models.listing;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import network.assay.contracts.service.CacheFiles;

/**
 * A lister's choices for a checkpoint.
 *
 * @param toolParser overrides the model family's; "none" for none
 * @param engineArguments for every {@code vllm serve}, such as the tensor-parallel size
 * @param honestSetups further flags with which an honest provider may run, one string for each
 *     set-up
 * @param program {@code vllm}, or another program with its arguments
 * @param contextTokens the longest text on which vLLM and the reference server are compared
 */
public record ListingOptions(
    Optional<String> toolParser,
    Optional<String> reasoningParser,
    List<String> engineArguments,
    List<String> honestSetups,
    Optional<Path> program,
    Optional<Integer> contextTokens) {
  public ListingOptions(
      Optional<String> toolParser,
      Optional<String> reasoningParser,
      List<String> engineArguments,
      List<String> honestSetups,
      Optional<Path> program) {
    this(toolParser, reasoningParser, engineArguments, honestSetups, program, Optional.empty());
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
        contextTokens);
  }

  Parsers override(Parsers family) {
    UnaryOperator<String> name = chosen -> chosen.equals("none") ? "" : chosen;
    return new Parsers(
        toolParser.map(name).orElse(family.tool()),
        reasoningParser.map(name).orElse(family.reasoning()));
  }
}
