package network.assay.contracts.service;

import java.util.function.Consumer;
import java.util.function.Supplier;
import network.assay.contracts.client.HealthReading;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A setting that is reloaded while the process runs, such as the addresses of peers. If a reload
 * fails, the previous value stays in use, and the failure is logged.
 */
public final class FollowedSetting<T> {
  private static final Logger LOG = LoggerFactory.getLogger(FollowedSetting.class);

  private final String name;
  private final Supplier<T> source;
  private final Consumer<T> taker;

  private volatile T taken;
  private volatile String lastError = "";

  /**
   * Creates the setting. The caller must call {@link #refresh} periodically.
   *
   * @param taken the value that is currently in use
   * @param source reads the latest value, which is compared using equals
   * @param taker applies a changed value, and must change nothing if it throws
   */
  public FollowedSetting(String name, T taken, Supplier<T> source, Consumer<T> taker) {
    this.name = name;
    this.taken = taken;
    this.source = source;
    this.taker = taker;
  }

  public void refresh() {
    try {
      T now = source.get();
      if (!now.equals(taken)) {
        taker.accept(now);
        taken = now;
        LOG.info("the setting {} changed and was reloaded: {}", name, now);
      }
      lastError = "";
    } catch (RuntimeException e) {
      String reason = String.valueOf(e.getMessage());
      if (!reason.equals(lastError)) {
        LOG.warn("the setting {} was not reloaded: {}", name, reason);
      }
      lastError = reason;
    }
  }

  /** Reports DEGRADED while reloading fails, because a restart would fail on the same setting. */
  public HealthReading health() {
    String reason = lastError;
    return reason.isEmpty()
        ? HealthReading.up("as configured")
        : HealthReading.degraded(
            "the previous value stays in use, and a restart would fail: " + reason);
  }
}
