package network.assay.oracle.inference.conversation.internal;

import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.protocol.inference.CacheTerms;
import network.assay.contracts.protocol.inference.ConversationTurn;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.oracle.inference.routing.RequestShape;
import network.assay.oracle.inference.routing.Router;
import network.assay.oracle.inference.workload.RequestRefused;

/**
 * The signer's memory of recent responses. It chooses the one that a request continues, and groups
 * consecutive turns into runs. Thread-safe.
 */
public final class Conversations {
  /** A device's refusal of a request whose predecessor it does not remember. */
  public static final String NOT_CACHED = "NOT_CACHED";

  private static final int HOLDERS_MAX = 4_096;
  private static final int RESPONSES_PER_HOLDER_MAX = 64;

  /** A move is paid for once, so routing spreads its cost over this many turns. */
  private static final int EXPECTED_TURNS = 4;

  /** The share of the lifetime within which a request should still arrive in time. */
  private static final double LIFETIME_SHARE = 0.95;

  /** A consumer's prompts on one offer, in one {@link CacheScope}. */
  public record Holder(Address consumer, Bytes32 scope, Router.Target target) {
    private Wallet wallet() {
      return new Wallet(consumer, target);
    }
  }

  /** A consumer's scopes share one entry, so that many scopes cannot evict other consumers. */
  private record Wallet(Address consumer, Router.Target target) {}

  /** Consecutive turns of one session, and what they have cost. */
  private record Run(Bytes32 session, long number, int turns, BigInteger spent) {
    Run after(BigInteger amount) {
      return new Run(session, number, turns + 1, spent.add(amount));
    }
  }

  private static final class Response {
    final Bytes32 id;
    final Bytes32 scope;
    final PromptPieces prompt;
    final long expiresAtMs;

    /** Only one request continues a run, so that its spending is known exactly. */
    Optional<Run> run;

    Response(Bytes32 id, Bytes32 scope, PromptPieces prompt, long expiresAtMs, Run run) {
      this.id = id;
      this.scope = scope;
      this.prompt = prompt;
      this.expiresAtMs = expiresAtMs;
      this.run = Optional.of(run);
    }
  }

  private final LongSupplier clockMs;

  /** Each wallet's responses, newest first. */
  private final Map<Wallet, Deque<Response>> recent = BoundedMap.lru(HOLDERS_MAX);

  public Conversations(LongSupplier clockMs) {
    this.clockMs = clockMs;
  }

  /** What ranks an offer with a discount: the mean cost of this turn and the next few. */
  public synchronized double cost(
      Holder holder,
      RequestShape shape,
      PromptPieces prompt,
      TokenPrices prices,
      CacheTerms terms) {
    double share =
        best(holder, prompt)
            .map(earlier -> (double) prompt.sharedWith(earlier.prompt) / prompt.size())
            .orElse(0.0);
    double meanShare = prompt.hasHistory() ? (share + EXPECTED_TURNS - 1) / EXPECTED_TURNS : share;
    return shape.costAt(prices)
        - meanShare * (double) shape.inputTokens() * (double) (prices.input() - terms.price());
  }

  /** Starts a turn, which continues the response that shares most of its prompt. */
  public synchronized Turn begin(
      Holder holder, Bytes32 session, PromptPieces prompt, CacheTerms terms) {
    Optional<Response> predecessor = best(holder, prompt);
    Optional<Response> extended =
        predecessor.filter(
            earlier -> 2 * prompt.sharedWith(earlier.prompt) > earlier.prompt.size());
    Run run =
        extended
            .flatMap(earlier -> earlier.run)
            .filter(each ->
                each.session().equals(session) && each.turns() < ConversationTurn.RUN_TURNS_MAX)
            .orElseGet(
                () -> new Run(session, ThreadLocalRandom.current().nextLong(), 0, BigInteger.ZERO));
    extended.ifPresent(earlier -> earlier.run = Optional.empty());
    return new Turn(holder, prompt, terms, predecessor, run);
  }

  private Optional<Response> best(Holder holder, PromptPieces prompt) {
    Deque<Response> responses = recent.getOrDefault(holder.wallet(), new ArrayDeque<>());
    long nowMs = clockMs.getAsLong();
    responses.removeIf(each -> each.expiresAtMs <= nowMs);
    // Of equal ones, the first and so the newest is taken.
    return responses.stream()
        .filter(each -> each.scope.equals(holder.scope()))
        .max(Comparator.comparingInt(each -> prompt.sharedWith(each.prompt)))
        .filter(each -> prompt.sharedWith(each.prompt) > 0);
  }

  /** One request, from its signature to its response. */
  public final class Turn {
    private final Holder holder;
    private final PromptPieces prompt;
    private final CacheTerms terms;
    private final Optional<Response> predecessor;
    private final Run run;

    private Turn(
        Holder holder,
        PromptPieces prompt,
        CacheTerms terms,
        Optional<Response> predecessor,
        Run run) {
      this.holder = holder;
      this.prompt = prompt;
      this.terms = terms;
      this.predecessor = predecessor;
      this.run = run;
    }

    /** What the request signs. */
    public ConversationTurn signed() {
      return new ConversationTurn(
          terms.price(),
          predecessor.map(each -> each.id).orElse(Bytes32.ZERO),
          run.number(),
          run.spent());
    }

    /** Remembers the response, so that a later request can continue it. */
    public void answered(byte[] output, BigInteger amount) {
      long expiresAtMs =
          clockMs.getAsLong() + Math.round(LIFETIME_SHARE * 1_000 * terms.lifetimeS());
      TurnOutput.parse(output)
          .ifPresent(parsed ->
              remember(
                  new Response(
                      parsed.id(), holder.scope(), prompt, expiresAtMs, run.after(amount))));
    }

    private void remember(Response response) {
      synchronized (Conversations.this) {
        Deque<Response> responses =
            recent.computeIfAbsent(holder.wallet(), _ -> new ArrayDeque<>());
        predecessor
            .filter(earlier -> prompt.sharedWith(earlier.prompt) == earlier.prompt.size())
            .ifPresent(responses::remove);
        responses.addFirst(response);
        if (responses.size() > RESPONSES_PER_HOLDER_MAX) {
          responses.removeLast();
        }
      }
    }

    /**
     * After {@link #NOT_CACHED}, forgets the responses of all scopes. The device has probably
     * restarted, and the next attempt must not miss again.
     */
    public void refused(RequestRefused refusal) {
      synchronized (Conversations.this) {
        if (refusal.code().equals(NOT_CACHED)) {
          recent.remove(holder.wallet());
        }
      }
    }
  }
}
