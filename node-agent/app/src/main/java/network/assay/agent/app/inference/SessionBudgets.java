package network.assay.agent.app.inference;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceSession;

/**
 * Caches the state of sessions and keeps concurrent requests within their budgets.
 *
 * <p>A consumer can end a session at any time, and the device then has noticeS to charge it. That
 * time is divided as follows: a cached state is trusted for a quarter, the window is closed after a
 * third, and a running response is cut off after half.
 */
final class SessionBudgets {
  private static final long REFRESH_MAX_MS = 30_000;
  private static final long IDLE_MS = 600_000;
  private static final long FINISH_WAIT_NS = 3_000_000_000L;

  /** The coordinator's RPC endpoint may be a block ahead of the agent's. */
  private static final int UNKNOWN_RETRIES = 12;

  private static final long UNKNOWN_RETRY_MS = 250;

  private static final class Entry {
    volatile InferenceState.Session state;
    volatile long readAtMs;
    BigInteger spent;
    BigInteger reserved = BigInteger.ZERO;
    int running;
    boolean finished;

    Entry(InferenceState.Session state, BigInteger spent, boolean finished) {
      this.state = state;
      this.spent = spent;
      this.finished = finished;
    }
  }

  /** Part of a budget, held for one request until it is closed. */
  final class Reservation implements AutoCloseable {
    private final Entry entry;
    private final BigInteger amount;
    private BigInteger charged = BigInteger.ZERO;

    private Reservation(Entry entry, BigInteger amount) {
      this.entry = entry;
      this.amount = amount;
    }

    long epoch() {
      return entry.state.epoch();
    }

    boolean covers(BigInteger total) {
      return total.compareTo(amount) <= 0;
    }

    /** Whether the response must end now to be charged in time. */
    boolean isOverdue() {
      return context.view().timeS() > entry.state.endsAt() + context.params().noticeS() / 2;
    }

    void charge(BigInteger total) {
      charged = total;
      // A provider that sells must learn quickly of a debt or a suspension.
      context.market().keepAwake();
    }

    @Override
    public void close() {
      synchronized (entries) {
        entry.spent = entry.spent.add(charged);
        entry.reserved = entry.reserved.subtract(amount);
        entry.running--;
        entries.notifyAll();
      }
    }
  }

  private final Context context;
  private final long trustedMs;
  private final long refreshMs;
  private final Map<Bytes32, Entry> entries = new HashMap<>();

  SessionBudgets(Context context) {
    this.context = context;
    this.trustedMs = Math.min(IDLE_MS / 2, context.params().noticeS() * 1_000 / 4);
    this.refreshMs = Math.min(REFRESH_MAX_MS, trustedMs / 2);
  }

  /**
   * Checks that the session takes requests. Reads the chain only if nothing recent is cached.
   *
   * @throws RequestRefused if it does not
   */
  void requireOpen(Bytes32 id, InferenceSession session) throws InterruptedException {
    InferenceState.Session state = state(id, trustedMs);
    for (int i = 0; state.phase() == InferenceState.Phase.NONE; i++) {
      if (i == UNKNOWN_RETRIES) {
        throw Refusals.sessionUnknown();
      }
      Thread.sleep(UNKNOWN_RETRY_MS);
      state = state(id, trustedMs);
    }
    if (state.phase() != InferenceState.Phase.OPEN
        || state.endsAt() < session.expiry()
        || context.view().timeS() > state.endsAt()) {
      throw Refusals.sessionEnded("The session has ended.");
    }
    if (state.epoch() < context.view().epoch()) {
      throw Refusals.sessionEnded("The oracle committee has changed since the session was opened.");
    }
  }

  /**
   * Holds {@code amount} of a session that {@link #requireOpen} has just accepted.
   *
   * @throws RequestRefused if less is left
   */
  Reservation reserve(Bytes32 id, BigInteger budget, BigInteger amount) {
    synchronized (entries) {
      Entry entry = Objects.requireNonNull(entries.get(id));
      if (entry.finished) {
        throw Refusals.sessionEnded("The session has ended.");
      }
      BigInteger left = budget.subtract(entry.spent).subtract(entry.reserved);
      if (amount.compareTo(left) > 0) {
        throw Refusals.sessionExhausted(left, amount);
      }
      entry.reserved = entry.reserved.add(amount);
      entry.running++;
      return new Reservation(entry, amount);
    }
  }

  /**
   * Refuses a session's further requests, also after a restart, and returns what it costs in all.
   *
   * @throws RequestRefused if the session is not open, or a request is still running
   */
  BigInteger finish(Bytes32 id, long expiry) throws InterruptedException {
    if (watch(id).phase() != InferenceState.Phase.OPEN) {
      throw Refusals.sessionUnknown();
    }
    long deadlineNs = System.nanoTime() + FINISH_WAIT_NS;
    synchronized (entries) {
      context.journal().finish(id, expiry);
      Entry entry = Objects.requireNonNull(entries.get(id));
      entry.finished = true;
      while (entry.running > 0) {
        long leftNs = deadlineNs - System.nanoTime();
        if (leftNs <= 0) {
          throw Refusals.busy();
        }
        TimeUnit.NANOSECONDS.timedWait(entries, leftNs);
      }
      return entry.spent;
    }
  }

  /** The state of a session with unclaimed responses. Calling this keeps the cache warm. */
  InferenceState.Session watch(Bytes32 id) {
    return state(id, refreshMs);
  }

  /** Refreshes the sessions with running requests and forgets idle ones. */
  void maintain() {
    List<Bytes32> running;
    synchronized (entries) {
      long nowMs = context.monotonicMs();
      entries.values().removeIf(entry -> entry.running == 0 && nowMs - entry.readAtMs > IDLE_MS);
      running =
          entries.entrySet().stream()
              .filter(each -> each.getValue().running > 0)
              .map(Map.Entry::getKey)
              .toList();
    }
    running.forEach(this::watch);
  }

  private InferenceState.Session state(Bytes32 id, long ageMaxMs) {
    long nowMs = context.monotonicMs();
    Entry known;
    synchronized (entries) {
      known = entries.get(id);
    }
    if (known != null && nowMs - known.readAtMs <= ageMaxMs) {
      return known.state;
    }
    InferenceState.Session state = context.market().session(id);
    if (state.phase() != InferenceState.Phase.NONE) {

      synchronized (entries) {
        Entry entry =
            entries.computeIfAbsent(
                id,
                _ ->
                    new Entry(
                        state,
                        context.journal().spent(id).max(state.charged()),
                        context.journal().isFinished(id)));
        entry.state = state;
        entry.readAtMs = nowMs;
      }
    }
    return state;
  }
}
