package network.assay.contracts.client.send;

import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.JournalEntry.State;
import network.assay.contracts.client.send.Reconciler.View;
import network.assay.contracts.protocol.Address;
import org.jspecify.annotations.Nullable;

/** Decides when the sender must read its account, so that an idle sender makes no requests. */
final class ViewSource {

  /** What a sender's round depends on: the head, and the oldest intent that waits. */
  private record Inputs(String head, String queued) {}

  private final RpcEndpoints rpc;
  private final TxJournal journal;
  private final Reconciler reconciler;
  private final Address account;
  private @Nullable View last;
  private @Nullable Inputs handled;

  ViewSource(RpcEndpoints rpc, TxJournal journal, Reconciler reconciler, Address account) {
    this.rpc = rpc;
    this.journal = journal;
    this.reconciler = reconciler;
    this.account = account;
  }

  /** Reconciles the journal with the chain. */
  View read() {
    forget();
    View view = rpc.read("the state of " + account, reconciler::run);
    last = view;
    return view;
  }

  /**
   * The view at this head. It reuses the nonce while no transaction is open: only a deep
   * reorganisation or another program can then change it.
   */
  View at(BlockHeader head) {
    View known = last;
    if (known == null
        || rpc.heads().interval().isZero()
        || head.number() - known.head() >= rpc.heads().stateAgeBlocks()
        || hasOpenTransactions()) {
      return read();
    }
    return new View(head.number(), head.baseFeePerGas(), known.nonce());
  }

  private boolean hasOpenTransactions() {
    return !oldestQueued().isEmpty()
        || !journal.inState(State.SENT, 1).isEmpty()
        || !journal.mined().isEmpty();
  }

  /** Records a completed round. An endpoint that lagged behind the head is asked again. */
  void handled(BlockHeader head, View view) {
    handled = view.head() >= head.number() ? new Inputs(head.hash(), oldestQueued()) : null;
  }

  /** Whether neither a block nor an intent has arrived since the last completed round. */
  boolean isUnchanged(BlockHeader head) {
    return new Inputs(head.hash(), oldestQueued()).equals(handled);
  }

  void forget() {
    last = null;
    handled = null;
  }

  private String oldestQueued() {
    return journal.inState(State.QUEUED, 1).stream()
        .map(entry -> entry.intent().id())
        .findFirst()
        .orElse("");
  }
}
