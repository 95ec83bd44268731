package network.assay.oracle.models.checkpoint;

import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.models.vllm.RendererSetup;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a checkpoint's manifest pins besides its files.
 *
 * @param renderer the version of vLLM that renders and parses
 * @param rendering a hash of what that renderer makes of fixed conversations
 * @param toolParser vLLM's name for it; empty for none
 * @param date what the template takes for today
 * @param sampling the defaults of generation_config.json, as the fields of a request
 * @param markers added tokens that the template uses although the tokenizer does not call them
 *     special
 * @param separator a special token that the template never writes; see {@link ControlTokens}
 * @param experts how many experts each token uses; 0 for a dense model
 */
public record CheckpointSettings(
    String renderer,
    String rendering,
    String toolParser,
    String reasoningParser,
    LocalDate date,
    ObjectNode sampling,
    int vocabularySize,
    List<Integer> endTokens,
    List<Integer> markers,
    OptionalInt separator,
    int experts) {
  public static final int VOCABULARY_MAX = 1 << 20;
  private static final Pattern PARSER = Pattern.compile("(\\w[\\w-]{0,63})?");

  public CheckpointSettings {
    if (!PARSER.matcher(toolParser).matches() || !PARSER.matcher(reasoningParser).matches()) {
      throw new ModelException(
          "A parser's name has at most 64 letters, digits, hyphens and underscores.");
    }
    if (vocabularySize < 1
        || vocabularySize > VOCABULARY_MAX
        || endTokens.isEmpty()
        || Stream.of(endTokens, markers, separator.stream().boxed().toList())
            .flatMap(List::stream)
            .anyMatch(id -> id < 0 || id >= vocabularySize)) {
      throw new ModelException(
          "A checkpoint needs an end token, and a vocabulary of at most %,d tokens that holds it."
              .formatted(VOCABULARY_MAX));
    }
  }

  /** Reads an untrusted manifest. */
  public static CheckpointSettings of(Manifest manifest) {
    try {
      return new CheckpointSettings(
          manifest.setting("renderer"),
          manifest.setting("rendering"),
          manifest.setting("toolParser"),
          manifest.setting("reasoningParser"),
          LocalDate.parse(manifest.setting("date")),
          JsonMapper.shared().readValue(manifest.setting("sampling"), ObjectNode.class),
          Integer.parseInt(manifest.setting("vocabularySize")),
          ids(manifest.setting("endTokens")),
          ids(manifest.setting("markers")),
          ids(manifest.setting("separator")).stream().mapToInt(Integer::intValue).findFirst(),
          Integer.parseInt(manifest.setting("experts")));
    } catch (JacksonException | NumberFormatException | DateTimeParseException e) {
      throw new ModelException(
          "The settings in the manifest of " + manifest.name() + " are not valid.", e);
    }
  }

  public Map<String, String> toMap() {
    Map<String, String> map =
        new HashMap<>(
            Map.of(
                "renderer",
                renderer,
                "rendering",
                rendering,
                "toolParser",
                toolParser,
                "reasoningParser",
                reasoningParser,
                "date",
                date.toString(),
                "sampling",
                sampling.toString()));
    map.putAll(
        Map.of(
            "vocabularySize",
            Integer.toString(vocabularySize),
            "endTokens",
            text(endTokens),
            "markers",
            text(markers),
            "separator",
            text(separator.stream().boxed().toList()),
            "experts",
            Integer.toString(experts)));
    return map;
  }

  /** The model's paths must hold its source files. */
  public RendererSetup rendererOf(LocalModel model) {
    return new RendererSetup(
        model.manifest().source().files().stream()
            .map(ModelFile::path)
            // A checkpoint from a folder also lists its weights, which only its engine loads.
            .filter(model.paths()::containsKey)
            .collect(Collectors.toMap(path -> path, model::path)),
        toolParser,
        reasoningParser,
        date,
        renderer);
  }

  private static List<Integer> ids(String text) {
    return Pattern.compile(" ")
        .splitAsStream(text)
        .filter(id -> !id.isEmpty())
        .map(Integer::valueOf)
        .toList();
  }

  private static String text(List<Integer> ids) {
    return ids.stream().map(String::valueOf).collect(Collectors.joining(" "));
  }
}
