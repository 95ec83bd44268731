package network.assay.oracle.inference.conversation.internal;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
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
  private final boolean hasHistory;

  public PromptPieces(JsonNode request) {
    String text =
        FIELDS.stream().map(field -> request.path(field).toString()).collect(Collectors.joining());
    // The last characters close the list of messages, so the next turn does not repeat them.
    this.hashes = new int[Math.max(0, text.length() - 1) / PIECE_CHARS];
    Arrays.setAll(
        hashes, piece -> text.substring(piece * PIECE_CHARS, (piece + 1) * PIECE_CHARS).hashCode());
    this.hasHistory =
        request
            .path("messages")
            .valueStream()
            .anyMatch(message -> message.path("role").asString("").equals("assistant"));
  }

  /** Whether the prompt has earlier answers, which makes further turns likely. */
  boolean hasHistory() {
    return hasHistory;
  }

  int size() {
    return hashes.length;
  }

  int sharedWith(PromptPieces other) {
    int mismatch = Arrays.mismatch(hashes, other.hashes);
    return mismatch < 0 ? hashes.length : mismatch;
  }
}
