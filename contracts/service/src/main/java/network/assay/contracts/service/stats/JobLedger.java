package network.assay.contracts.service.stats;

import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.internal.LogArchive;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.stats.LedgerEvents.Range;
import org.jspecify.annotations.Nullable;

/**
 * Devices, sales and fees, from the contracts' events. It needs no historical state, so any RPC
 * endpoint can serve it.
 *
 * <p>Each answer depends only on the arguments and the chain, never on how far the ledger has read.
 * The first call reads the whole history, and later calls only new blocks. After a reorganisation
 * the replaced blocks are read again. Every method throws {@link RpcException} if the endpoints
 * have not reached the block or time that it is asked about. Thread-safe.
 */
public final class JobLedger {
  private static final int CHECKPOINTS_MAX = 256;

  /** Bounds the logs that are in memory at once. */
  private static final long CHUNK_BLOCKS = 100_000;

  /** How long a cleared window's busy time can wait behind that of earlier ones. */
  private static final long BACKLOG_S = 6 * 3_600;

  private final AssayContracts contracts;
  private final RpcEndpoints rpc;
  private final LogArchive archive;
  private final LogFilter filter;
  private final long firstBlock;
  private final LedgerEvents events = new LedgerEvents();
  private final InferenceLogs inference;
  private final BlockTimes clock;

  /** The blocks at which earlier reads ended, oldest first. */
  private final Deque<BlockHeader> checkpoints = new ArrayDeque<>();

  public JobLedger(AssayContracts contracts) {
    this(contracts, new LogArchive(contracts.rpc()));
  }

  public JobLedger(AssayContracts contracts, LogArchive archive) {
    this.archive = archive;
    Deployment at = contracts.deployment();
    Set<Address> sources = new HashSet<>(at.marketAddresses());
    sources.addAll(List.of(at.settlement(), at.devices()));
    this.inference = new InferenceLogs(contracts);
    this.contracts = contracts;
    this.rpc = contracts.rpc();
    this.filter = LogFilter.of(sources);
    this.firstBlock = at.deployBlock();
    this.clock = new BlockTimes(rpc);
  }

  public LogArchive archive() {
    return archive;
  }

  /** Every device that was registered up to this block, in the order of registration. */
  public synchronized Map<Address, RegisteredDevice> devices(long block) {
    var _ = readToBlock(block);
    return events.devices(block);
  }

  /** What each device sold in [fromS, toS), as known at this block. */
  public synchronized Map<Address, DeviceSales> sales(long block, long fromS, long toS) {
    Map<Address, SalesTally> tallies = new LinkedHashMap<>();
    inference.cleared(
        range(block, fromS - BACKLOG_S, toS).firstBlock(),
        block,
        (window, at) ->
            tallies
                .computeIfAbsent(window.device(), _ -> new SalesTally(fromS, toS))
                .addWindow(clock.of(at), InferenceSales.of(window).busyS()));
    return events.sales(range(block, fromS, toS), clock::of, tallies);
  }

  /** What the inference windows that were cleared in [fromS, toS) sold, by device. */
  public synchronized Map<Address, InferenceSales> inference(long block, long fromS, long toS) {
    Map<Address, InferenceSales> sales = new HashMap<>();
    long lastBlock = Math.min(block, clock.lastBefore(toS, readToBlock(block)));
    inference.cleared(
        range(block, fromS, toS).firstBlock(),
        lastBlock,
        (window, _) ->
            sales.merge(window.device(), InferenceSales.of(window), InferenceSales::plus));
    return sales;
  }

  /** What consumers got back for inference in [fromS, toS). */
  public synchronized BigInteger inferenceRefunds(long block, long fromS, long toS) {
    long lastBlock = Math.min(block, clock.lastBefore(toS, readToBlock(block)));
    return inference.refunded(range(block, fromS, toS).firstBlock(), lastBlock);
  }

  /** The jobs that ended in [fromS, toS), as known at this block. */
  public synchronized List<JobTally> endedJobs(long block, long fromS, long toS) {
    return events.endedJobs(range(block, fromS, toS), clock::of);
  }

  /** The fees of jobs, vouchers and inference that became final in [fromS, toS). */
  public synchronized List<FinalFee> finalFees(long fromS, long toS) {
    MarketParams params = contracts.market().params();
    var terms = new JobHistory.FeeTerms(params.feeBps(), params.bucketS());
    Range range = range(lastBlockBefore(toS), fromS, toS);
    return Stream.concat(
            events.finalFees(range, terms, clock::of).stream(), inference.fees(range).stream())
        .toList();
  }

  /** The last block that is older than this time; -1 if there is none. */
  public synchronized long lastBlockBefore(long timeS) {
    return clock.lastBefore(timeS, readUntil(top -> top.timestampS() >= timeS, "time " + timeS));
  }

  private Range range(long block, long fromS, long toS) {
    return new Range(clock.lastBefore(fromS, readToBlock(block)) + 1, block, fromS, toS);
  }

  private BlockHeader readToBlock(long block) {
    return readUntil(top -> top.number() >= block, "block " + block);
  }

  private BlockHeader readUntil(Predicate<BlockHeader> isEnough, String wanted) {
    dropReplacedBlocks();
    BlockHeader top = checkpoints.peekLast();
    if (top != null && isEnough.test(top)) {
      return top;
    }
    long head = head();
    if (top == null) {
      top = readArchive(head);
    }
    for (long from = nextBlock(); from <= head; from = nextBlock()) {
      top = read(from, Math.min(head, from + CHUNK_BLOCKS - 1));
    }
    if (top == null || !isEnough.test(top)) {
      throw new RpcException.Unavailable("The chain has not reached " + wanted + " yet.", null);
    }
    return top;
  }

  private @Nullable BlockHeader readArchive(long head) {
    events.dropAbove(-1); // An earlier attempt may have failed halfway.
    long next = archive.replay(filter, firstBlock, head, this::add);
    if (next > firstBlock) {
      checkpoints.addLast(rpc.header(next - 1));
    }
    return checkpoints.peekLast();
  }

  private long head() {
    return rpc.compareRead("the head", RpcEndpoints.Question::blockNumber);
  }

  private long nextBlock() {
    return checkpoints.isEmpty() ? firstBlock : checkpoints.getLast().number() + 1;
  }

  private void dropReplacedBlocks() {
    while (!checkpoints.isEmpty() && !isOnChain(checkpoints.getLast())) {
      checkpoints.removeLast();
      long kept = checkpoints.isEmpty() ? -1 : checkpoints.getLast().number();
      events.dropAbove(kept);
      clock.dropAbove(kept);
    }
  }

  private boolean isOnChain(BlockHeader block) {
    return rpc.read("block " + block.number(), node -> node.header(block.number()))
        .filter(header -> header.hash().equals(block.hash()))
        .isPresent();
  }

  /** Nothing is kept unless the blocks were on one chain from before the read until after it. */
  private BlockHeader read(long from, long to) {
    BlockHeader last = rpc.header(to);
    List<ChainLog> logs = rpc.logs().between(filter, from, to);
    BlockHeader previous = checkpoints.peekLast();
    if (head() < to || !isOnChain(last) || (previous != null && !isOnChain(previous))) {
      throw new RpcException.Unavailable(
          "Blocks %d to %d changed while they were read. Retry.".formatted(from, to), null);
    }
    logs.forEach(this::add);
    checkpoints.addLast(last);
    if (checkpoints.size() > CHECKPOINTS_MAX) {
      checkpoints.removeFirst();
    }
    return last;
  }

  private void add(ChainLog log) {
    long block = log.blockNumber();
    contracts
        .events()
        .decode(log)
        .ifPresent(event -> events.add(block, event, log.transactionHash()));
  }
}
