package network.assay.testchain.devnet;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Follows the roles of this process while they load and test their models. That takes seconds on a
 * GPU and up to an hour on a CPU, so no fixed timeout fits. Thread-safe.
 */
final class ModelLoads {
  private static final Duration IDLE_MAX = Duration.ofMinutes(5);
  private static final Duration NOTE_INTERVAL = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private final Set<String> running = new ConcurrentSkipListSet<>();
  private final Map<String, String> failures = new ConcurrentSkipListMap<>();
  private final InstantSource clock;

  ModelLoads(InstantSource clock) {
    this.clock = clock;
  }

  /** Roles retry a failed load for ever, so a retry does not count as progress. */
  <T> T track(String role, String model, Supplier<T> load) {
    String name = model + " in " + role;
    if (!failures.containsKey(name)) {
      running.add(name);
    }
    try {
      T loaded = load.get();
      failures.remove(name);
      return loaded;
    } catch (RuntimeException | LinkageError e) {
      failures.put(name, String.valueOf(e.getMessage()));
      throw e;
    } finally {
      running.remove(name);
    }
  }

  /** Waits while any load runs. The timeouts of its requests end a load whose engine hangs. */
  void await(String what, Progress progress, BooleanSupplier condition) {
    Instant activeAt = clock.instant();
    Instant notedAt = activeAt;
    while (!condition.getAsBoolean()) {
      Instant now = clock.instant();
      String loads = String.join(", ", running);
      if (!loads.isEmpty()) {
        activeAt = now;
      } else if (now.isAfter(activeAt.plus(IDLE_MAX))) {
        throw timeout(what);
      }
      if (now.isAfter(notedAt.plus(NOTE_INTERVAL))) {
        String state = loads.isEmpty() ? "waiting for " + what : "loading and testing " + loads;
        progress.say("Still " + state + "." + failureSentences());
        notedAt = now;
      }
      Waiting.pause(POLL_INTERVAL);
    }
  }

  private DevnetException timeout(String what) {
    return new DevnetException(
        "Timed out after %d s without progress, waiting for %s.%s"
            .formatted(IDLE_MAX.toSeconds(), what, failureSentences()));
  }

  private String failureSentences() {
    StringBuilder text = new StringBuilder();
    failures.forEach((name, cause) -> text.append(" Loading %s failed: %s".formatted(name, cause)));
    return text.toString();
  }
}
