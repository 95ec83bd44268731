package network.assay.contracts.client.rpc;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The newest block, shared by every loop of a process. It has no thread: the first caller after a
 * block is due makes the request. A WebSocket endpoint pushes blocks instead.
 *
 * <p>The head is cached only while a listener is registered, as by a running follower or sender.
 * Thread-safe.
 */
public final class HeadSource {
  private static final Logger LOG = LoggerFactory.getLogger(HeadSource.class);
  private static final int HISTORY_BLOCKS = 7;

  /** How long a fast chain's subscription may be silent before a poll. */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(2);

  private static final int STATE_AGE_BLOCKS = 50;
  private static final Duration STATE_AGE = Duration.ofSeconds(50);

  /** As long as 50 blocks of Ethereum. */
  private static final Duration IDLE_STATE_AGE = Duration.ofMinutes(10);

  /** A push is taken slightly before a poll would be due, so that it replaces the poll. */
  private static final int PUSH_DUE_PERCENT = 90;

  /** Ends the notifications of one listener. */
  public interface Registration extends AutoCloseable {
    @Override
    void close();
  }

  private final RpcEndpoints rpc;
  private final LongSupplier clockNs;
  private final PollSchedule schedule = new PollSchedule();
  private final FastPace fast = new FastPace();
  private final IdlePace idle = new IdlePace();
  private final HeadSubscription subscription;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final ReentrantLock polling = new ReentrantLock();
  private @Nullable BlockHeader head;
  private @Nullable BlockHeader previous;
  private long requestedNs;
  private boolean wasPushed;
  private boolean historyRead;

  HeadSource(RpcEndpoints rpc, LongSupplier clockNs) {
    this.rpc = rpc;
    this.clockNs = clockNs;
    this.subscription = new HeadSubscription(rpc, this::pushed);
  }

  /** The shared head on a chain with regular blocks, and a fresh reading on any other. */
  public BlockHeader latest() {
    return interval().isZero() ? poll() : recent(Duration.ZERO);
  }

  /** Like {@link #latest}, but a chain without regular blocks is polled only after this age. */
  public BlockHeader recent(Duration ageMax) {
    BlockHeader known = cached(ageMax);
    if (known != null) {
      return known;
    }
    polling.lock();
    try {
      known = cached(ageMax);
      if (known == null) {
        known = poll();
        readHistory(known);
      }
      return known;
    } finally {
      polling.unlock();
    }
  }

  /**
   * The interval that polling follows: that of the blocks, or a step on a fast chain. Zero while
   * blocks are irregular.
   */
  public synchronized Duration interval() {
    return isFast() ? step() : Duration.ofNanos(listeners.isEmpty() ? 0 : schedule.intervalNs());
  }

  /** Whether the chain has steadily made several blocks a second. It is then read in steps. */
  public synchronized boolean isFast() {
    return !listeners.isEmpty() && fast.rate() > 0;
  }

  /**
   * Lets this process read a fast chain only every 20 s, once nothing has called {@link #keepAwake}
   * for 30 s. It suits a process that learns of new work in another way.
   */
  public synchronized void allowIdle() {
    idle.allow(clockNs.getAsLong());
  }

  /** Returns to the normal pace at once, for at least 30 s. Makes no request. */
  public synchronized void keepAwake() {
    idle.keepAwake(clockNs.getAsLong());
  }

  /**
   * Shortens the idle step after the current head, but not below the normal one. Unlike {@link
   * #keepAwake}, it costs one step, so a caller with a deadline repeats it at each head.
   */
  public synchronized void readWithin(Duration time) {
    idle.shortenStep(time);
  }

  /** The longest pause of any idle process on this chain. It is zero unless the chain is fast. */
  public Duration idleStep() {
    return isFast() ? IdlePace.STEP : Duration.ZERO;
  }

  /** Whether the shared head can be an idle step old. */
  public synchronized boolean isIdle() {
    return isFast() && idle.isIdle(clockNs.getAsLong());
  }

  private Duration step() {
    return isIdle() ? idle.step() : FastPace.STEP;
  }

  /** The newest block's timestamp. At the idle pace, the time since its reading is added. */
  public long timeS() {
    BlockHeader newest = latest();
    synchronized (this) {
      BlockHeader shared = head;
      return shared != null && isIdle()
          ? shared.timestampS()
              + TimeUnit.NANOSECONDS.toSeconds(clockNs.getAsLong() - schedule.polledNs())
          : newest.timestampS();
    }
  }

  /** After this many blocks, cached state is read again even if no event has changed it. */
  public long stateAgeBlocks() {
    return blocksIn(isIdle() ? IDLE_STATE_AGE : STATE_AGE, STATE_AGE_BLOCKS);
  }

  /** The blocks that a fast chain makes in this time, and at least {@code minimum}. */
  public synchronized long blocksIn(Duration time, long minimum) {
    return Math.max(minimum, Math.round(fast.rate() * (double) time.toSeconds()));
  }

  /** The shared head that came before this one, unless a newer one has replaced it. */
  synchronized Optional<BlockHeader> before(BlockHeader newest) {
    return Optional.ofNullable(previous).filter(_ -> newest.equals(head));
  }

  /**
   * Runs the listener whenever any caller or a subscription finds a new head. It must not block.
   */
  public Registration onChange(Runnable listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  private synchronized @Nullable BlockHeader cached(Duration ageMax) {
    if (head == null || listeners.isEmpty()) {
      return null;
    }
    subscription.maintain();
    if (isFast()) {
      return clockNs.getAsLong() - requestedNs < step().toNanos() ? head : null;
    }
    boolean subscribed = wasPushed && subscription.isActive();
    long dueNs =
        schedule.intervalNs() > 0
            ? schedule.dueNs(subscribed)
            : schedule.polledNs() + (subscribed ? SILENCE_MAX : ageMax).toNanos();
    return clockNs.getAsLong() - dueNs < 0 ? head : null;
  }

  /** Reads the head from an endpoint now, and shares it. */
  public BlockHeader poll() {
    long startedNs = clockNs.getAsLong();
    BlockHeader read = rpc.read("the latest block", RpcNode::head);
    update(read, startedNs, false);
    return read;
  }

  private void pushed(BlockHeader header) {
    if (isPushDue()) {
      update(header, clockNs.getAsLong(), true);
    }
  }

  private synchronized boolean isPushDue() {
    return !isFast()
        || clockNs.getAsLong() - requestedNs >= step().toNanos() * PUSH_DUE_PERCENT / 100;
  }

  private void update(BlockHeader header, long startedNs, boolean isPush) {
    synchronized (this) {
      BlockHeader before = head;
      boolean isNew = before == null || !before.hash().equals(header.hash());
      wasPushed = isPush || (wasPushed && !isNew);
      if (before != null
          && (startedNs - requestedNs < 0 || (isPush && header.number() < before.number()))) {
        return;
      }
      previous = isNew ? before : previous;
      head = header;
      fast.observe(header.number(), clockNs.getAsLong());
      if (!isFast()) {
        // A short burst of blocks on another chain must not start the idle pace.
        keepAwake();
      }
      requestedNs = startedNs;
      schedule.observe(header.number(), header.timestampS(), clockNs.getAsLong(), isPush);
      if (!isNew) {
        return;
      }
      idle.resetStep();
    }
    listeners.forEach(Runnable::run);
  }

  /** Spares a process the fast polling of its first blocks. Called with the polling lock. */
  private void readHistory(BlockHeader newest) {
    if (historyRead || listeners.isEmpty() || newest.number() <= HISTORY_BLOCKS) {
      return;
    }
    historyRead = true;
    List<Long> numbers =
        LongStream.rangeClosed(newest.number() - HISTORY_BLOCKS, newest.number()).boxed().toList();
    try {
      List<Long> timestampsS =
          rpc.read("recent blocks", node -> node.headers(numbers)).stream()
              .flatMap(Optional::stream)
              .map(BlockHeader::timestampS)
              .toList();
      synchronized (this) {
        schedule.learn(timestampsS, Instant.now().getEpochSecond());
      }
    } catch (RpcException e) {
      LOG.debug("The block interval will be learned from new blocks: {}", e.getMessage());
    }
  }
}
