package network.assay.contracts.client.send;

import java.math.BigInteger;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.send.JournalEntry.Attempt;
import network.assay.contracts.client.send.Reconciler.View;
import network.assay.contracts.client.sign.TxSigner;
import network.assay.contracts.client.sign.TxSigner.SignedTx;
import network.assay.contracts.client.sign.TxSigner.UnsignedTx;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps unmined transactions in the nodes' pools, and raises a fee only if that can help. Every
 * signed transaction is in the journal before a node sees it.
 */
final class Broadcaster {
  private static final Logger LOG = LoggerFactory.getLogger(Broadcaster.class);
  private static final Comparator<Attempt> BY_FEE = Comparator.comparing(each -> each.fees().max());
  private static final long RETURN_HEEDED_NANOS = 1_000_000_000L;

  /** Limits fee increases within one block, because they cannot help while the chain is halted. */
  private static final int RAISES_PER_BLOCK_MAX = 8;

  /** The number of transactions per sender that any node's pool accepts. This is Reth's limit. */
  private static final int POOL_SLOTS_MIN = 16;

  /** The transaction that is currently broadcast for one nonce, and how the nodes responded. */
  private static final class Bid {
    final long sinceMs = System.currentTimeMillis();
    Attempt attempt;
    long sentAtNanos;
    long raisedAtBlock;
    int raisesAtBlock;
    boolean reachedNode;
    boolean wasUnaffordable;

    /** The account's nonce when a full pool rejected this attempt, or -1 if none did. */
    long crowdedAtNonce = -1;

    @Nullable RpcException refusal;

    Bid(Attempt attempt) {
      this.attempt = attempt;
    }

    boolean mayNeedHigherFee() {
      if (refusal == null || refusal instanceof RpcException.Unavailable) {
        return reachedNode;
      }
      // A higher fee cannot fix an "insufficient funds" error. On a rollup, that error can occur
      // even if the balance covers the gas, because there is also a data fee.
      return !wasRefusedWith("funds")
          && Stream.of("price", "fee", "tip", "replacement", "full").anyMatch(this::wasRefusedWith);
    }

    boolean wasRefusedWith(String words) {
      String message = refusal == null ? "" : String.valueOf(refusal.getMessage());
      return message.toLowerCase(Locale.ROOT).replace('_', ' ').contains(words);
    }
  }

  private final RpcEndpoints rpc;
  private final TxJournal journal;
  private final TxSigner signer;
  private final SenderConfig config;
  private final Tips tips;
  private final GasBalance balance;

  /** The current bid for each nonce. Empty after a restart, so every transaction is resent. */
  private final Map<Long, Bid> bids = new HashMap<>();

  /** When all transactions were last marked for resending because an endpoint had recovered. */
  private long returnedAtNanos = System.nanoTime();

  private long returnsSeen;
  private BigInteger unminedWei = BigInteger.ZERO;
  private @Nullable String lastError;

  Broadcaster(
      RpcEndpoints rpc,
      TxJournal journal,
      TxSigner signer,
      SenderConfig config,
      Tips tips,
      GasBalance balance) {
    this.rpc = rpc;
    this.journal = journal;
    this.signer = signer;
    this.config = config;
    this.tips = tips;
    this.balance = balance;
  }

  /** Describes why a transaction cannot be mined, or returns null if there is no problem. */
  @Nullable String lastError() {
    return lastError;
  }

  /** The most that the unmined transactions can cost. */
  BigInteger unminedWei() {
    return unminedWei;
  }

  /**
   * Whether to resend all transactions, because an endpoint has recovered and may have lost its
   * pool. This is true at most once a second, because a resend costs one call per transaction.
   */
  boolean isResendDue() {
    return rpc.returns() != returnsSeen
        && System.nanoTime() - returnedAtNanos >= RETURN_HEEDED_NANOS;
  }

  /** Whether another transaction should get a nonce now. */
  boolean hasRoom(View view) {
    return bids.size() < POOL_SLOTS_MIN
        || (lastError == null
            && bids.values().stream().noneMatch(bid -> bid.crowdedAtNonce >= 0)
            && balance.wei(view).compareTo(unminedWei) > 0);
  }

  /** Rebroadcasts or reprices the unmined transactions, which must be ordered by nonce. */
  void keepAlive(List<JournalEntry> unmined, View view) {
    lastError = null;
    unminedWei = BigInteger.ZERO;
    if (isResendDue()) {
      returnsSeen = rpc.returns();
      returnedAtNanos = System.nanoTime();
    }
    bids.keySet().retainAll(unmined.stream().map(JournalEntry::requireNonce).toList());
    for (JournalEntry entry : unmined) {
      Bid known = bids.get(entry.requireNonce());
      Bid bid = known == null ? startOver(entry, view) : renew(entry, known, view);
      Fees needed = neededFees(bid, view);
      bid.wasUnaffordable = !affords(entry, needed, view);
      track(entry.requireNonce(), bid, costWei(entry.intent(), entry.gasLimit(), needed), view);
    }
  }

  void launch(TxIntent intent, long nonce, long gas, Fees fees, View view) {
    Attempt attempt = sign(intent, nonce, gas, fees);
    journal.launch(intent.id(), nonce, gas, attempt);
    track(nonce, send(new Bid(attempt)), costWei(intent, gas, fees), view);
  }

  void forget() {
    bids.clear();
  }

  /**
   * Records a bid and adds its cost to the total. If a node rejects a transaction that has at least
   * POOL_SLOTS_MIN unmined ones before it, the node's pool is assumed to be full. The error message
   * is not used for this, because it varies by node.
   */
  private void track(long nonce, Bid bid, BigInteger costWei, View view) {
    bids.put(nonce, bid);
    unminedWei = unminedWei.add(costWei);
    boolean isCrowded = bid.refusal != null && nonce - view.nonce() >= POOL_SLOTS_MIN;
    bid.crowdedAtNonce = isCrowded ? view.nonce() : -1;
    if (lastError == null && bid.refusal != null && !isCrowded) {
      lastError =
          "transaction " + bid.attempt.hash() + " was not taken: " + bid.refusal.getMessage();
    }
  }

  /**
   * Restarts a transaction at its lowest fee, because earlier fee increases do not reflect current
   * prices. If a node rejects it as an underpriced replacement, the returned bid tracks the attempt
   * with the highest fee instead.
   */
  private Bid startOver(JournalEntry entry, View view) {
    Bid bid = send(new Bid(cheapestAttempt(entry, view)));
    Attempt highest = Collections.max(entry.attempts(), BY_FEE);
    if (!highest.equals(bid.attempt) && bid.wasRefusedWith("replacement")) {
      bid.attempt = highest;
      bid.refusal = null;
    }
    return bid;
  }

  /**
   * Returns the signed attempt with the lowest fee. If the market fee is below half of that fee,
   * returns an attempt at the market fee instead. Ignoring smaller drops limits how many attempts
   * are signed.
   */
  private Attempt cheapestAttempt(JournalEntry entry, View view) {
    Attempt cheapest = Collections.min(entry.attempts(), BY_FEE);
    Fees market = Fees.first(view.baseFee(), tips.current(), config.maxFeePerGasCap());
    boolean hasHalved = market.max().shiftLeft(1).compareTo(cheapest.fees().max()) < 0;
    return hasHalved ? replacement(entry, market) : cheapest;
  }

  private Bid renew(JournalEntry entry, Bid bid, View view) {
    if (bid.crowdedAtNonce >= 0) {
      // A higher fee cannot free a pool slot. Wait until one of our transactions is mined.
      return bid.crowdedAtNonce == view.nonce() ? bid : startOver(entry, view);
    }
    if (!affords(entry, neededFees(bid, view), view)) {
      return mayBeDropped(bid) ? startOver(entry, view) : bid;
    }
    if (bid.wasUnaffordable) {
      return startOver(entry, view);
    }
    int raises = bid.raisedAtBlock == view.head() ? bid.raisesAtBlock : 0;
    boolean isOutbid =
        System.currentTimeMillis() - bid.sinceMs >= config.bumpAfter().toMillis()
            && raises < RAISES_PER_BLOCK_MAX
            && bid.mayNeedHigherFee()
            // A higher fee cannot help while a lower nonce is stuck.
            && lastError == null;
    Optional<Fees> fees =
        isOutbid || lacksBaseFee(bid, view) ? raisedFees(entry, bid, view) : Optional.empty();
    if (fees.isEmpty()) {
      return mayBeDropped(bid) ? send(bid) : bid;
    }
    Bid raised = new Bid(replacement(entry, fees.get()));
    raised.raisedAtBlock = view.head();
    raised.raisesAtBlock = raises + 1;
    return send(raised);
  }

  private boolean mayBeDropped(Bid bid) {
    return bid.sentAtNanos - returnedAtNanos < 0
        || System.nanoTime() - bid.sentAtNanos >= config.bumpAfter().toNanos() / 3;
  }

  /** Returns higher fees, or empty if the fee cap or the balance allows no increase. */
  private Optional<Fees> raisedFees(JournalEntry entry, Bid bid, View view) {
    Fees last = bid.attempt.fees();
    BigInteger tipMin =
        lacksBaseFee(bid, view) ? BigInteger.ZERO : tips.afterTimeout(last.priority());
    Optional<Fees> fees = last.bumped(view.baseFee(), tipMin, config.maxFeePerGasCap());
    if (fees.isEmpty()) {
      lastError =
          "%s is not mined at %s wei per gas, and the cap of %s leaves no room for a fee increase (base fee %s)"
              .formatted(entry.intent().id(), last.max(), config.maxFeePerGasCap(), view.baseFee());
      return fees;
    }
    balance.invalidate();
    return fees.filter(raised -> affords(entry, raised, view));
  }

  private Attempt replacement(JournalEntry entry, Fees fees) {
    String id = entry.intent().id();
    LOG.info(
        "{}: nonce {} not mined, changing its fee to {} wei per gas",
        id,
        entry.nonce(),
        fees.max());
    for (Attempt earlier : entry.attempts()) {
      if (earlier.fees().equals(fees)) {
        return earlier;
      }
    }
    Attempt next = sign(entry.intent(), entry.requireNonce(), entry.gasLimit(), fees);
    journal.addAttempt(id, next);
    return next;
  }

  /** Returns the bid's fees, raised within the fee cap if they are below the current base fee. */
  private Fees neededFees(Bid bid, View view) {
    Fees fees = bid.attempt.fees();
    return lacksBaseFee(bid, view)
        ? fees.bumped(view.baseFee(), config.maxFeePerGasCap()).orElse(fees)
        : fees;
  }

  private static boolean lacksBaseFee(Bid bid, View view) {
    return bid.attempt.fees().max().compareTo(view.baseFee()) < 0;
  }

  /** Whether the balance covers this transaction and the unmined ones with lower nonces. */
  private boolean affords(JournalEntry entry, Fees fees, View view) {
    BigInteger neededWei = unminedWei.add(costWei(entry.intent(), entry.gasLimit(), fees));
    return balance.wei(view).compareTo(neededWei) >= 0;
  }

  private static BigInteger costWei(TxIntent intent, long gas, Fees fees) {
    return fees.max().multiply(BigInteger.valueOf(gas)).add(intent.valueWei());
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

  private Bid send(Bid bid) {
    bid.sentAtNanos = System.nanoTime();
    bid.refusal = rpc.broadcast(bid.attempt.raw()).orElse(null);
    bid.reachedNode |= !(bid.refusal instanceof RpcException.Unavailable);
    if (bid.wasRefusedWith("nonce too low")) {
      // The nonce is already mined. The next round finds out which transaction used it.
      bid.refusal = null;
    }
    if (bid.refusal != null) {
      LOG.warn("transaction {} was not taken: {}", bid.attempt.hash(), bid.refusal.getMessage());
      balance.invalidate();
    }
    return bid;
  }
}
