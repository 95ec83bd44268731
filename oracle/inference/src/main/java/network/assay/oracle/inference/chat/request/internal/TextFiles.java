package network.assay.oracle.inference.chat.request.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads the text files that are attached to messages as data URLs. */
public final class TextFiles {
  private static final Pattern HEADER =
      Pattern.compile(
          "data:(text/[\\w.+-]{1,64}|application/json)(; ?charset=(utf-8|us-ascii))?;base64,",
          Pattern.CASE_INSENSITIVE);

  private TextFiles() {}

  /** Replaces each text file in chat messages with a text part. */
  public static void inline(JsonNode messages) {
    for (JsonNode message : messages) {
      for (JsonNode part : message.path("content")) {
        read(part.path("file"))
            .ifPresent(
                text -> ((ObjectNode) part).removeAll().put("type", "text").put("text", text));
      }
    }
  }

  /** The name and content of a file. Empty unless its {@code file_data} is text in UTF-8. */
  public static Optional<String> read(JsonNode file) {
    String url = file.path("file_data").stringValueOpt().orElse("");
    Matcher header = HEADER.matcher(url);
    if (!header.lookingAt()) {
      return Optional.empty();
    }
    try {
      byte[] bytes = Base64.getDecoder().decode(url.substring(header.end()));
      String title = file.path("filename").stringValueOpt().map(name -> name + ":\n").orElse("");
      return Optional.of(title + UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)));
    } catch (IllegalArgumentException | CharacterCodingException e) {
      return Optional.empty();
    }
  }
}
