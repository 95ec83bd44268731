package network.assay.coordinator.client.finetune.internal;

import static network.assay.coordinator.client.text.JsonLines.require;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The text of one message, and the reasoning among its parts. */
record Content(String text, String reasoning) {
  private static final List<String> TEXT_FIELDS = List.of("text", "value", "content");
  private static final List<String> MEDIA_FIELDS =
      List.of("image", "image_url", "audio", "video", "file");
  private static final Set<String> TEXT_TYPES = Set.of("text", "input_text", "output_text");
  private static final Set<String> REASONING_TYPES = Set.of("reasoning", "thinking");

  /** Throws {@link IllegalArgumentException} with the field or type that is not understood. */
  static Content of(JsonNode content, JsonNode message) {
    require(
        !content.isMissingNode(),
        "A message has no \"content\". It has the fields %.200s."
            .formatted(message.propertyNames()));
    require(
        content.isString() || content.isContainer(),
        "Each \"content\" must be text, but one is %.40s.".formatted(content));
    StringBuilder text = new StringBuilder();
    StringBuilder reasoning = new StringBuilder();
    for (JsonNode part : content.isArray() ? content.valueStream().toList() : List.of(content)) {
      String type = part.path("type").stringValue("text");
      require(
          TEXT_TYPES.contains(type) || REASONING_TYPES.contains(type),
          "A part of \"content\" has the type \"%.40s\", and only text can be learned."
              .formatted(type));
      for (String media : MEDIA_FIELDS) {
        require(
            !part.hasNonNull(media),
            "A part of \"content\" has the field \"" + media + "\", and only text can be learned.");
      }
      (TEXT_TYPES.contains(type) ? text : reasoning).append(textOf(part, type));
    }
    return new Content(text.toString(), reasoning.toString());
  }

  private static String textOf(JsonNode part, String type) {
    Stream<JsonNode> fields = Stream.concat(TEXT_FIELDS.stream(), Stream.of(type)).map(part::path);
    return Stream.concat(Stream.of(part), fields)
        .filter(JsonNode::isString)
        .findFirst()
        .map(JsonNode::stringValue)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "A part of \"content\" needs its text in \"text\", but has the fields %.200s."
                    .formatted(part.propertyNames())));
  }
}
