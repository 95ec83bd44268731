package network.assay.oracle.inference.conversation.internal;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;

/** One wallet's responses on one offer, by prompt and by age. {@link Conversations} guards it. */
final class RecentResponses {
  /** Takes the place of the id for a prompt that must name no predecessor. */
  static final Bytes32 REFUSED = Bytes32.ZERO;

  /** An estimate of the objects around one fingerprint. */
  private static final long ENTRY_BYTES = 600;

  private record Key(Bytes32 scope, PromptPieces prompt) {}

  static final class Response {
    final Bytes32 id;
    final PromptPieces prompt;
    final long expiresAtMs;
    private final Key key;

    /** Only one request continues a run, so that its spending is known exactly. */
    Optional<Conversations.Run> run;

    Response(
        Bytes32 id, Bytes32 scope, PromptPieces prompt, long expiresAtMs, Conversations.Run run) {
      this.id = id;
      this.key = new Key(scope, prompt);
      this.prompt = prompt;
      this.expiresAtMs = expiresAtMs;
      this.run = Optional.of(run);
    }

    private long bytes() {
      return ENTRY_BYTES + (long) Integer.BYTES * prompt.size();
    }
  }

  private final NavigableMap<Key, Response> byPrompt =
      new TreeMap<>(
          Comparator.comparing(Key::scope).thenComparing(Key::prompt, PromptPieces::compare));
  private final SequencedSet<Response> byAge = new LinkedHashSet<>();
  private long bytes;

  long bytes() {
    return bytes;
  }

  /**
   * The response that shares most of a prompt. A device is likeliest to have the newest of equals.
   */
  Optional<Response> best(Bytes32 scope, PromptPieces prompt) {
    Key key = new Key(scope, prompt);
    Response same = byPrompt.get(key);
    if (same != null && same.id.equals(REFUSED)) {
      return Optional.empty();
    }
    return Stream.<Iterable<Response>>of(
            byAge.reversed(),
            byPrompt.headMap(key, true).descendingMap().values(),
            byPrompt.tailMap(key, false).values())
        .flatMap(responses -> firstAnswered(responses).stream())
        .filter(each -> each.key.scope.equals(scope) && prompt.agreesOnImages(each.prompt))
        .max(Comparator.comparingInt(each -> prompt.sharedWith(each.prompt)))
        .filter(each -> prompt.sharedWith(each.prompt) > 0);
  }

  private static Optional<Response> firstAnswered(Iterable<Response> responses) {
    for (Response each : responses) {
      if (!each.id.equals(REFUSED)) {
        return Optional.of(each);
      }
    }
    return Optional.empty();
  }

  void add(Response response) {
    Optional.ofNullable(byPrompt.get(response.key)).ifPresent(this::remove);
    byPrompt.put(response.key, response);
    byAge.add(response);
    bytes += response.bytes();
  }

  void remove(Response response) {
    if (byAge.remove(response)) {
      byPrompt.remove(response.key);
      bytes -= response.bytes();
    }
  }

  void removeOldest() {
    remove(byAge.getFirst());
  }

  void expire(long nowMs) {
    while (!byAge.isEmpty() && byAge.getFirst().expiresAtMs <= nowMs) {
      removeOldest();
    }
  }
}
