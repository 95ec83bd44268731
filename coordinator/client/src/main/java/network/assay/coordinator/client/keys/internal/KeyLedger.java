package network.assay.coordinator.client.keys.internal;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.function.Predicate;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.service.holdings.Balance;
import network.assay.coordinator.client.keys.internal.LedgerLog.Line;
import network.assay.oracle.inference.workload.RequestRefused;

/**
 * Keeps each key within its limit. A request's signed maximum is on disk before the request is
 * sent, and counts until its receipt gives the cost. Thread-safe.
 */
public final class KeyLedger implements SpendingLedger {
  private record KeyDay(String key, LocalDate day) {}

  private final NamedKeys keys;
  private final LedgerLog log;
  private final InstantSource clock;
  private final Map<String, Line> unsettled = new HashMap<>();
  private final Map<KeyDay, BigInteger> spent = new HashMap<>();
  private final Map<KeyDay, BigInteger> held = new HashMap<>();

  /** The key of each request that this process has sent and still waits for. */
  private final Map<Bytes32, String> running = new HashMap<>();

  private CountDownLatch nextFinish = new CountDownLatch(1);

  public KeyLedger(Path proxyFolder, InstantSource clock) throws IOException {
    this.keys = new NamedKeys(proxyFolder);
    this.log = new LedgerLog(proxyFolder);
    this.clock = clock;
    log.read(today().minusMonths(1), this::apply);
  }

  public NamedKeys keys() {
    return keys;
  }

  @Override
  public Optional<NamedKey> limitsOf(String key) {
    return key.equals(NamedKey.OWNER)
        ? Optional.empty()
        : Optional.of(keys.find(key).orElseThrow());
  }

  @Override
  public LocalDate today() {
    return LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC);
  }

  @Override
  public synchronized Balance balance(NamedKey key) {
    LocalDate from = key.per().firstDay(today());
    return new Balance(key, sum(spent, key.name(), from), sum(held, key.name(), from));
  }

  @Override
  public synchronized BigInteger spentSince(String key, LocalDate from) {
    return sum(spent, key, from);
  }

  private BigInteger sum(Map<KeyDay, BigInteger> amounts, String key, LocalDate from) {
    return from.datesUntil(today().plusDays(1))
        .map(day -> amounts.getOrDefault(new KeyDay(key, day), BigInteger.ZERO))
        .reduce(BigInteger.ZERO, BigInteger::add);
  }

  @Override
  public void require(String name, Predicate<String> meansModel, BigInteger amount) {
    if (name.equals(NamedKey.OWNER)) {
      return;
    }
    NamedKey key = active(name);
    key.requireModel(meansModel);
    boolean _ = hasRoom(key, amount);
  }

  private NamedKey active(String name) {
    return keys.find(name)
        .filter(found -> !found.revoked())
        .orElseThrow(
            () -> new RequestRefused(401, "invalid_api_key", "", "The API key is revoked."));
  }

  /** False if the key must wait for its running requests. Refuses if that cannot help. */
  private synchronized boolean hasRoom(NamedKey key, BigInteger amount) {
    Balance balance = balance(key);
    if (amount.compareTo(balance.left()) <= 0) {
      return true;
    }
    if (amount.add(balance.spent()).compareTo(key.limit()) <= 0
        && running.containsValue(key.name())) {
      return false;
    }
    throw balance.refusal(amount);
  }

  @Override
  public synchronized void requireRoom(String key, BigInteger amount) {
    if (!key.equals(NamedKey.OWNER) && !hasRoom(active(key), amount)) {
      throw new Occupied("the key's limit", nextFinish);
    }
  }

  @Override
  public synchronized void resume(Bytes32 request, BigInteger amountMax) {
    Line open = unsettled.get(request.hex());
    if (open == null) {
      return;
    }
    if (open.amount().signum() == 0) {
      hold(open.key(), request, open.model(), amountMax);
    }
    running.put(request, open.key());
  }

  @Override
  public synchronized void finish(Bytes32 request) {
    running.remove(request);
    nextFinish.countDown();
    nextFinish = new CountDownLatch(1);
  }

  /**
   * Holds a request's maximum, if {@link #requireRoom} allows. The model must have passed {@link
   * #require}, and {@link #finish} must follow.
   */
  public void hold(String key, Bytes32 request, String model, BigInteger amountMax) {
    Line line;
    synchronized (this) {
      line = new Line(request.hex(), key, today(), model, amountMax, false, null);
      requireRoom(key, amountMax);
      running.put(request, key);
      apply(line);
    }
    try {
      log.append(line);
    } catch (IOException e) {
      apply(released(line));
      finish(request);
      throw new RequestRefused(
          500, "CANNOT_STORE", "", "The request was not sent, because it cannot be recorded: " + e);
    }
  }

  /** Replaces a hold by the cost. A second call has no effect. */
  public void settle(InferenceReceipt receipt) throws IOException {
    Line line;
    synchronized (this) {
      Line open = unsettled.get(receipt.id().hex());
      if (open == null) {
        return;
      }
      OptionalLong cached = receipt.cachedTokens();
      line =
          new Line(
              open.request(),
              open.key(),
              open.day(),
              open.model(),
              receipt.cost(),
              true,
              cached.isPresent() ? Long.valueOf(cached.getAsLong()) : null);
      apply(line);
    }
    log.append(line);
  }

  /** Frees the hold of a request that was not served. A later receipt is still counted. */
  public synchronized void release(Bytes32 request) throws IOException {
    Line open = unsettled.get(request.hex());
    if (open != null && open.amount().signum() > 0) {
      log.append(released(open));
      apply(released(open));
    }
  }

  private static Line released(Line open) {
    return new Line(
        open.request(), open.key(), open.day(), open.model(), BigInteger.ZERO, false, null);
  }

  private synchronized void apply(Line line) {
    KeyDay day = new KeyDay(line.key(), line.day());
    Line earlier =
        line.settled() ? unsettled.remove(line.request()) : unsettled.put(line.request(), line);
    if (earlier != null) {
      held.merge(day, earlier.amount().negate(), BigInteger::add);
    }
    (line.settled() ? spent : held).merge(day, line.amount(), BigInteger::add);
  }
}
