package network.assay.oracle.inference.routing;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.oracle.inference.workload.RequestRefused;
import org.jspecify.annotations.Nullable;

/**
 * Gives each request a slot on the best device, by cost, load, first-token time and errors. While
 * every suitable device is full, requests wait. A free slot goes to the client with the fewest
 * requests running. Thread-safe.
 */
public final class Router {
  public static final String BUSY = "BUSY";

  /** The {@link Limits#priceSpread} for a consumer who has set no price limit. */
  public static final double PRICE_SPREAD = 5;

  private static final int CONVERSATIONS_MAX = 16_384;
  private static final int RECORDS_MAX = 65_536;

  /** Another device must read a conversation's whole prompt, so it must be this much better. */
  private static final double MOVE_FACTOR = 2;

  private static final long FULL_MS = 1_000;

  // An answer that takes longer than this counts as a failure, whatever its price.
  private static final long SLOW_START_MS = 20_000;
  private static final long SLOW_TOKEN_MS = 2_000;

  /** Names an offer. */
  public record Target(Address device, Bytes32 model) {}

  /**
   * An offer that could serve a request.
   *
   * @param takenElsewhere the slots that requests from outside this router are believed to hold
   */
  public record Option(Target target, int slots, int takenElsewhere, double cost) {}

  /** What was measured of an offer. The averages favour the last few requests. */
  public record Figures(
      int running,
      long requests,
      OptionalLong firstTokenMs,
      OptionalLong tokensPerS,
      int errorPercent) {}

  /**
   * The bounds of a router.
   *
   * @param priceSpread a request waits rather than pay more than this multiple of the lowest cost
   */
  public record Limits(int waiting, int waitingPerClient, double priceSpread) {}

  private static final class Waiter {
    final Object client;
    final RequestShape shape;
    final CountDownLatch placed = new CountDownLatch(1);
    List<Option> options = List.of();
    @Nullable Slot slot;

    Waiter(Object client, RequestShape shape) {
      this.client = client;
      this.shape = shape;
    }
  }

  private final Limits limits;
  private final LongSupplier clockMs;
  private final Map<Target, DeviceRecord> records = BoundedMap.lru(RECORDS_MAX);
  private final Map<Integer, Target> conversations = BoundedMap.lru(CONVERSATIONS_MAX);
  private final Map<Object, Integer> runningByClient = new HashMap<>();
  private final Set<Waiter> waiting = new LinkedHashSet<>();

  public Router(Limits limits, LongSupplier clockMs) {
    this.limits = limits;
    this.clockMs = clockMs;
  }

  /**
   * Waits for a slot, or throws {@link #BUSY}.
   *
   * @param options asked again every second; an exception from it ends the wait
   */
  public Slot acquire(
      Object client, RequestShape shape, Supplier<List<Option>> options, Duration timeout)
      throws InterruptedException {
    Waiter waiter = new Waiter(client, shape);
    try {
      for (long waitedS = 0; !offer(waiter, options.get()); waitedS++) {
        if (waitedS >= timeout.toSeconds()) {
          throw busy("No slot became free within " + timeout.toSeconds() + " s.");
        }
        if (waiter.placed.await(1, TimeUnit.SECONDS)) {
          break;
        }
      }
      return Objects.requireNonNull(waiter.slot);
    } catch (InterruptedException | RuntimeException e) {
      withdraw(waiter);
      throw e;
    }
  }

  /**
   * The offer for a request that will come later. Throws {@link #BUSY} if it could not even wait
   * now.
   */
  public synchronized Target suggest(Object client, RequestShape shape, List<Option> options) {
    Option best = best(shape, options, false).orElseThrow();
    if (isFull(best)) {
      requireRoom(client);
    }
    return best.target;
  }

  /** Prefers this offer for a conversation's next turns. */
  public synchronized void keep(RequestShape shape, Target target) {
    if (shape.conversation() != 0) {
      conversations.put(shape.conversation(), target);
    }
  }

  public synchronized Figures figures(Target target) {
    return record(target).figures();
  }

  /** Whether the device has failed so recently that any other one goes first. */
  public synchronized boolean isPaused(Target target) {
    return record(target).isPaused(clockMs.getAsLong());
  }

  public synchronized int waiting() {
    return waiting.size();
  }

  private synchronized boolean offer(Waiter waiter, List<Option> options) {
    waiter.options = options;
    if (waiter.slot != null || place(waiter)) {
      return true;
    }
    if (!waiting.contains(waiter)) {
      requireRoom(waiter.client);
      waiting.add(waiter);
    }
    return false;
  }

  private void requireRoom(Object client) {
    if (waiting.size() >= limits.waiting
        || waiting.stream().filter(each -> each.client.equals(client)).count()
            >= limits.waitingPerClient) {
      throw busy("The queue is full too.");
    }
  }

  private synchronized void withdraw(Waiter waiter) {
    waiting.remove(waiter);
    Optional.ofNullable(waiter.slot).ifPresent(Slot::close);
  }

  private boolean place(Waiter waiter) {
    Optional<Option> best = best(waiter.shape, waiter.options, true);
    best.ifPresent(option -> {
      waiter.slot = new Slot(waiter, option);
      waiting.remove(waiter);
      keep(waiter.shape, option.target);
      waiter.placed.countDown();
    });
    return best.isPresent();
  }

  private Optional<Option> best(RequestShape shape, List<Option> options, boolean needsSlot) {
    long nowMs = clockMs.getAsLong();
    List<Option> sound =
        options.stream().filter(option -> !record(option.target).isPaused(nowMs)).toList();
    List<Option> usable = sound.isEmpty() ? options : sound;
    double costMax = limits.priceSpread * usable.stream().mapToDouble(Option::cost).min().orElse(0);
    Target cached = conversations.get(shape.conversation());
    return usable.stream()
        .filter(option ->
            option.cost <= costMax && (!needsSlot || record(option.target).running < option.slots))
        .min(
            Comparator.comparing(this::isFull)
                .thenComparingDouble(option ->
                    option.cost
                        * record(option.target).handicap(nowMs)
                        * (1 + load(option) / 2)
                        * (option.target.equals(cached) ? 1 : MOVE_FACTOR))
                .thenComparing(option -> !option.target.equals(cached)));
  }

  private double load(Option option) {
    return (double) (record(option.target).running + option.takenElsewhere) / option.slots;
  }

  private boolean isFull(Option option) {
    return load(option) >= 1 || clockMs.getAsLong() < record(option.target).fullUntilMs;
  }

  private DeviceRecord record(Target target) {
    return records.computeIfAbsent(target, _ -> new DeviceRecord());
  }

  private static RequestRefused busy(String detail) {
    return new RequestRefused(503, BUSY, "", "Every suitable device is busy. " + detail);
  }

  /**
   * One request's place on a device. One thread reports how the request went, and then closes it
   * once.
   */
  public final class Slot implements AutoCloseable {
    private final Waiter owner;
    private final Target target;
    private final DeviceRecord record;
    private final boolean contested;
    private long startMs = clockMs.getAsLong();
    private boolean answered;
    private long firstTokenMs;

    private Slot(Waiter owner, Option option) {
      this.owner = owner;
      this.target = option.target;
      this.record = record(target);
      this.contested = isFull(option);
      record.running++;
      runningByClient.merge(owner.client, 1, Integer::sum);
    }

    public Target target() {
      return target;
    }

    /** Whether others seem to fill this device, and no better one is free. */
    public boolean isContested() {
      return contested;
    }

    /** The request leaves now. */
    public void start() {
      startMs = clockMs.getAsLong();
    }

    public long elapsedMs() {
      return clockMs.getAsLong() - startMs;
    }

    /** Whether the first token is overdue, given this much time in a queue. */
    public boolean isSilent(Duration queued) {
      return !answered
          && (double) (elapsedMs() - queued.toMillis())
              > 2 * SLOW_START_MS * owner.shape.promptFactor();
    }

    public void token() {
      if (!answered) {
        answered = true;
        firstTokenMs = elapsedMs();
        synchronized (Router.this) {
          record.firstToken(firstTokenMs, owner.shape.promptFactor());
        }
      }
    }

    public void succeed(long outputTokens) {
      token();
      synchronized (Router.this) {
        record.output(outputTokens - 1, elapsedMs() - firstTokenMs);
      }
      finish(
          contested
              || (double) Math.max(firstTokenMs, elapsedMs() - SLOW_TOKEN_MS * outputTokens)
                  <= SLOW_START_MS * owner.shape.promptFactor());
    }

    public void fail() {
      finish(false);
    }

    /** The device had no free slot, which is no fault. */
    public void full() {
      synchronized (Router.this) {
        record.fullUntilMs = clockMs.getAsLong() + FULL_MS;
      }
    }

    private void finish(boolean good) {
      synchronized (Router.this) {
        record.finish(good, elapsedMs(), clockMs.getAsLong());
      }
    }

    @Override
    public void close() {
      synchronized (Router.this) {
        record.running--;
        runningByClient.computeIfPresent(owner.client, (_, count) -> count == 1 ? null : count - 1);
        waiting.stream()
            .filter(each -> each.options.stream().anyMatch(option -> option.target.equals(target)))
            .min(Comparator.comparingInt(each -> runningByClient.getOrDefault(each.client, 0)))
            .ifPresent(Router.this::place);
      }
    }
  }
}
