package network.assay.coordinator.client.service.internal;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** Follows one rental over time, and judges it. No I/O and no clock. */
final class Replica {
  /** Long enough for an agent or a coordinator to restart. */
  static final long GRACE_MS = 60_000;

  /** This much later it is stopped even without a successor, which may need its place. */
  private static final long GIVE_UP_MS = 240_000;

  /** Time in which this command slept, or could not ask, counts against no machine. */
  private static final long STEP_MAX_MS = 10_000;

  /** A machine that is unhealthy for more than a fifth of the time is replaced in the end. */
  private static final int RECOVERY_DIVISOR = 4;

  /** This many outages in an hour are forgotten once they end, such as an agent's restarts. */
  private static final int FORGIVEN_MAX = 3;

  private static final long FORGIVEN_FOR_MS = 3_600_000;

  /**
   * After an outage of the coordinator, an agent gets as long again to reconnect, within these
   * bounds. A short restart thus barely delays the replacement of a machine that has died.
   */
  private static final long RECONNECT_MIN_MS = 20_000;

  private static final long RECONNECT_MAX_MS = 120_000;

  private static final long LEAD_MIN_S = 300;
  private static final long SNAPSHOT_MIN_S = 600;

  /** Why a machine needs a successor. */
  enum Departure {
    UNHEALTHY("has been unhealthy for too long", true),
    ANNOUNCED("is about to be ended by its provider", true),
    OUTDATED("runs another revision", false),
    TOO_DEAR("costs more than --max-price", false),
    EXPIRING("is near the end of its time", false);

    final String text;
    final boolean isFault;

    Departure(String text, boolean isFault) {
      this.text = text;
      this.isFault = isFault;
    }
  }

  final String name;
  private Machines.Observation seen;
  private long seenAtMs;
  private long startingMs;
  private long silentMs;
  private long unhealthyMs;
  private long savingMs;
  private boolean isReconnecting;
  private long reconnectingMs;
  private long excuseMs = RECONNECT_MIN_MS;
  private long extendedS;
  private final Deque<Long> recoveriesMs = new ArrayDeque<>();
  private Optional<Departure> departure = Optional.empty();

  Replica(String name, Machines.Observation first, long nowMs) {
    this.name = name;
    this.seen = first;
    this.seenAtMs = nowMs;
  }

  Machines.Observation seen() {
    return seen;
  }

  /**
   * The coordinator could not be asked. A machine gets this excuse once until it is healthy again,
   * so a bad connection cannot keep a dead one.
   */
  void loseSight() {
    isReconnecting = reconnectingMs < RECONNECT_MAX_MS;
  }

  /** It was extended since its last observation. */
  void noteExtension(long seconds) {
    extendedS = seconds;
  }

  void take(Machines.Observation next, boolean wasHealthy, long nowMs) {
    long stepMs = Math.clamp(nowMs - seenAtMs, 0, STEP_MAX_MS);
    boolean hasRecovered = wasHealthy && !seen.healthy() && next.healthy();
    if (hasRecovered && !isReconnecting && forgives(nowMs)) {
      unhealthyMs = 0;
    }
    excuseMs = Math.clamp(nowMs - seenAtMs, excuseMs, RECONNECT_MAX_MS);
    seen = next;
    seenAtMs = nowMs;
    extendedS = 0;
    if (next.healthy()) {
      isReconnecting = false;
      reconnectingMs = 0;
      excuseMs = RECONNECT_MIN_MS;
    } else if (isReconnecting) {
      reconnectingMs += stepMs;
      isReconnecting = reconnectingMs < excuseMs;
      return;
    }
    silentMs = next.answers() ? 0 : silentMs + stepMs;
    if (next.state().isStopped()) {
      savingMs += stepMs;
    } else if (!wasHealthy) {
      startingMs += stepMs;
    } else if (next.healthy()) {
      unhealthyMs = Math.max(0, unhealthyMs - stepMs / RECOVERY_DIVISOR);
    } else {
      unhealthyMs += stepMs;
    }
  }

  private boolean forgives(long nowMs) {
    recoveriesMs.removeIf(atMs -> nowMs - atMs > FORGIVEN_FOR_MS);
    recoveriesMs.add(nowMs);
    return recoveriesMs.size() <= FORGIVEN_MAX;
  }

  /** Why it must be stopped now, without waiting for a successor. */
  Optional<String> failure(boolean wasHealthy, Definition wanted) {
    if (wasHealthy) {
      return Optional.of("It has not recovered. " + seen.note())
          .filter(_ -> overdueMs(wanted) > GIVE_UP_MS);
    }
    long startTimeoutS = wanted.startTimeoutS();
    if (silentMs > GRACE_MS) {
      return Optional.of("Its provider has not answered for a minute.");
    }
    // Loading the image is free, and has a timeout of its own.
    if (startingMs / 1_000 - seen.billedS() > startTimeoutS) {
      return Optional.of(
          "Its image and volume did not load within %d s (--start-timeout)."
              .formatted(startTimeoutS));
    }
    return Optional.of(
            "It was not healthy within %d s (--start-timeout). %s"
                .formatted(startTimeoutS, seen.note()))
        .filter(_ -> seen.billedS() > startTimeoutS);
  }

  /**
   * Whether its successor has waited long enough for its last snapshot. Its provider could delay it
   * for hours.
   */
  boolean isSnapshotOverdue(long timeoutS) {
    return silentMs > 2 * GRACE_MS || savingMs / 1_000 > Math.max(timeoutS, SNAPSHOT_MIN_S);
  }

  /** Positive once it has been silent or unhealthy for longer than it may. */
  private long overdueMs(Definition wanted) {
    return Math.max(silentMs - GRACE_MS, unhealthyMs - wanted.unhealthyMaxS() * 1_000);
  }

  /** How long before its end a successor is ordered. */
  long leadS(long aheadS) {
    return Math.min(
        Math.min(aheadS, seen.signedS()) / 3, Math.max(LEAD_MIN_S, 2 * startingMs / 1_000));
  }

  /** Decides again whether it needs a successor. Returns the reason if that has changed. */
  Optional<Departure> judge(boolean isOutdated, Definition wanted, long aheadS) {
    Optional<Departure> before = departure;
    departure = departure(isOutdated, wanted, aheadS);
    return departure.filter(_ -> !departure.equals(before));
  }

  private Optional<Departure> departure(boolean isOutdated, Definition wanted, long aheadS) {
    if (overdueMs(wanted) > 0) {
      return Optional.of(Departure.UNHEALTHY);
    }
    if (seen.ending()) {
      return Optional.of(Departure.ANNOUNCED);
    }
    if (isOutdated) {
      return Optional.of(Departure.OUTDATED);
    }
    if (seen.perSecond().compareTo(wanted.priceMax()) > 0) {
      return Optional.of(Departure.TOO_DEAR);
    }
    // A machine can be extended only once it has reconnected.
    return Optional.of(Departure.EXPIRING)
        .filter(_ -> !isReconnecting && seen.leftS() + extendedS < leadS(aheadS));
  }

  boolean isLeaving() {
    return departure.isPresent();
  }

  boolean isHealthy() {
    return seen.healthy();
  }
}
