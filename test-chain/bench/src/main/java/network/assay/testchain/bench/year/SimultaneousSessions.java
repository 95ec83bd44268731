package network.assay.testchain.bench.year;

import java.time.Duration;
import java.util.List;
import network.assay.contracts.bindings.abi.InferenceMarketAbi;
import network.assay.contracts.client.rpc.LogFilter;

/**
 * The blocks that the coordinator takes to open sessions that are ordered together, just after a
 * block.
 */
record SimultaneousSessions(YearNetwork network, Rows rows) {
  private static final Rows.Row BLOCKS =
      new Rows.Row("blocks until simultaneous sessions are open", 2, "blocks");
  private static final int SESSIONS = 160;

  /** As on Ethereum. With short blocks, the figure would show this machine's speed. */
  private static final Duration BLOCK_TIME = Duration.ofSeconds(12);

  void measure() {
    Buyer buyer = new Buyer(network);
    for (Size size : Size.values()) {
      List<Buyer.Order> orders = buyer.orders(rows.scaled(SESSIONS, size));
      rows.progress().say("Opening %,d sessions at once.".formatted(orders.size()));
      network.miner().every(BLOCK_TIME);
      long before = network.anvil().head();
      buyer.open(orders);
      rows.add(BLOCKS, size, lastOpeningAfter(before) - before);
    }
    network.miner().every(Miner.SLOW);
  }

  private long lastOpeningAfter(long block) {
    LogFilter filter =
        LogFilter.of(List.of(network.contracts().inference().domain().verifyingContract()))
            .events(InferenceMarketAbi.SessionOpened.TYPE);
    return network.contracts().rpc().logs().all(filter, block).getLast().blockNumber();
  }
}
