package network.assay.oracle.inference.conversation.internal;

import java.math.BigInteger;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.CacheTerms;
import network.assay.contracts.protocol.inference.ConversationTurn;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.oracle.inference.conversation.internal.RecentResponses.Response;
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

  private static final int HEAP_DIVISOR = 16;
  private static final long SWEEP_PERIOD_MS = 60_000;

  /** A move is paid for once, so routing spreads its cost over this many turns. */
  private static final int EXPECTED_TURNS = 4;

  /** A consumer's prompts on one offer, in one {@link CacheScope}. */
  public record Holder(Address consumer, Bytes32 scope, Router.Target target) {
    private Wallet wallet() {
      return new Wallet(consumer, target);
    }
  }

  /** A consumer's scopes share one entry, so that many scopes cannot evict other consumers. */
  private record Wallet(Address consumer, Router.Target target) {}

  /** Consecutive turns of one session, and what they have cost. */
  record Run(Bytes32 session, long number, int turns, BigInteger spent) {
    Run after(BigInteger amount) {
      return new Run(session, number, turns + 1, spent.add(amount));
    }
  }

  private final LongSupplier clockMs;

  private final long bytesMax;
  private final Map<Wallet, RecentResponses> recent = new HashMap<>();
  private long bytes;
  private long sweepAtMs = Long.MIN_VALUE;

  public Conversations(LongSupplier clockMs) {
    this(clockMs, Runtime.getRuntime().maxMemory() / HEAP_DIVISOR);
  }

  Conversations(LongSupplier clockMs, long bytesMax) {
    this.bytesMax = bytesMax;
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
    Optional<Response> extended = predecessor.filter(earlier -> isExtendedBy(earlier, prompt));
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

  /** The session in which a prompt would continue its run. */
  public synchronized Optional<Bytes32> sessionOfRun(Holder holder, PromptPieces prompt) {
    return best(holder, prompt)
        .filter(earlier -> isExtendedBy(earlier, prompt))
        .flatMap(earlier -> earlier.run)
        .map(Run::session);
  }

  private static boolean isExtendedBy(Response earlier, PromptPieces prompt) {
    return 2 * prompt.sharedWith(earlier.prompt) > earlier.prompt.size();
  }

  private Optional<Response> best(Holder holder, PromptPieces prompt) {
    change(holder.wallet(), responses -> responses.expire(clockMs.getAsLong()));
    return Optional.ofNullable(recent.get(holder.wallet()))
        .flatMap(responses -> responses.best(holder.scope(), prompt))
        .filter(each -> each.expiresAtMs > clockMs.getAsLong());
  }

  private synchronized void replace(Wallet wallet, Optional<Response> earlier, Response response) {
    change(
        wallet,
        responses -> {
          earlier.ifPresent(responses::remove);
          responses.add(response);
        });
    long nowMs = clockMs.getAsLong();
    if (nowMs >= sweepAtMs) {
      sweepAtMs = nowMs + SWEEP_PERIOD_MS;
      List.copyOf(recent.keySet())
          .forEach(each -> change(each, responses -> responses.expire(nowMs)));
    }
    // The wallet that holds most gives way, so none can evict a smaller one.
    while (bytes > bytesMax) {
      Wallet largest =
          Collections.max(
                  recent.entrySet(), Comparator.comparingLong(each -> each.getValue().bytes()))
              .getKey();
      change(largest, RecentResponses::removeOldest);
    }
  }

  private void change(Wallet wallet, Consumer<RecentResponses> change) {
    RecentResponses responses = recent.computeIfAbsent(wallet, _ -> new RecentResponses());
    bytes -= responses.bytes();
    change.accept(responses);
    bytes += responses.bytes();
    if (responses.bytes() == 0) {
      recent.remove(wallet);
    }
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
      Optional<Response> contained =
          predecessor.filter(earlier -> prompt.sharedWith(earlier.prompt) == earlier.prompt.size());
      TurnOutput.parse(output)
          .ifPresent(parsed ->
              replace(holder.wallet(), contained, response(parsed.id(), run.after(amount))));
    }

    /**
     * After {@link #NOT_CACHED}, forgets the predecessor and marks the prompt as refused. Its next
     * attempt then names none, because a restarted device would refuse any other too.
     */
    public void refused(RequestRefused refusal) {
      if (refusal.code().equals(NOT_CACHED)) {
        replace(holder.wallet(), predecessor, response(RecentResponses.REFUSED, run));
      }
    }

    private Response response(Bytes32 id, Run after) {
      return new Response(
          id, holder.scope(), prompt, clockMs.getAsLong() + 1_000L * terms.lifetimeS(), after);
    }
  }
}
