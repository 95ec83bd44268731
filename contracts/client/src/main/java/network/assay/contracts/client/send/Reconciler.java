package network.assay.contracts.client.send;

import java.math.BigInteger;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.CallRequest;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.client.rpc.TxReceipt;
import network.assay.contracts.client.send.JournalEntry.Attempt;
import network.assay.contracts.client.send.JournalEntry.Mined;
import network.assay.contracts.client.send.JournalEntry.State;
import network.assay.contracts.client.send.TxJournal.InBlock;
import network.assay.contracts.protocol.Address;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Updates the journal's states from the chain, including after reorgs. It sends nothing. */
final class Reconciler {
  private static final Logger LOG = LoggerFactory.getLogger(Reconciler.class);

  /** The number of recent blocks whose state every endpoint is assumed to keep. */
  private static final int STATE_BLOCKS = 8;

  /** The minimum time before a mined transaction counts as final, however fast the chain is. */
  private static final Duration FINALITY_MIN = Duration.ofSeconds(24);

  private final RpcEndpoints rpc;
  private final TxJournal journal;
  private final Address sender;
  private final SenderConfig config;
  private final RevertReasons reasons;

  /** The latest block's hash at the last check of mined transactions. Empty forces a check. */
  private String checkedHead = "";

  /**
   * For each nonce that is used on chain although none of our attempts has a receipt, the block
   * number at which that was first noticed.
   */
  private final Map<Long, Long> takenSince = new HashMap<>();

  Reconciler(
      RpcEndpoints rpc,
      TxJournal journal,
      Address sender,
      SenderConfig config,
      RevertReasons reasons) {
    this.rpc = rpc;
    this.journal = journal;
    this.sender = sender;
    this.config = config;
    this.reasons = reasons;
  }

  /** One endpoint's head block number and base fee, and the account's nonce at that block. */
  record View(long head, BigInteger baseFee, long nonce) {}

  View run(RpcNode node) {
    BlockHeader head = node.head();
    long nonce = node.nonceLatest(sender.hex());
    checkMined(node, head);
    List<JournalEntry> taken = journal.sentBelow(nonce);
    takenSince.keySet().retainAll(taken.stream().map(JournalEntry::requireNonce).toList());
    taken.forEach(entry -> checkSent(node, entry, head.number()));
    return new View(head.number(), head.baseFeePerGas(), nonce);
  }

  /**
   * Checks that the blocks of mined transactions are still canonical. The head's hash commits to
   * all earlier blocks, so an unchanged head needs no check.
   */
  private void checkMined(RpcNode node, BlockHeader head) {
    if (head.hash().equals(checkedHead)) {
      return;
    }
    // If the new head directly follows the last checked head, there was no reorg. Then check only
    // the transactions that are about to become final.
    boolean isChild = head.parentHash().equals(checkedHead);
    List<InBlock> mined =
        journal.mined().stream()
            .filter(at -> !isChild || head.number() - at.number() >= finalityBlocks())
            .toList();
    Map<Long, String> hashes = hashes(node, mined, head);
    for (InBlock at : mined) {
      if (!at.hash().equals(hashes.get(at.number()))) {
        // Either a reorg removed the block, or the endpoint lags. If it lags, the next round finds
        // the transaction again, and resending it is harmless.
        LOG.warn("{}: block {} with its transaction was reorganised away", at.id(), at.number());
        journal.unmined(at.id());
      } else if (head.number() - at.number() >= finalityBlocks()) {
        journal.close(at.id(), State.FINAL);
      }
    }
    checkedHead = head.hash();
  }

  private long finalityBlocks() {
    return rpc.heads().blocksIn(FINALITY_MIN, config.finalityBlocks());
  }

  private static Map<Long, String> hashes(RpcNode node, List<InBlock> mined, BlockHeader head) {
    Map<Long, String> hashes = new HashMap<>();
    List<Long> asked = mined.stream().map(InBlock::number).distinct().toList();
    for (int i = 0; i < asked.size(); i += RpcNode.BATCH_MAX) {
      node.headers(asked.subList(i, Math.min(asked.size(), i + RpcNode.BATCH_MAX)))
          .forEach(found -> found.ifPresent(block -> hashes.put(block.number(), block.hash())));
    }
    hashes.put(head.number(), head.hash());
    return hashes;
  }

  private void checkSent(RpcNode node, JournalEntry entry, long head) {
    for (Attempt attempt : entry.attempts()) {
      Optional<TxReceipt> receipt = node.receipt(attempt.hash());
      if (receipt.isPresent()) {
        TxReceipt r = receipt.get();
        @Nullable RevertReason reason = r.succeeded() ? null : revertReason(node, entry, r, head);
        journal.mined(
            entry.intent().id(),
            new Mined(r.transactionHash(), r.blockNumber(), r.blockHash(), r.succeeded()),
            reason);
        checkedHead = "";
        return;
      }
    }
    long since = takenSince.computeIfAbsent(entry.requireNonce(), _ -> head);
    if (head - since >= finalityBlocks()) {
      closeIfDisplaced(entry);
    }
  }

  /**
   * Marks the entry as displaced if another transaction has used its nonce. Funds depend on this,
   * so two endpoints must agree if two are configured.
   */
  private void closeIfDisplaced(JournalEntry entry) {
    boolean displaced =
        rpc.compareRead(
            "whether nonce " + entry.requireNonce() + " of " + sender + " is taken",
            q ->
                q.node().nonceAt(sender.hex(), q.blockNumber()) > entry.requireNonce()
                    && entry.attempts().stream()
                        .allMatch(a -> q.node().receipt(a.hash()).isEmpty()));
    if (displaced) {
      LOG.error(
          "{}: a foreign transaction used nonce {} of {}",
          entry.intent().id(),
          entry.requireNonce(),
          sender);
      journal.close(entry.intent().id(), State.DISPLACED);
    }
  }

  /**
   * Finds the revert reason, which receipts lack, by replaying the call on the previous block's
   * state. That state omits earlier transactions of the same block.
   */
  private RevertReason revertReason(
      RpcNode node, JournalEntry entry, TxReceipt receipt, long head) {
    TxIntent intent = entry.intent();
    if (receipt.gasUsed() >= entry.gasLimit()) {
      return RevertReason.own("OutOfGas", String.valueOf(entry.gasLimit()));
    }
    CallRequest again =
        new CallRequest(
            sender.hex(),
            intent.to().map(Address::hex).orElse(null),
            intent.data(),
            intent.valueWei(),
            entry.gasLimit());
    try {
      node.call(again, Math.max(0, receipt.blockNumber() - 1));
      return RevertReason.own("None", "the same message succeeds on the state before its block");
    } catch (RpcException e) {
      boolean isRecent = head - receipt.blockNumber() < STATE_BLOCKS;
      if (e instanceof RpcException.ErrorAnswer answer && (isRecent || answer.isRevert())) {
        return reasons.decode(answer);
      }
      if (isRecent) {
        throw e;
      }
      return RevertReason.own("None", "the endpoint no longer has the state of its block");
    }
  }
}
