package network.assay.contracts.client.send;

import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.HeadSource;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.rpc.TxReceipt;
import network.assay.contracts.client.send.JournalEntry.Mined;
import network.assay.contracts.client.send.JournalEntry.State;
import network.assay.contracts.client.send.Reconciler.View;
import network.assay.contracts.client.sign.TxSigner;
import network.assay.contracts.client.store.Store;
import network.assay.contracts.protocol.Address;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends one key's transactions so that each intent (transaction request) executes at most once,
 * despite crashes, dropped transactions, rising fees and reorgs.
 *
 * <p>The journal prevents duplicates: intents and nonces map one to one, and a signed transaction
 * is stored before any node sees it. After a restart, the sender searches the chain for all
 * attempts of each intent, and rebroadcasts those that were not mined.
 *
 * <p>Sending stalls if no endpoint responds, the balance is empty, or the base fee stays above the
 * cap. If another program uses the same key, an intent may end as {@link TxOutcome.Displaced}.
 */
public final class TransactionSender implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TransactionSender.class);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(5);

  /** The factor by which polling slows down while idle. A new intent wakes the sender. */
  private static final int IDLE_TIMES = 5;

  private static final Duration IDLE_MAX = Duration.ofSeconds(1);

  private final RpcEndpoints rpc;
  private final TxSigner signer;
  private final SenderConfig config;
  private final JournalHome home;
  private final TxJournal journal;
  private final ViewSource views;
  private final Dispatcher dispatcher;
  private final LateEndpointWait lateEndpoints;
  private final AtomicLong checkedNonce;
  private final Map<String, CompletableFuture<TxOutcome>> waiting = new ConcurrentHashMap<>();

  private volatile boolean closed;
  private volatile boolean woken;
  private volatile @Nullable Thread thread;
  private volatile HealthReading health =
      HealthReading.down("the transaction sender has not polled the chain yet");

  /**
   * Creates a sender whose journal belongs to this process alone.
   *
   * @param store the journal's store, which other parts of the process may share
   * @param reasons the decoder for the errors of the called contracts
   * @throws network.assay.contracts.client.store.StoreException if the journal is another chain's
   */
  public TransactionSender(
      RpcEndpoints rpc, TxSigner signer, Store store, SenderConfig config, RevertReasons reasons) {
    this(rpc, signer, JournalHome.of(store), config, reasons);
  }

  /**
   * Creates a sender on a journal that several processes share. Only the lease holder sends. The
   * other processes wait for the outcomes of the intents that they submitted.
   *
   * @param home the storage, in which the tables of {@link TxJournal} must already exist
   * @throws network.assay.contracts.client.store.StoreException if the journal is another chain's
   */
  public TransactionSender(
      RpcEndpoints rpc,
      TxSigner signer,
      JournalHome home,
      SenderConfig config,
      RevertReasons reasons) {
    this.rpc = rpc;
    this.lateEndpoints = new LateEndpointWait(rpc);
    this.home = home;
    this.signer = signer;
    this.config = config;
    String genesis =
        rpc.read("the genesis block", node -> node.header(0))
            .map(BlockHeader::hash)
            .orElse("unknown");
    this.journal = new TxJournal(home, signer.address(), rpc.chainId(), genesis);
    this.checkedNonce = new AtomicLong(journal.highestNonce().orElse(-1L) + 1);
    Reconciler reconciler = new Reconciler(rpc, journal, signer.address(), config, reasons);
    this.views = new ViewSource(rpc, journal, reconciler, signer.address());
    this.dispatcher = new Dispatcher(rpc, journal, signer, config, reasons);
  }

  /** Starts the sending thread. It may be called only once. */
  public void start() {
    if (thread != null || closed) {
      throw new IllegalStateException("the sender of " + signer.address() + " was started before");
    }
    thread = Thread.ofVirtual().name("send-" + signer.address()).start(this::listenAndRun);
  }

  /**
   * Sets a rule that decides whether an intent may use its estimated gas. An intent that fails the
   * rule is refused. Call this method before {@link #start}.
   */
  public void limitGas(BiPredicate<TxIntent, Long> allows) {
    dispatcher.limitGas(allows);
  }

  public Address address() {
    return signer.address();
  }

  /**
   * Stores the intent in the journal for sending. Submitting the same id and content again, even
   * after a restart, sends nothing more and returns the same outcome.
   *
   * @return a future that completes when the transaction is {@code confirmations} deep, or was
   *     refused or displaced. It has no timeout, and cancelling it does not cancel the transaction.
   * @throws IntentConflict if the id was used with another recipient, value or data
   */
  public CompletableFuture<TxOutcome> submit(TxIntent intent) {
    journal.admit(intent);
    CompletableFuture<TxOutcome> future =
        waiting.computeIfAbsent(intent.id(), id -> new CompletableFuture<>());
    wake();
    return future.copy();
  }

  public CompletableFuture<TxOutcome> submit(
      String intentId, Address to, String data, BigInteger valueWei) {
    return submit(new TxIntent(intentId, Optional.of(to), data, valueWei, 0));
  }

  /**
   * Like {@link #submit(TxIntent)}, for callers that ignore the outcome or read it from events.
   *
   * @throws IntentConflict if the id was used with another recipient, value or data
   */
  public void enqueue(TxIntent intent) {
    journal.admit(intent);
    wake();
  }

  private void wake() {
    woken = true;
    LockSupport.unpark(thread);
  }

  private void listenAndRun() {
    Thread self = Thread.currentThread();
    try (HeadSource.Registration _ = rpc.heads().onChange(() -> LockSupport.unpark(self))) {
      run();
    }
  }

  private void run() {
    Duration pause = config.pollInterval();
    boolean busy = false;
    while (!closed) {
      try {
        busy = tickIfDue(busy);
        pause = busy ? config.pollInterval() : idlePause();
      } catch (RuntimeException | Error e) { // Catch errors too: nothing restarts this thread.
        views.forget();
        if (!closed) {
          // Omit the stack trace for an outage: it would repeat at every retry and add nothing.
          LOG.atWarn()
              .setCause(e instanceof RpcException.Unavailable ? null : e)
              .log("sender of {}: {}; trying again", signer.address(), e.getMessage());
        }
        health = HealthReading.down("sender of " + signer.address() + ": " + e.getMessage());
        pause = pause.multipliedBy(2).compareTo(PAUSE_MAX) > 0 ? PAUSE_MAX : pause.multipliedBy(2);
      }
      if (!closed && !woken) {
        LockSupport.parkNanos(pause.toNanos());
      }
    }
  }

  /**
   * Runs a round of sending if one is due, and returns whether work is pending. A round is due, for
   * example, after a new block or a new intent. On a chain without a regular block interval, it is
   * due at every poll while work is pending.
   */
  private boolean tickIfDue(boolean busy) {
    boolean wasWoken = woken;
    woken = false;
    boolean isIrregular = rpc.heads().interval().isZero();
    if ((isIrregular && (busy || wasWoken)) || !home.holds().getAsBoolean()) {
      return tick();
    }
    BlockHeader head = rpc.heads().recent(idlePause().dividedBy(2));
    if (!wasWoken && !dispatcher.isResendDue() && views.isUnchanged(head)) {
      return busy;
    }
    View view = views.at(head);
    if (view.head() > head.number()) {
      // Refresh the cached head, so that a caller that receives an outcome does not then read state
      // from before its transaction.
      head = rpc.heads().poll();
    }
    boolean isBusy = tick(view);
    views.handled(head, view);
    return isBusy;
  }

  private Duration idlePause() {
    Duration rare = config.pollInterval().multipliedBy(IDLE_TIMES);
    return rare.compareTo(IDLE_MAX) < 0
        ? rare
        : IDLE_MAX.compareTo(config.pollInterval()) > 0 ? IDLE_MAX : config.pollInterval();
  }

  /**
   * Runs one round: reads the chain, updates the journal and sends. Tests may call it directly.
   *
   * @return whether work is pending
   */
  boolean tick() {
    if (!home.holds().getAsBoolean()) {
      standBy();
      return true;
    }
    return tick(views.read());
  }

  private boolean tick(View view) {
    int inFlight = dispatcher.run(view);
    if (inFlight > 0) {
      rpc.heads().keepAwake();
    }
    settleWaiting(view);
    @Nullable String lastError = dispatcher.lastError();
    health =
        lastError == null
            ? HealthReading.up(
                "sender of "
                    + signer.address()
                    + ": "
                    + inFlight
                    + " in flight at block "
                    + view.head())
            : HealthReading.degraded("sender of " + signer.address() + ": " + lastError);
    return inFlight > 0 || !waiting.isEmpty() || !journal.inState(State.QUEUED, 1).isEmpty();
  }

  /** While another process holds the lease, only checks the outcomes of our own intents. */
  private void standBy() {
    dispatcher.standBy();
    views.forget();
    if (!waiting.isEmpty()) {
      settleWaiting(new View(rpc.heads().latest().number(), BigInteger.ZERO, 0));
    }
    health = HealthReading.up("sender of " + signer.address() + ": another coordinator sends");
  }

  private void settleWaiting(View view) {
    lateEndpoints.forgetAllBut(waiting.keySet());
    waiting.forEach((id, future) ->
        journal
            .find(id)
            .flatMap(entry -> outcome(entry, view))
            .ifPresent(outcome -> {
              waiting.remove(id, future);
              future.complete(outcome);
            }));
  }

  private Optional<TxOutcome> outcome(JournalEntry entry, View view) {
    String id = entry.intent().id();
    return switch (entry.state()) {
      case QUEUED, SENT -> Optional.empty();
      case REFUSED -> Optional.of(new TxOutcome.Refused(id, reason(entry)));
      case DISPLACED -> Optional.of(new TxOutcome.Displaced(id, entry.requireNonce()));
      case MINED, FINAL -> minedOutcome(entry, view);
    };
  }

  private Optional<TxOutcome> minedOutcome(JournalEntry entry, View view) {
    Mined mined = entry.requireMined();
    if (view.head() - mined.blockNumber() + 1 < config.confirmations()
        || !lateEndpoints.isOver(entry.intent().id(), mined.blockNumber())) {
      return Optional.empty();
    }
    Optional<TxReceipt> receipt =
        rpc.read("the receipt of " + entry.intent().id(), node -> node.receipt(mined.hash()));
    return receipt
        .filter(r -> r.blockHash().equals(mined.blockHash()))
        .map(r ->
            r.succeeded()
                ? new TxOutcome.Included(entry.intent().id(), r)
                : new TxOutcome.Reverted(entry.intent().id(), r, reason(entry)));
  }

  private static RevertReason reason(JournalEntry entry) {
    RevertReason reason = entry.reason();
    return reason == null ? RevertReason.own("None") : reason;
  }

  /** Returns the intent's status, or empty if it was never submitted. */
  public Optional<Status> status(String intentId) {
    return journal
        .find(intentId)
        .map(e ->
            new Status(
                Status.Phase.valueOf(e.state().name()),
                Optional.ofNullable(e.nonce()),
                e.attempts().stream().map(JournalEntry.Attempt::hash).toList()));
  }

  /**
   * The progress of an intent.
   *
   * @param nonce empty while queued or refused
   * @param hashes the hashes of all its signed transactions, cheapest first; at most one is mined
   */
  public record Status(Phase phase, Optional<Long> nonce, List<String> hashes) {
    /** An intent's state: QUEUED → SENT ⇄ MINED → FINAL; QUEUED → REFUSED; SENT → DISPLACED. */
    public enum Phase {
      QUEUED,
      SENT,
      MINED,
      FINAL,
      REFUSED,
      DISPLACED
    }
  }

  /**
   * UP if the last round had no problem, DEGRADED with the reason if a transaction is stuck, and
   * DOWN if no round has run, the last one failed, or the sender is stopped.
   */
  public HealthReading health() {
    Thread running = thread;
    if (closed || (running != null && !running.isAlive())) {
      return HealthReading.down("the sender of " + signer.address() + " is stopped");
    }
    return health;
  }

  /**
   * Reads whether another program, such as a wallet, has sent from this account since the last
   * call. The first call looks at what followed the journal's last transaction at the start.
   */
  public boolean hadForeignTransaction() {
    long next = rpc.read("the nonce of " + address(), node -> node.nonceLatest(address().hex()));
    return journal.freeNonce(checkedNonce.getAndAccumulate(next, Math::max)) < next;
  }

  /** The cached forecast of how long the gas balance lasts. Empty until the chain is read. */
  public Optional<GasOutlook> gas() {
    return dispatcher.gas();
  }

  /** Reports DEGRADED, with the amount to add, if the ETH for gas lasts under three days. */
  public HealthReading gasHealth() {
    return gas()
        .map(GasOutlook::health)
        .orElseGet(() -> HealthReading.degraded("The gas balance has not been read yet."));
  }

  /**
   * Stops after the current round. Pending intents resume at the next start. The store stays open.
   */
  @Override
  public void close() {
    closed = true;
    Thread running = thread;
    if (running != null) {
      LockSupport.unpark(running);
      try {
        if (!running.join(Duration.ofSeconds(10))) {
          LOG.warn("the sender of {} did not stop within 10 s", signer.address());
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    waiting.values().forEach(f -> f.cancel(false));
  }
}
