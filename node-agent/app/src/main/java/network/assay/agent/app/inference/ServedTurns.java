package network.assay.agent.app.inference;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.agent.app.inference.journal.StoredTurn;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.CacheTerms;
import network.assay.contracts.protocol.inference.ConversationTurn;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.wire.ResponseOpening;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.conversation.internal.CacheScope;
import network.assay.oracle.inference.conversation.internal.Conversations;
import network.assay.oracle.inference.conversation.internal.PrefixChain;
import network.assay.oracle.inference.conversation.internal.TurnOutput;
import network.assay.oracle.inference.workload.RequestRefused;

/**
 * The recent responses of one model that their consumers may continue at the cached price.
 * Thread-safe.
 */
final class ServedTurns {
  private static final int TURNS_PER_CONSUMER_MAX = 4_096;

  /** The cache counts whole blocks, and a template may end the last prompt differently. */
  private static final int SLACK_TOKENS = 64;

  /**
   * A response that can be continued.
   *
   * @param scope the engine cannot reuse the prompt in another one, so no discount is owed there
   * @param images tell prompts apart whose tokens are the same placeholders
   */
  record Served(
      Bytes32 id,
      PrefixChain chain,
      long promptTokens,
      Bytes32 scope,
      List<Bytes32> images,
      StoredTurn stored,
      long servedMs) {
    /** A turn from the journal. */
    static Served restore(
        ListedModel model, Bytes32 request, ResponseOpening content, long servedMs) {
      Payload payload = Payload.parse(content.getPayload().toByteArray());
      Transcript transcript =
          Transcript.decode(content.getTranscript().toByteArray()).orElseThrow();
      return new Served(
          TurnOutput.parse(content.getOutput().toByteArray()).orElseThrow().id(),
          PrefixChain.of(payload, transcript),
          transcript.prompt().length,
          CacheScope.of(payload.body()),
          PromptHash.images(model, payload.body()),
          StoredTurn.withoutContent(request),
          servedMs);
    }

    long bytes() {
      return (long) Integer.BYTES * chain.tokens().length + stored.bytes();
    }

    /** An edit or a side request repeats less, and the consumer may still continue this turn. */
    boolean isExtendedBy(int cachedTokens) {
      return cachedTokens > 0 && cachedTokens >= promptTokens - SLACK_TOKENS;
    }
  }

  /** A conversation's last turn. */
  private record Latest(Served turn, boolean isFirst) {}

  /** One consumer's turns, each kind with its oldest first. */
  private final class Turns {
    final Deque<Served> extended = new ArrayDeque<>();
    final Deque<Latest> latest = new ArrayDeque<>();

    Stream<Served> stream() {
      return Stream.concat(extended.stream(), latest.stream().map(Latest::turn));
    }

    /** The latest turns go last, so no others outlive them. */
    boolean isEmpty() {
      return latest.isEmpty();
    }

    /**
     * The oldest conversation is usually due next, so it stays until it has been idle for half the
     * lifetime. The newest goes instead, if possible one that has not been continued.
     */
    Served evict(long nowMs) {
      if (!extended.isEmpty()) {
        return extended.removeFirst();
      }
      if (nowMs - latest.getFirst().turn().servedMs() > 1_000L * terms.lifetimeS() / 2) {
        return latest.removeFirst().turn();
      }
      Latest newest =
          latest.reversed().stream().filter(Latest::isFirst).findFirst().orElse(latest.getLast());
      latest.removeLastOccurrence(newest);
      return newest.turn();
    }
  }

  private final CacheTerms terms;
  private final long tokensMax;
  private final long bytesMax;

  /** The consumer that was served last comes last. */
  private final LinkedHashMap<Address, Turns> byConsumer = new LinkedHashMap<>();

  private long bytes;

  /**
   * @param tokensMax for each consumer, which could otherwise take turns with more prompts than the
   *     engine keeps
   * @param bytesMax for all consumers together
   */
  ServedTurns(CacheTerms terms, long tokensMax, long bytesMax) {
    this.terms = terms;
    this.tokensMax = tokensMax;
    this.bytesMax = bytesMax;
  }

  CacheTerms terms() {
    return terms;
  }

  /**
   * Accepts a turn, and returns its predecessor if it names one.
   *
   * @throws RequestRefused if the device does not owe it the discount
   */
  synchronized Optional<Served> admit(
      SignedCall call, Bytes32 scope, List<Bytes32> images, long nowMs) {
    ConversationTurn turn = call.request().turn().orElseThrow();
    if (turn.cachedPrice() < terms.price()) {
      throw Refusals.sessionEnded("The request's cached price is below the device's.");
    }
    Optional<Served> predecessor =
        byConsumer.getOrDefault(call.session().consumer(), new Turns()).stream()
            .filter(each ->
                each.id().equals(turn.predecessor())
                    && !isExpired(each, nowMs)
                    && each.scope().equals(scope)
                    && agree(each.images(), images))
            .findFirst();
    if (predecessor.isEmpty() && !turn.predecessor().isZero()) {
      throw new RequestRefused(
          409,
          Conversations.NOT_CACHED,
          "",
          "The device has not cached the predecessor with these images in this scope. It keeps %d tokens for each consumer, for %d s."
              .formatted(tokensMax, terms.lifetimeS()));
    }

    return predecessor;
  }

  private static boolean agree(List<Bytes32> earlier, List<Bytes32> later) {
    int both = Math.min(earlier.size(), later.size());
    return earlier.subList(0, both).equals(later.subList(0, both));
  }

  private boolean isExpired(Served turn, long nowMs) {
    return nowMs - turn.servedMs() > 1_000L * terms.lifetimeS();
  }

  /**
   * Remembers a response. Extended ones are the first to be forgotten, but not at once, because a
   * consumer that has cancelled a turn continues the one before.
   */
  synchronized void add(Address consumer, Served turn, Optional<Served> extended) {
    Turns turns = Objects.requireNonNullElseGet(byConsumer.remove(consumer), Turns::new);
    byConsumer.put(consumer, turns);
    extended
        .filter(earlier -> turns.latest.removeIf(each -> each.turn().equals(earlier)))
        .ifPresent(turns.extended::addLast);
    turns.latest.addLast(new Latest(turn, extended.isEmpty()));
    bytes += turn.bytes();
    while (turns.stream().count() > TURNS_PER_CONSUMER_MAX
        || turns.stream().mapToLong(each -> each.chain().tokens().length).sum() > tokensMax) {
      bytes -= turns.evict(turn.servedMs()).bytes();
    }
    makeRoom(turn.servedMs());
  }

  /** Forgets expired turns. Until the rest fits, it forgets extended ones, and then the others. */
  private void makeRoom(long nowMs) {
    for (Turns turns : byConsumer.values()) {
      while (bytes > bytesMax && !turns.extended.isEmpty()) {
        bytes -= turns.evict(nowMs).bytes();
      }
    }
    for (var consumers = byConsumer.values().iterator(); consumers.hasNext(); ) {
      Turns turns = consumers.next();
      while (!turns.isEmpty()
          && (bytes > bytesMax || isExpired(turns.latest.getLast().turn(), nowMs))) {
        bytes -= turns.evict(nowMs).bytes();
      }
      if (!turns.isEmpty()) {
        return;
      }
      consumers.remove();
    }
  }
}
