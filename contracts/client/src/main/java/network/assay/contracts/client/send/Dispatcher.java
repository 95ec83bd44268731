package network.assay.contracts.client.send;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.send.JournalEntry.Attempt;
import network.assay.contracts.client.send.JournalEntry.State;
import network.assay.contracts.client.send.Reconciler.View;
import network.assay.contracts.client.sign.TxSigner;
import network.assay.contracts.client.sign.TxSigner.SignedTx;
import network.assay.contracts.client.sign.TxSigner.UnsignedTx;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives nonces, signs, sends, raises fees. Every signed transaction is in the journal before a node
 * sees it.
 */
final class Dispatcher {
  private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);

  private static final long RETURN_HEEDED_NANOS = 1_000_000_000L;

  private final RpcEndpoints rpc;
  private final TxJournal journal;
  private final TxSigner signer;
  private final SenderConfig config;
  private final RevertReasons reasons;
  private final GasEstimator estimator;
  private final GasBalance balance;
  private final Tips tips;

  /**
   * When a transaction was last handed to the nodes (monotonic); empty after a restart, so that all
   * are handed over again.
   */
  private final Map<String, Long> sentAtNanos = new HashMap<>();

  /** Why the nodes refused a transaction when it was last sent, by its hash. */
  private final Map<String, String> refusals = new HashMap<>();

  /** Until when the nodes may have forgotten what they had not mined (monotonic). */
  private long returnedAtNanos = System.nanoTime();

  /** The gas of a typical contract call. 0 until it is first needed. */
  private long usualGas;

  private volatile BiPredicate<TxIntent, Long> gasPolicy = (_, _) -> true;

  private long returnsSeen;
  private long gapSinceNanos = -1;
  private @Nullable String trouble;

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
    this.balance = new GasBalance(rpc, signer.address());
  }

  void limitGas(BiPredicate<TxIntent, Long> allows) {
    gasPolicy = allows;
  }

  /** What stands in the way, in a sentence; null where nothing does. */
  @Nullable String trouble() {
    return trouble;
  }

  /** Returns how many are in flight afterwards. They are read once: a report has 200 kB here. */
  int run(View view) {
    trouble = null;
    noteReturns();
    reopenVanished(view);
    List<JournalEntry> sent = journal.inState(State.SENT, config.inFlightMax());
    forgetAllBut(sent);
    for (JournalEntry entry : sent) {
      if (entry.requireNonce() >= view.nonce()) {
        keepAlive(entry, view);
      }
    }
    int inFlight = launchQueued(view, sent.size());
    fillGap(view, sent);
    shortfall(view, sent).ifPresent(shortfall -> trouble = shortfall);
    return inFlight;
  }

  /** The balance must cover the oldest unmined transaction, or else a typical call. */
  private Optional<String> shortfall(View view, List<JournalEntry> sent) {
    for (JournalEntry entry : sent) {
      if (entry.requireNonce() >= view.nonce()) {
        BigInteger feeWei =
            entry.lastAttempt().fees().max().multiply(BigInteger.valueOf(entry.gasLimit()));
        return balance.shortfall(view, feeWei.add(entry.intent().valueWei()), entry.intent().id());
      }
    }
    if (usualGas == 0) {
      usualGas = estimator.transferGas() * GasReserve.TRANSFERS_PER_CALL;
    }
    BigInteger feeWei =
        firstFees(view, tips.lastKnown()).max().multiply(BigInteger.valueOf(usualGas));
    return balance.shortfall(view, feeWei, "the next transaction");
  }

  private Fees firstFees(View view, BigInteger tip) {
    return Fees.first(view.baseFee(), tip, config.maxFeePerGasCap());
  }

  /**
   * Whether an endpoint has recovered, and may have lost its pool. This is true at most once a
   * second, because each time costs a call for every transaction in flight.
   */
  boolean isResendDue() {
    return rpc.returns() != returnsSeen
        && System.nanoTime() - returnedAtNanos >= RETURN_HEEDED_NANOS;
  }

  private void noteReturns() {
    if (isResendDue()) {
      returnsSeen = rpc.returns();
      returnedAtNanos = System.nanoTime();
    }
  }

  /**
   * A reorganisation deeper than finalityBlocks: what was final is not on the chain any more, and
   * goes out again as it was.
   */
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

  private void keepAlive(JournalEntry entry, View view) {
    Attempt last = entry.lastAttempt();
    trouble = refusals.getOrDefault(last.hash(), trouble);
    @Nullable Long sentAt = sentAtNanos.get(last.hash());
    if (sentAt == null) {
      send(last);
    } else if (System.currentTimeMillis() - last.signedAtMs() >= config.bumpAfter().toMillis()
        || last.fees().max().compareTo(view.baseFee()) < 0) {
      raise(entry, view);
    } else if (sentAt - returnedAtNanos < 0
        || System.nanoTime() - sentAt >= config.bumpAfter().toNanos() / 3) {
      send(last); // a node may have dropped it from its pool, or was started anew without it
    }
  }

  private void raise(JournalEntry entry, View view) {
    Attempt last = entry.lastAttempt();
    boolean lacksBaseFee = last.fees().max().compareTo(view.baseFee()) < 0;
    BigInteger tipMin = lacksBaseFee ? BigInteger.ZERO : tips.afterTimeout(last.fees().priority());
    Optional<Fees> fees = last.fees().bumped(view.baseFee(), tipMin, config.maxFeePerGasCap());
    if (fees.isEmpty()) {
      if (System.nanoTime() - sentAtNanos.getOrDefault(last.hash(), 0L)
          >= config.bumpAfter().toNanos() / 3) {
        send(last);
      }
      // After the send, because the cap explains a refusal better than the node does.
      trouble =
          entry.intent().id()
              + " is not mined at "
              + last.fees().max()
              + " wei per gas, and the cap of "
              + config.maxFeePerGasCap()
              + " leaves no room for a fee increase (base fee "
              + view.baseFee()
              + ")";
      return;
    }
    Attempt next = sign(entry.intent(), entry.requireNonce(), entry.gasLimit(), fees.get());
    LOG.info(
        "{}: nonce {} not mined, raising its fee to {} wei per gas",
        entry.intent().id(),
        entry.nonce(),
        fees.get().max());
    journal.addAttempt(entry.intent().id(), next);
    send(next);
  }

  private int launchQueued(View view, int sent) {
    int inFlight = sent;
    for (JournalEntry entry : journal.inState(State.QUEUED, config.inFlightMax() - inFlight)) {
      long gas = gasLimit(entry.intent(), inFlight > 0);
      if (gas == 0) {
        break; // stays queued, and the order of submission stays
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
    Attempt attempt = sign(intent, nonce, gas, firstFees(view, tips.current()));
    journal.launch(intent.id(), nonce, gas, attempt);

    send(attempt);
  }

  /**
   * Gas to offer; 0 where it cannot be told now, −1 where the intent was refused. With others in
   * flight a revert may only mean that it builds on them: then it waits.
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
        trouble = intent.id() + " waits: " + e.getMessage();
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
   * A nonce below ours that nothing has (foreign transactions that a reorganisation removed) blocks
   * everything above it. After a while without a queued intent that would take it, an empty payment
   * to ourselves does.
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

  private Attempt sign(TxIntent intent, long nonce, long gas, Fees fees) {
    SignedTx signed =
        signer.sign(
            new UnsignedTx(
                rpc.chainId(),
                nonce,
                gas,
                fees.priority(),
                fees.max(),
                intent.to(),
                intent.valueWei(),
                intent.data()));
    return new Attempt(signed.hash(), signed.raw(), fees, System.currentTimeMillis());
  }

  private void send(Attempt attempt) {
    sentAtNanos.put(attempt.hash(), System.nanoTime());
    refusals.remove(attempt.hash());
    rpc.broadcast(attempt.raw()).ifPresent(refusal -> refused(attempt, refusal));
  }

  private void refused(Attempt attempt, RpcException refusal) {
    String message = String.valueOf(refusal.getMessage()).toLowerCase(Locale.ROOT);
    if (message.contains("nonce too low") || message.contains("nonce_too_low")) {
      return; // mined or displaced: the next look says which
    }
    trouble = "transaction " + attempt.hash() + " was not taken: " + refusal.getMessage();
    refusals.put(attempt.hash(), trouble);
    LOG.warn("{}", trouble);
  }

  /** Forgets what is no longer in flight. */
  void forgetAllBut(List<JournalEntry> inFlight) {
    sentAtNanos
        .keySet()
        .removeIf(hash ->
            inFlight.stream()
                .flatMap(e -> e.attempts().stream())
                .noneMatch(a -> a.hash().equals(hash)));
    refusals.keySet().retainAll(sentAtNanos.keySet());
  }
}
