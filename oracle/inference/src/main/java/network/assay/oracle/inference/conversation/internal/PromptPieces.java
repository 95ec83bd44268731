package network.assay.oracle.inference.conversation.internal;

import java.util.Arrays;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * A fingerprint of a request's prompt, which tells how much of it repeats another's without a
 * tokenizer. It only guides choices: the price follows from the tokens.
 */
public final class PromptPieces {
  private static final int PIECE_CHARS = 64;

  /** In the order in which most templates render them. */
  private static final List<String> FIELDS = List.of("tools", "messages", "prompt");

  private final int[] hashes;
  private final int[] imageHashes;
  private final boolean hasHistory;

  public PromptPieces(JsonNode request) {
    StringBuilder all = new StringBuilder();
    FIELDS.forEach(field -> append(request.path(field), all));
    String text = all.toString();
    // The last characters close the list of messages, so the next turn does not repeat them.
    this.hashes = new int[Math.max(0, text.length() - 1) / PIECE_CHARS];
    Arrays.setAll(
        hashes, piece -> text.substring(piece * PIECE_CHARS, (piece + 1) * PIECE_CHARS).hashCode());
    this.imageHashes =
        request.path("messages").findValues("image_url").stream()
            .mapToInt(JsonNode::hashCode)
            .toArray();
    this.hasHistory =
        request
            .path("messages")
            .valueStream()
            .anyMatch(message -> message.path("role").asString("").equals("assistant"));
  }

  /** Like JSON, but without escapes, so that a long text is only copied. */
  private static void append(JsonNode value, StringBuilder text) {
    if (value.isString()) {
      text.append('"').append(value.stringValue()).append('"');
    } else if (value.isContainer()) {
      text.append('[');
      value.forEachEntry(
          (name, field) -> append(field, text.append(",\"").append(name).append("\":")));
      for (int at = 0; value.isArray() && at < value.size(); at++) {
        append(value.get(at), text.append(','));
      }
      text.append(']');
    } else {
      text.append(value.asString(""));
    }
  }

  /** Whether the prompt has earlier answers, which makes further turns likely. */
  public boolean hasHistory() {
    return hasHistory;
  }

  int size() {
    return hashes.length;
  }

  int sharedWith(PromptPieces other) {
    int mismatch = Arrays.mismatch(hashes, other.hashes);
    return mismatch < 0 ? hashes.length : mismatch;
  }

  /** A device refuses a predecessor with another image, even if the text before it is the same. */
  boolean agreesOnImages(PromptPieces other) {
    int both = Math.min(imageHashes.length, other.imageHashes.length);
    return Arrays.equals(imageHashes, 0, both, other.imageHashes, 0, both);
  }

  /** In this order, the prompt that shares most with another is next to it. */
  static int compare(PromptPieces one, PromptPieces other) {
    return Arrays.compare(one.hashes, other.hashes);
  }
}
