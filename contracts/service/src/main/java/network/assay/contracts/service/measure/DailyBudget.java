package network.assay.contracts.service.measure;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.telemetry.Schedule;

/** Counts what each key uses in a day of the network's schedule. Thread-safe. */
public final class DailyBudget<K> {
  private final Map<K, Long> used = new HashMap<>();
  private final LongSupplier nowS;
  private final long dayS;
  private long day;

  public DailyBudget(Schedule schedule, LongSupplier nowS) {
    this.nowS = nowS;
    this.dayS = 24 * schedule.hourS();
  }

  /** Takes the amount, unless the key would then exceed its limit. */
  public synchronized boolean take(K key, long amount, long limit) {
    long today = Math.floorDiv(nowS.getAsLong(), dayS);
    if (today != day) {
      day = today;
      used.clear();
    }
    long total = used.getOrDefault(key, 0L) + amount;
    if (total <= limit) {
      used.put(key, total);
    }
    return total <= limit;
  }
}
