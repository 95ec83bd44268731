package network.assay.contracts.client.follow;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.BlockRef;
import network.assay.contracts.client.rpc.HeadSource;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.protocol.BlockPace;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the logs of a set of contracts from a stored checkpoint, across reorganisations, endpoint
 * failures and restarts. {@link ChainHandler} describes the delivery guarantees.
 *
 * <p>The follower trusts its endpoint not to invent blocks or hide logs, so callers must
 * cross-check a log before spending funds on it. The contracts still enforce deadlines and quorum
 * signatures. With two endpoints, the health check reports a disagreement a few blocks later. The
 * follower stalls if no endpoint responds, or after a reorganisation deeper than its window.
 */
public final class ChainFollower implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ChainFollower.class);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(5);

  /** Health is DEGRADED when the lag exceeds both this duration and LAG_BLOCKS_UP_MAX. */
  private static final Duration LAG_UP_MAX = Duration.ofSeconds(16);

  private static final long LAG_BLOCKS_UP_MAX = 8;

  /** Block hashes are kept for at least this long, even if that exceeds windowBlocks. */
  private static final Duration WINDOW_MIN = Duration.ofSeconds(256);

  /** How long {@link #wake} waits for new blocks to be delivered before it returns anyway. */
  private static final Duration WAKE_MAX = Duration.ofSeconds(3);

  private final RpcEndpoints rpc;
  private final CheckpointStore store;
  private final ChainHandler handler;
  private final FollowerConfig config;
  private final BlockReader reader;
  private final List<BlockRef> window;
  private final CrossCheck crossCheck;

  private @Nullable Examined examined;
  private volatile boolean closed;

  /** Blocks {@link #wake} during slow idle polling. The next normal poll releases it. */
  private volatile CountDownLatch awake = new CountDownLatch(0);

  private volatile BlockPace pace = BlockPace.UNKNOWN;
  private volatile @Nullable Thread thread;
  private volatile @Nullable Thread comparing;
  private volatile Progress progress = new Progress(-1, -1, 0, false, "nothing read yet");

  /**
   * The polling state: the delivered height, the chain's head and the time at the last successful
   * poll, and the message of any error since then.
   */
  private record Progress(
      long height, long head, long atNanos, boolean polled, @Nullable String lastError) {}

  /** A cached poll without new blocks, keyed by the hashes of the head and last delivered block. */
  private record Examined(String head, String tip, LookAhead result) {}

  public ChainFollower(
      RpcEndpoints rpc, CheckpointStore store, ChainHandler handler, FollowerConfig config) {
    this.rpc = rpc;
    this.store = store;
    this.handler = handler;
    this.config = config;
    this.reader = new BlockReader(config, rpc.recentLogs());
    this.window = new ArrayList<>(store.window());
    this.crossCheck = new CrossCheck(rpc, config, height());
  }

  /** Starts the polling thread. It may be called only once. */
  public void start() {
    if (thread != null || closed) {
      throw new IllegalStateException("the follower " + config.name() + " was started before");
    }
    thread = Thread.ofVirtual().name("follow-" + config.name()).start(this::run);
    if (rpc.size() > 1) {
      comparing = Thread.ofVirtual().name("compare-" + config.name()).start(crossCheck::run);
    }
  }

  private void run() {
    Thread self = Thread.currentThread();
    Duration pause = config.pollInterval();
    try (HeadSource.Registration _ = rpc.heads().onChange(() -> LockSupport.unpark(self))) {
      while (!closed) {
        boolean progressed = false;
        boolean isIdle = rpc.heads().isIdle();
        if (isIdle && awake.getCount() == 0) {
          awake = new CountDownLatch(1);
        }
        try {
          progressed = step(rpc.heads().recent(config.pollInterval().dividedBy(2)));
          pause = config.pollInterval();
        } catch (RuntimeException | Error e) { // Catch Errors too: nothing restarts this thread.
          lastError(e);
          pause = Collections.min(List.of(pause.multipliedBy(2), PAUSE_MAX));
        }
        if (!isIdle) {
          awake.countDown();
        }
        if (!progressed && !closed) {
          LockSupport.parkNanos(pause.toNanos());
        }
      }
    }
  }

  /**
   * Ends slow idle polling, and waits until the pending blocks are delivered. Concurrent callers
   * cause no more requests than normal polling. Never call it from the handler.
   */
  public void wake() {
    boolean wasIdle = rpc.heads().isIdle();
    rpc.heads().keepAwake();
    if (wasIdle) {
      LockSupport.unpark(thread);
    }
    try {
      var _ = awake.await(WAKE_MAX.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void lastError(Throwable e) {
    Progress p = progress;
    String reason = String.valueOf(e.getMessage());
    if (!reason.equals(p.lastError)) {
      LOG.warn("{}: {}; trying again", config.name(), reason);
      if (!(e instanceof RpcException || e instanceof FollowException)) {
        LOG.warn("{}: the handler or the store failed", config.name(), e);
      }
    }
    progress = new Progress(p.height, p.head, p.atNanos, p.polled, reason);
  }

  /**
   * Polls once and delivers any new blocks or rollback, for tests that do not start the thread.
   *
   * @return true if something was delivered, so that the caller should poll again at once
   */
  public boolean step() {
    return step(rpc.heads().poll());
  }

  private boolean step(BlockHeader head) {
    LookAhead found = readAhead(head);
    switch (found) {
      case LookAhead.Idle idle -> {}
      case LookAhead.Behind behind -> {}
      case LookAhead.Next next -> deliver(next.blocks());
      case LookAhead.Reorganised reorganised -> rollback(reorganised.ancestor());
    }
    progress = new Progress(height(), found.head(), System.nanoTime(), true, null);
    return found instanceof LookAhead.Next || found instanceof LookAhead.Reorganised;
  }

  /** Looks for new blocks. Sends no request if this head was already examined. */
  private LookAhead readAhead(BlockHeader head) {
    String tip = window.isEmpty() ? "" : window.getLast().hash();
    Examined last = examined;
    if (head.hash().equals(tip)) {
      return new LookAhead.Idle(head.number());
    }
    if (last != null && last.head().equals(head.hash()) && last.tip().equals(tip)) {
      return last.result();
    }
    LookAhead found =
        rpc.readWithLogs(
            "blocks for " + config.name(),
            node ->
                head.parentHash().equals(tip) && head.number() == height() + 1
                    ? child(node, head)
                    : descendant(node, head));
    boolean isQuiet = found instanceof LookAhead.Idle || found instanceof LookAhead.Behind;
    examined =
        isQuiet && found.head() >= head.number() ? new Examined(head.hash(), tip, found) : null;
    return found;
  }

  private LookAhead descendant(RpcNode node, BlockHeader head) {
    Optional<LookAhead> step =
        rpc.heads().isFast() && !window.isEmpty()
            ? reader.step(node, window.getLast(), head)
            : Optional.empty();
    return step.orElseGet(() -> reader.readAhead(node, window));
  }

  /** Reads only the head block, and falls back to the general search after an error response. */
  private LookAhead child(RpcNode node, BlockHeader head) {
    try {
      return reader.child(node, head);
    } catch (RpcException.ErrorAnswer e) {
      return reader.readAhead(node, window);
    }
  }

  private void deliver(List<BlockLogs> blocks) {
    List<BlockRef> refs = blocks.stream().map(b -> b.header().ref()).toList();
    long keepFrom =
        refs.getLast().number() - rpc.heads().blocksIn(WINDOW_MIN, config.windowBlocks());
    for (BlockLogs block : blocks) {
      pace = pace.observe(block.header().number(), block.header().timestampS());
    }
    store.append(
        refs,
        keepFrom,
        tx -> {
          for (BlockLogs block : blocks) {
            handler.onBlock(block.header(), block.logs(), tx);
          }
        });
    crossCheck.delivered(blocks);
    window.addAll(refs);
    while (window.size() > 1 && window.get(1).number() <= keepFrom) {
      window.removeFirst();
    }
  }

  private void rollback(long toBlock) {
    LOG.info(
        "{}: reorganisation, blocks above {} are gone (tip was {})",
        config.name(),
        toBlock,
        height());
    store.rollback(toBlock, tx -> handler.onRollback(toBlock, tx));
    crossCheck.rolledBack(toBlock);
    window.removeIf(ref -> ref.number() > toBlock);
  }

  /** Cross-checks one range of delivered blocks, for tests that do not start the threads. */
  boolean compare() {
    return crossCheck.poll();
  }

  /** Returns the last delivered height, or startBlock − 1. Only the polling thread may call it. */
  private long height() {
    return window.isEmpty() ? config.startBlock() - 1 : window.getLast().number();
  }

  /** The chain's block interval, estimated from the blocks read since this follower started. */
  public BlockPace pace() {
    return pace;
  }

  /** Returns the delivered height as of the last successful poll, or −1 before the first. */
  public long deliveredHeight() {
    return progress.height;
  }

  /**
   * Returns DOWN if no poll succeeded within staleAfter. Returns DEGRADED after an error, while
   * lagging, or if two endpoints do not confirm the delivered blocks. Otherwise returns UP.
   */
  public HealthReading health() {
    Progress p = progress;
    if (!p.polled) {
      return HealthReading.down(
          config.name() + ": no block read yet" + (p.lastError == null ? "" : ": " + p.lastError));
    }
    long ageMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - p.atNanos);
    if (ageMs > config.staleAfter().toMillis()) {
      return HealthReading.down(
          "%s: the chain was last polled %s ms ago (limit %s ms): %s"
              .formatted(
                  config.name(),
                  ageMs,
                  config.staleAfter().toMillis(),
                  p.lastError == null ? "the follower is not running" : p.lastError));
    }
    if (p.lastError != null) {
      return HealthReading.degraded(config.name() + ": " + p.lastError);
    }
    String disagreement = crossCheck.lastError();
    if (disagreement != null) {
      return HealthReading.degraded(disagreement);
    }
    if (p.head - p.height > rpc.heads().blocksIn(LAG_UP_MAX, LAG_BLOCKS_UP_MAX)
        || p.head < p.height) {
      return HealthReading.degraded(
          config.name() + ": at block " + p.height + ", the endpoint at " + p.head);
    }
    return HealthReading.up(config.name() + ": at block " + p.height + " of " + p.head);
  }

  /** Stops after the delivery in progress. */
  @Override
  public void close() {
    closed = true;
    Thread looking = comparing;
    if (looking != null) {
      looking.interrupt();
    }
    Thread running = thread;
    if (running != null) {
      LockSupport.unpark(running);
      try {
        if (!running.join(Duration.ofSeconds(10))) {
          LOG.warn("{}: the follower did not stop within 10 s", config.name());
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
