package network.assay.testchain.bench.year;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the roles used in a window.
 *
 * @param calls by role
 * @param searches the log queries of all roles that started at the deployment's block
 * @param cpuUs of the coordinator, its PostgreSQL and the oracles
 */
record Usage(Duration time, Map<String, Long> calls, long searches, long cpuUs) {
  Usage since(Usage before) {
    Map<String, Long> added = new TreeMap<>(calls);
    before.calls.forEach((role, count) -> added.merge(role, -count, Long::sum));
    return new Usage(
        time.minus(before.time), added, searches - before.searches, cpuUs - before.cpuUs);
  }

  /** An amount of this window, scaled to a period. */
  long per(Duration period, long amount) {
    return amount * period.toMillis() / time.toMillis();
  }

  long cpuMsPerMinute() {
    return per(Duration.ofMinutes(1), cpuUs) / 1_000;
  }
}
