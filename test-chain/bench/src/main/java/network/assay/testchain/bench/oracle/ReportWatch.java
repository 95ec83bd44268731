package network.assay.testchain.bench.oracle;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.testchain.bench.gas.GasChain;
import network.assay.testchain.bench.report.Sleep;
import tools.jackson.databind.JsonNode;

/** Polls the chain for accepted reports. A report that several oracles sent is counted once. */
final class ReportWatch implements AutoCloseable {
  private static final long POLL_MS = 20;

  /** A report on chain, with the {@link System#nanoTime} at which its block was first seen. */
  record Seen(long seq, long atNs, int verdicts) {}

  private final GasChain chain;
  private final AssayContracts contracts;
  private final List<Seen> seen = new CopyOnWriteArrayList<>();
  private final Set<Long> heights;
  private final Thread thread;
  private long block;
  private volatile boolean closed;

  /** Starts polling. {@code heights} holds the sequence numbers of reports already counted. */
  ReportWatch(GasChain chain, AssayContracts contracts, Set<Long> heights) {
    this.heights = heights;
    this.chain = chain;
    this.contracts = contracts;
    this.block = head();
    this.thread = Thread.ofVirtual().name("bench-reports").start(this::run);
  }

  private long head() {
    return GasChain.number(chain.ask("eth_blockNumber"));
  }

  private void run() {
    while (!closed) {
      long head = head();
      if (head > block) {
        read(block + 1, head, System.nanoTime());
        block = head;
      }
      Sleep.millis(POLL_MS);
    }
  }

  private void read(long from, long to, long atNs) {
    Map<String, String> filter =
        Map.of(
            "address", contracts.deployment().settlement().hex(),
            "fromBlock", "0x" + Long.toHexString(from),
            "toBlock", "0x" + Long.toHexString(to));
    for (JsonNode log : chain.ask("eth_getLogs", filter)) {
      List<String> topics = new ArrayList<>();
      log.get("topics").forEach(topic -> topics.add(topic.asString()));
      ChainLog read =
          new ChainLog(
              log.get("address").asString(), topics, log.get("data").asString(), "", 0, "", 0, 0);
      if (contracts.events().decode(read).orElse(null) instanceof AssayEvent.ReportAccepted r
          && heights.add(r.seq())) {
        seen.add(new Seen(r.seq(), atNs, r.count()));
      }
    }
  }

  List<Seen> seen() {
    return List.copyOf(seen);
  }

  long verdicts() {
    return seen.stream().mapToLong(Seen::verdicts).sum();
  }

  /** Returns the number of verdicts seen in the last {@code ms} milliseconds. */
  long since(long ms) {
    long fromNs = System.nanoTime() - ms * 1_000_000;
    return seen.stream().filter(s -> s.atNs() - fromNs > 0).mapToLong(Seen::verdicts).sum();
  }

  @Override
  public void close() {
    closed = true;
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
