package network.assay.contracts.service;

import java.util.function.Consumer;
import java.util.function.Supplier;
import network.assay.contracts.client.HealthReading;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A setting that a running process takes over when it changes, such as where others listen. What
 * cannot be read changes nothing: the process goes on with what it has, and says so.
 */
public final class FollowedSetting<T> {
  private static final Logger LOG = LoggerFactory.getLogger(FollowedSetting.class);

  private final String name;
  private final Supplier<T> source;
  private final Consumer<T> taker;

  private volatile T taken;
  private volatile String trouble = "";

  /**
   * The owner calls {@link #refresh} periodically.
   *
   * @param taken what the process works with now
   * @param source reads the setting anew; values are compared by equals
   * @param taker is given each other value; where it throws, it has taken nothing
   */
  public FollowedSetting(String name, T taken, Supplier<T> source, Consumer<T> taker) {
    this.name = name;
    this.taken = taken;
    this.source = source;
    this.taker = taker;
  }

  /** Reads the source once and applies a changed value. */
  public void refresh() {
    try {
      T now = source.get();
      if (!now.equals(taken)) {
        taker.accept(now);
        taken = now;
        LOG.info("the setting {} changed and was reloaded: {}", name, now);
      }
      trouble = "";
    } catch (RuntimeException e) {
      String reason = String.valueOf(e.getMessage());
      if (!reason.equals(trouble)) {
        LOG.warn("the setting {} was not reloaded: {}", name, reason);
      }
      trouble = reason;
    }
  }

  /** DEGRADED while the source cannot be read: the next start would fail. */
  public HealthReading health() {
    String reason = trouble;
    return reason.isEmpty()
        ? HealthReading.up("as configured")
        : HealthReading.degraded(
            "the previous value stays in use, and a restart would fail: " + reason);
  }
}
