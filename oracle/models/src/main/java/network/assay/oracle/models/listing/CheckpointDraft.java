package network.assay.oracle.models.listing;

import java.nio.file.Path;
import java.time.LocalDate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.ModelKind;
import network.assay.oracle.models.chat.ChatCodec;
import network.assay.oracle.models.checkpoint.CheckpointSettings;
import network.assay.oracle.models.checkpoint.RendererProbe;
import network.assay.oracle.models.checkpoint.ServeCommand;
import network.assay.oracle.models.vllm.Renderer;
import network.assay.oracle.models.vllm.RendererInstallation;
import network.assay.oracle.models.vllm.RendererSetup;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Makes a checkpoint's manifest, apart from its bands. The pinned vLLM decides whether it knows the
 * model.
 */
public record CheckpointDraft(
    PublishedFiles files,
    Parsers parsers,
    LocalDate date,
    String rendererVersion,
    boolean isTextOnly) {
  /** Tokens with such names are the least likely to mean something to a renderer. */
  private static final Pattern SPARE =
      Pattern.compile("(?i)reserved|unused|place.?holder|fim|repo|file|jupyter");

  private static final Pattern MEDIA =
      Pattern.compile("(?i)image|img|vision|video|audio|media|patch|row_");

  /** A new listing gets the newest renderer. */
  public CheckpointDraft(PublishedFiles files, Parsers parsers, LocalDate date) {
    this(files, parsers, date, RendererInstallation.VERSION, false);
  }

  public static CheckpointDraft of(PublishedFiles files, ListingOptions options, LocalDate date) {
    return new CheckpointDraft(
        files,
        options.override(Parsers.of(files.config().architecture(), files.templates())),
        date,
        RendererInstallation.VERSION,
        options.isTextOnly());
  }

  public RendererSetup setup() {
    return new RendererSetup(
        files.small(), parsers.tool(), parsers.reasoning(), date, rendererVersion);
  }

  public LocalModel describe(Renderer renderer, Consumer<String> progress) {
    RendererProbe probe = RendererProbe.of(renderer);
    if (!probe.model().path("generates").asBoolean() || probe.renderings().isEmpty()) {
      throw new ModelException(
          files.name() + " is not a chat model: it generates no text, or has no chat template.");
    }
    ModelConfig config = files.config();
    AddedTokens added =
        new AddedTokens(
            files.json(PublishedFiles.TOKENIZER).path("added_tokens"),
            files.templates(),
            probe.renderings().stream()
                .flatMap(each -> IntStream.of(each.prompt().tokens()).boxed())
                .collect(Collectors.toSet()));
    List<Integer> endTokens = endTokens(probe);
    CheckpointSettings settings =
        new CheckpointSettings(
            rendererVersion,
            probe.hash(),
            parsers.tool(),
            parsers.reasoning(),
            date,
            sampling(progress),
            probe.model().path("vocabulary_size").asInt(),
            endTokens,
            added.markers(),
            added.separator(endTokens),
            config.experts());
    Manifest manifest =
        new Manifest(
            files.name(),
            probe.model().path("reads_images").asBoolean() && !isTextOnly
                ? ModelKind.VISION_CHECKPOINT.id()
                : ModelKind.CHECKPOINT.id(),
            config.precision(),
            Math.min(probe.model().path("context_tokens").asInt(), ChatCodec.CONTEXT_TOKENS_MAX),
            files.source(),
            files.roles(),
            settings.toMap(),
            Map.of(),
            Map.of(ServeCommand.ARCHITECTURE, config.architecture()));
    Map<String, Path> paths = new HashMap<>(files.small());
    paths.put(Manifest.TOKENIZER, paths.get(PublishedFiles.TOKENIZER));
    return new LocalModel(manifest, paths);
  }

  private List<Integer> endTokens(RendererProbe probe) {
    JsonNode published = files.json("generation_config.json").path("eos_token_id");
    Stream<JsonNode> declared =
        Stream.concat(
            Stream.of(probe.model().path("end_token"), published), published.valueStream());
    return Stream.concat(
            declared.filter(JsonNode::isInt).map(JsonNode::asInt),
            probe.renderings().stream().flatMap(each -> each.endTokens().stream()))
        .distinct()
        .toList();
  }

  /** The fields that vLLM takes from generation_config.json, within the limits of a request. */
  private ObjectNode sampling(Consumer<String> progress) {
    JsonNode published = files.json("generation_config.json");
    ObjectNode defaults = JsonNodeFactory.instance.objectNode();
    Stream.of("temperature", "top_p", "top_k", "min_p", "repetition_penalty")
        .filter(name -> published.path(name).isNumber())
        .forEach(name -> defaults.set(name, published.path(name)));
    published
        .path("max_new_tokens")
        .intValueOpt()
        .ifPresent(tokens -> defaults.put("max_tokens", tokens));
    if (defaults.path("top_k").asInt(0) > Sampling.TOP_K) {
      progress.accept(
          "Warning: the publisher recommends top_k %s, but audits allow at most %d, which is used instead."
              .formatted(defaults.path("top_k"), Sampling.TOP_K));
      defaults.put("top_k", Sampling.TOP_K);
    }
    return defaults;
  }

  /**
   * The tokenizer's added tokens.
   *
   * @param rendered the ids in the probe's prompts, which also cover renderers that have no
   *     template
   */
  private record AddedTokens(JsonNode tokens, String templates, Set<Integer> rendered) {
    List<Integer> markers() {
      return tokens
          .valueStream()
          .filter(token ->
              !token.path("special").asBoolean(false)
                  && isUsed(token)
                  && text(token).matches("(?s).*[<\\[|｜].*"))
          .map(token -> token.path("id").asInt())
          .toList();
    }

    OptionalInt separator(List<Integer> endTokens) {
      return tokens
          .valueStream()
          .filter(token ->
              token.path("special").asBoolean(false)
                  && !isUsed(token)
                  && !endTokens.contains(token.path("id").asInt()))
          .filter(token ->
              Stream.of("lstrip", "rstrip", "single_word")
                  .noneMatch(flag -> token.path(flag).asBoolean(false)))
          .filter(token -> SPARE.matcher(text(token)).find() && !MEDIA.matcher(text(token)).find())
          .mapToInt(token -> token.path("id").asInt())
          .max();
    }

    private boolean isUsed(JsonNode token) {
      return templates.contains(text(token)) || rendered.contains(token.path("id").asInt());
    }

    private static String text(JsonNode token) {
      return token.path("content").asString("");
    }
  }
}
