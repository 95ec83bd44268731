package network.assay.agent.app.inference.precision;

import java.math.BigInteger;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;
import network.assay.contracts.protocol.Bytes32;

/**
 * Estimates which share of a model's sales at {@code full} would fail an audit.
 *
 * <p>A failed random sample stands for its price divided by its sampling rate. The share is too
 * high if, in any range of consecutive hours, the failures stand for a quarter of the sales and for
 * at least $1. Good hours therefore cannot hide bad ones, and a consumer who wants to lower the
 * tier must buy about that much. The turns of a run are sampled together and may fail together, so
 * the two dearest failed runs of a range count as bad luck.
 *
 * <p>Sales at {@code full} lose money from a share of two thirds. The limit is lower because the
 * agent may not hear of every failure. Amounts are token base units. Not thread-safe.
 */
public final class FailureShare {
  private static final Limit TOO_HIGH = new Limit(BigInteger.valueOf(4), 2);

  /** Bad luck reaches a lower share more easily, so more runs are left out. */
  private static final Limit COSTLY = new Limit(BigInteger.valueOf(20), 4);

  private static final BigInteger FAILED_MIN = BigInteger.valueOf(1_000_000);
  private static final BigInteger PPM = BigInteger.valueOf(1_000_000);
  private static final int HOURS_MAX = 7 * 24;
  private static final long HOUR_S = 3_600;

  private record Limit(BigInteger salesPerFailure, int unluckyRuns) {}

  private static final class Hour {
    BigInteger sold = BigInteger.ZERO;
    final Map<Bytes32, BigInteger> failedByRun = new HashMap<>();
  }

  private final NavigableMap<Long, Hour> hours = new TreeMap<>();

  /** Adds the sales of a window that closed at this time, whether they are sampled or not. */
  public void sold(long closedAtS, BigInteger amount) {
    Hour hour = hour(closedAtS);
    hour.sold = hour.sold.add(amount);
  }

  /**
   * Adds a randomly sampled answer that failed. The caller leaves out prompts that failed before.
   *
   * @param closedAtS as given to {@link #sold} for the answer's window
   * @param run equal for the turns of one run, and otherwise unique
   * @param ratePpm how likely the certifiers together were to sample it; usually 30,000
   */
  public void failed(long closedAtS, Bytes32 run, BigInteger price, long ratePpm) {
    BigInteger represented = price.multiply(PPM).divide(BigInteger.valueOf(ratePpm).min(PPM));
    hour(closedAtS).failedByRun.merge(run, represented, BigInteger::add);
  }

  /** Whether the model should no longer be sold at {@code full}. */
  public boolean isTooHigh() {
    return hours.entrySet().stream()
        .filter(first -> !first.getValue().failedByRun.isEmpty())
        .anyMatch(first -> anyPrefixReaches(TOO_HIGH, hours.tailMap(first.getKey()).values()));
  }

  /** Whether 5 % fail in a range that ends with the latest hour. */
  public boolean isCostly() {
    return anyPrefixReaches(COSTLY, hours.descendingMap().values());
  }

  private static boolean anyPrefixReaches(Limit limit, Collection<Hour> range) {
    BigInteger sold = BigInteger.ZERO;
    BigInteger failed = BigInteger.ZERO;
    Queue<BigInteger> dearest = new PriorityQueue<>();
    for (Hour hour : range) {
      sold = sold.add(hour.sold);
      dearest.addAll(hour.failedByRun.values());
      while (dearest.size() > limit.unluckyRuns()) {
        failed = failed.add(dearest.remove());
      }
      if (failed.compareTo(sold.divide(limit.salesPerFailure()).max(FAILED_MIN)) >= 0) {
        return true;
      }
    }
    return false;
  }

  private Hour hour(long timeS) {
    Hour hour = hours.computeIfAbsent(timeS / HOUR_S, _ -> new Hour());
    if (hours.size() > HOURS_MAX) {
      hours.pollFirstEntry();
    }
    return hour;
  }
}
