package network.assay.coordinator.client.cli.request;

import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.protocol.work.Passages;
import network.assay.contracts.service.cli.OptionHeading;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.text.TextInput;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A text to embed, as options. */
@OptionHeading("Embeddings")
final class TextOptions {
  @Option(
      names = "--text",
      paramLabel = "FILE",
      description = "Text to embed, at most 16 MiB. 'run' splits a large text into several jobs.")
  private @Nullable Path file;

  @Option(
      names = "--split",
      paramLabel = "paragraphs|lines",
      description =
          "What makes a passage. One above 600 characters is cut. Default: paragraphs, which "
              + "blank lines separate.")
  private TextInput.@Nullable Split split;

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      description =
          "The text's encoding, such as Shift_JIS. Default: detect UTF-8, UTF-16 and Windows-1252.")
  private @Nullable Charset encoding;

  Optional<Path> file() {
    return Optional.ofNullable(file);
  }

  TextInput read(Path text, Consumer<String> say) {
    if (Files.notExists(text)) {
      throw new ConsumerException(
          "CANNOT_READ",
          "Cannot read %s: there is no such file. Save the text in a file, and give its path."
              .formatted(text));
    }
    if (Files.isDirectory(text)) {
      throw new ConsumerException(
          "CANNOT_READ",
          "%s is a folder, and --text takes one file. Join its texts into one file first."
              .formatted(text));
    }
    TextInput input =
        TextInput.read(
            text,
            split == null ? TextInput.Split.PARAGRAPHS : split,
            Optional.ofNullable(encoding));
    input
        .guessed()
        .ifPresent(charset ->
            say.accept(
                "%s is not UTF-8, and was read as %s. If that is wrong, add --encoding NAME."
                    .formatted(text, charset.name())));
    return input;
  }

  /** Says how the text was divided, and why that may not be what the user expects. */
  String describe(TextInput input) {
    int count = input.passages().size();
    String summary =
        "The text has %d passage%s in %d line%s%s."
            .formatted(
                count,
                count == 1 ? "" : "s",
                input.lines(),
                input.lines() == 1 ? "" : "s",
                input.parts().size() == 1 ? "" : ", and needs " + input.parts().size() + " jobs");
    if (count > input.lines()) {
      return summary + " Passages are cut at " + Passages.PASSAGE_CODE_POINTS_MAX + " characters.";
    }
    return split == null && count < input.lines()
        ? summary + " Blank lines separate passages; --split lines makes each line one."
        : summary;
  }
}
