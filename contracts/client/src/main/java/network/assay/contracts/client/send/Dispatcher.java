package network.assay.contracts.client.send;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.send.JournalEntry.State;
import network.assay.contracts.client.send.Reconciler.View;
import network.assay.contracts.client.sign.TxSigner;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives queued intents (transaction requests) their gas limits and nonces, and passes them to the
 * broadcaster.
 */
final class Dispatcher {
  private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);

  private final RpcEndpoints rpc;
  private final TxJournal journal;
  private final TxSigner signer;
  private final SenderConfig config;
  private final RevertReasons reasons;
  private final GasEstimator estimator;
  private final GasBalance balance;
  private final Tips tips;
  private final Broadcaster broadcaster;

  private volatile BiPredicate<TxIntent, Long> gasPolicy = (_, _) -> true;

  private long gapSinceNanos = -1;
  private @Nullable String lastError;

  Dispatcher(
      RpcEndpoints rpc,
      TxJournal journal,
      TxSigner signer,
      SenderConfig config,
      RevertReasons reasons) {
    this.rpc = rpc;
    this.journal = journal;
    this.signer = signer;
    this.config = config;
    this.reasons = reasons;
    this.estimator = new GasEstimator(rpc, signer.address());
    this.tips = new Tips(rpc, config);
    this.balance = new GasBalance(rpc, signer.address(), journal);
    this.broadcaster = new Broadcaster(rpc, journal, signer, config, tips, balance);
  }

  void limitGas(BiPredicate<TxIntent, Long> allows) {
    gasPolicy = allows;
  }

  /** Describes what prevents sending, or returns null if there is no problem. */
  @Nullable String lastError() {
    return lastError == null ? broadcaster.lastError() : lastError;
  }

  /**
   * Runs one round of sending, and returns the number of transactions in flight. They are read from
   * the journal only once per round, because a transaction with an oracle report can be 200 kB.
   */
  int run(View view) {
    lastError = null;
    reopenVanished(view);
    List<JournalEntry> sent = journal.inState(State.SENT, config.inFlightMax());
    List<JournalEntry> unmined =
        sent.stream().filter(entry -> entry.requireNonce() >= view.nonce()).toList();
    broadcaster.keepAlive(unmined, view);
    int inFlight = launchQueued(view, sent.size());
    fillGap(view, sent);
    GasOutlook gas =
        balance.update(view, firstFees(view, tips.lastKnown()), broadcaster.unminedWei());
    if (gas.isShort()) {
      lastError =
          unmined.size() == 1
              ? gas.shortfall(unmined.getFirst().intent().id())
              : gas.health().reason();
    }
    return inFlight;
  }

  /** Updates the forecast of the gas balance while another process is the one that sends. */
  void standBy() {
    broadcaster.forget();
    if (balance.isStale()) {
      BlockHeader head = rpc.heads().latest();
      View view = new View(head.number(), head.baseFeePerGas(), 0);
      var _ = balance.update(view, firstFees(view, tips.lastKnown()), BigInteger.ZERO);
    }
  }

  Optional<GasOutlook> gas() {
    return balance.outlook();
  }

  boolean isResendDue() {
    return broadcaster.isResendDue();
  }

  private Fees firstFees(View view, BigInteger tip) {
    return Fees.first(view.baseFee(), tip, config.maxFeePerGasCap());
  }

  /** Marks final transactions for resending if a reorg deeper than finalityBlocks removed them. */
  private void reopenVanished(View view) {
    if (journal.highestNonce().orElse(-1L) < view.nonce()) {
      return;
    }
    for (JournalEntry entry : journal.finalFrom(view.nonce())) {
      LOG.error(
          "{}: nonce {} was final and is not on the chain; sending it again",
          entry.intent().id(),
          entry.requireNonce());
      journal.unmined(entry.intent().id());
    }
  }

  private int launchQueued(View view, int sent) {
    int inFlight = sent;
    for (JournalEntry entry : journal.inState(State.QUEUED, config.inFlightMax() - inFlight)) {
      long gas = broadcaster.hasRoom(view) ? gasLimit(entry.intent(), inFlight > 0) : 0;
      if (gas == 0) {
        break; // Later intents wait too, which keeps the order of submission.
      }
      if (gas > 0) {
        launch(entry.intent(), gas, view);
        inFlight++;
      }
    }
    return inFlight;
  }

  private void launch(TxIntent intent, long gas, View view) {
    long nonce = journal.freeNonce(view.nonce());
    broadcaster.launch(intent, nonce, gas, firstFees(view, tips.current()), view);
  }

  /**
   * Returns the gas limit, 0 to try again later, or −1 if the intent was refused. An intent that
   * reverts waits while other transactions are in flight, because it may depend on them.
   */
  private long gasLimit(TxIntent intent, boolean othersInFlight) {
    long max = estimator.limits().transactionGas();
    try {
      long needed = intent.gasLimit() > 0 ? intent.gasLimit() : estimator.estimate(intent);
      if (needed > max) {
        return refuse(intent, aboveCap(String.valueOf(needed), max));
      }
      if (!gasPolicy.test(intent, needed)) {
        return refuse(intent, RevertReason.own("GasAboveLimit", String.valueOf(needed)));
      }
      int spareSlots = intent.data().equals("0x") ? 0 : 1;
      return intent.gasLimit() > 0
          ? needed
          : estimator.gasLimit(needed, config.gasMarginPercent(), spareSlots);
    } catch (RpcException.ErrorAnswer e) {
      boolean outOfGas = GasEstimator.isOutOfGas(e) && e.data().orElse("0x").equals("0x");
      if (!outOfGas && !e.isRevert()) {
        lastError = intent.id() + " waits: " + e.getMessage();
        return 0;
      }
      return othersInFlight
          ? 0
          : refuse(intent, outOfGas ? aboveCap(e.nodeMessage(), max) : reasons.decode(e));
    }
  }

  private static RevertReason aboveCap(String needed, long max) {
    return RevertReason.own("GasAboveCap", needed, String.valueOf(max));
  }

  private long refuse(TxIntent intent, RevertReason reason) {
    LOG.info("{} is not sent: {}", intent.id(), reason);
    journal.refused(intent.id(), reason);
    return -1;
  }

  /**
   * Fills an unused nonce, which blocks all higher ones, with a zero-value transfer to this
   * account. Such a gap arises when a reorg removes a transaction that this journal did not send.
   * Waits for bumpAfter first, because a queued intent may take the nonce.
   */
  private void fillGap(View view, List<JournalEntry> sent) {
    long free = journal.freeNonce(view.nonce());
    boolean gap = sent.stream().anyMatch(e -> e.requireNonce() > free);
    if (!gap) {
      gapSinceNanos = -1;
      return;
    }
    long now = System.nanoTime();
    if (gapSinceNanos < 0) {
      gapSinceNanos = now;
    } else if (now - gapSinceNanos >= config.bumpAfter().toNanos()) {
      LOG.warn(
          "nonce {} of {} is missing and blocks others: filling it with an empty payment",
          free,
          signer.address());
      TxIntent filler = TxIntent.pay("fill-nonce-" + free, signer.address(), BigInteger.ZERO);
      long gas = estimator.gasLimit(estimator.transferGas(), config.gasMarginPercent(), 0);
      if (journal.admit(filler).state() == State.QUEUED) {
        launch(filler, gas, view);
      }
    }
  }
}
