package network.assay.coordinator.app.vouchers;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import network.assay.contracts.client.assay.RateFacts;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Signature;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.chain.PaymentCalls;
import network.assay.coordinator.app.chain.PaymentCalls.Owed;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Outbox;
import network.assay.coordinator.app.store.SessionRows;
import network.assay.coordinator.app.store.SessionRows.Session;
import network.assay.coordinator.app.store.SessionRows.State;

/**
 * Settles sessions. When a session is used up or has expired, its highest voucher is claimed on
 * chain, in a batch with others. Later the session is closed, which refunds the remainder.
 */
public final class SessionKeeper {
  private static final int AT_ONCE_MAX = 200;
  private static final int CLAIMS_MAX = 50;

  /** A claim that is not on chain after this time is resent. The market never pays twice. */
  private static final long AGAIN_MS = 60_000;

  private final Database database;
  private final Chain chain;
  private final PaymentCalls calls;
  private final PaymentSessionService sessionService;
  private final SessionCounter counter;
  private final LongSupplier clockMs;
  private final Runnable wake;
  private final Map<Long, Long> owedAtMs = new ConcurrentHashMap<>();

  public SessionKeeper(
      Database database,
      Chain chain,
      PaymentCalls calls,
      PaymentSessionService sessionService,
      SessionCounter counter,
      LongSupplier clockMs,
      Runnable wake) {
    this.database = database;
    this.chain = chain;
    this.calls = calls;
    this.sessionService = sessionService;
    this.counter = counter;
    this.clockMs = clockMs;
    this.wake = wake;
  }

  public void step() {
    List<Session> live = database.transaction(tx -> SessionRows.live(tx, AT_ONCE_MAX));
    if (live.isEmpty()) {
      return;
    }
    long nowS = chain.nowS();
    List<Owed> owed = new ArrayList<>();
    for (Session session : live) {
      Session now = sessionService.opened(session);
      if (now.state() == State.OPEN) {
        inspect(now, nowS, owed);
      }
    }
    if (!owed.isEmpty()) {
      claim(owed);
    }
  }

  private void inspect(Session session, long nowS, List<Owed> owed) {
    RateFacts job = chain.metered().orElseThrow().job(session.jobId());
    if (job.state() == JobState.NONE) {
      // A reorg dropped the session's opening transaction. That transaction is resent, but can fail
      // if the consumer has spent the funds meanwhile.
      set(session, State.OPENING, session.expiresAt());
      return;
    }
    if (job.state() != JobState.RUNNING) {
      set(session, State.CLOSED, job.runUntil());
      return;
    }
    if (job.runUntil() != session.expiresAt()) {
      set(session, State.OPEN, job.runUntil()); // the consumer stopped the session early
    }
    BigInteger due = session.price().multiply(BigInteger.valueOf(session.tickets().highest()));
    boolean over = nowS > job.runUntil();
    boolean usedUp = due.add(session.price()).compareTo(job.funded()) > 0;
    Signature voucher = session.voucher();
    if (nowS > job.closesAt()) {
      enqueue("close/", session.jobId(), Outbox.Kind.EXPIRE, calls.close(session.jobId()));
    } else if (voucher != null
        && due.compareTo(job.paid()) > 0
        && (over || usedUp)
        && isDue(session)
        && owed.size() < CLAIMS_MAX) {
      owed.add(new Owed(session.jobId(), due, voucher));
    }
  }

  private boolean isDue(Session session) {
    Long last = owedAtMs.get(session.jobId());
    return last == null || clockMs.getAsLong() - last > AGAIN_MS;
  }

  private void set(Session session, State state, long untilS) {
    counter.forget(session.jobId());
    database.run(tx -> SessionRows.set(tx, session.jobId(), state, untilS));
  }

  private void claim(List<Owed> owed) {
    long nowMs = clockMs.getAsLong();
    long first = owed.getFirst().jobId();
    enqueue("vouchers/" + nowMs + "/", first, Outbox.Kind.CLAIM_VOUCHERS, calls.claim(owed));
    owedAtMs.values().removeIf(atMs -> nowMs - atMs > AGAIN_MS);
    owed.forEach(each -> owedAtMs.put(each.jobId(), nowMs));
  }

  private void enqueue(
      String name, long jobId, Outbox.Kind kind, network.assay.coordinator.app.store.Call call) {
    boolean fresh =
        database.transaction(tx ->
            Outbox.add(
                tx,
                new Outbox.Entry(name + JobIds.text(jobId), kind, jobId, call),
                clockMs.getAsLong()));
    if (fresh) {
      wake.run();
    }
  }
}
