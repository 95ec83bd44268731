package network.assay.coordinator.app.inference;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.pay.ForwardedPayments;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the transactions of stored sessions: payment, opening, end and refund. Each step follows
 * from the stored row and the chain, so it can be repeated after a crash or by another coordinator.
 */
final class SessionKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(SessionKeeper.class);

  /** The delay before a step that failed or was interrupted is repeated. */
  static final long RETRY_S = 15;

  private static final int RUNNING_MAX = 256;

  private final InferenceChain chain;
  private final SessionStore store;
  private final OfferBook book;
  private final PurchaseQuotes quotes;
  private final ForwardedPayments forwarded;
  private final Executor executor;
  private final Map<Bytes32, CompletableFuture<StoredSession>> running = new ConcurrentHashMap<>();

  SessionKeeper(
      InferenceChain chain,
      SessionStore store,
      OfferBook book,
      PurchaseQuotes quotes,
      ForwardedPayments forwarded,
      Executor executor) {
    this.forwarded = forwarded;
    this.quotes = quotes;
    this.book = book;
    this.chain = chain;
    this.store = store;
    this.executor = executor;
  }

  /** Starts the next step of every session that is due. */
  void sweep() {
    int room = RUNNING_MAX - running.size();
    if (room > 0 && store.hasUnfinished()) {
      long nowS = chain.nowS();
      for (Bytes32 id : store.claimDue(nowS, nowS + RETRY_S, room)) {
        var _ = advance(id);
      }
    }
  }

  void settle() {
    sweep();
    CompletableFuture.allOf(running.values().toArray(CompletableFuture<?>[]::new)).join();
  }

  /** Starts a session's next step, or joins the one in progress. Completes with the updated row. */
  CompletableFuture<StoredSession> advance(Bytes32 id) {
    CompletableFuture<StoredSession> mine = new CompletableFuture<>();
    CompletableFuture<StoredSession> other = running.putIfAbsent(id, mine);
    if (other != null) {
      return other;
    }
    executor.execute(() -> {
      try {
        StoredSession session = store.find(id).orElseThrow();
        new SessionSteps(chain.marketOf(session.terms(), id), store, book, quotes, forwarded)
            .step(session);
        StoredSession updated = store.find(id).orElseThrow();
        running.remove(id, mine);
        mine.complete(updated);
      } catch (RuntimeException e) {
        LOG.warn("Inference session {} will be retried. {}", id, e.getMessage());
        running.remove(id, mine);
        mine.completeExceptionally(e);
      }
    });
    return mine;
  }
}
