package network.assay.coordinator.app.account;

import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.service.holdings.Balance;
import network.assay.contracts.service.holdings.Holdings;
import network.assay.contracts.service.holdings.SearchDepth;
import network.assay.contracts.service.wallet.Chain;
import network.assay.coordinator.app.problem.RefusedException;

/**
 * Reads balances as {@code wallet balance} does. Each takes dozens of requests to the RPC endpoint
 * that sales depend on, so each caller has one read at a time.
 */
final class Balances {
  private static final int READS_AT_ONCE = 4;
  private static final Duration WAIT_MAX = Duration.ofSeconds(30);
  private static final int ACCOUNTS_KEPT = 256;

  /** After this, a new search corrects whatever a lagging endpoint had left out. */
  private static final Duration SEARCH_KEPT = Duration.ofMinutes(10);

  private record Search(Holdings holdings, long startedMs) {}

  private final Chain chain;
  private final LongSupplier clockMs;
  private final Set<String> readers = new HashSet<>();
  private final Map<Address, Search> searches = BoundedMap.lru(ACCOUNTS_KEPT);

  Balances(Chain chain, LongSupplier clockMs) {
    this.chain = chain;
    this.clockMs = clockMs;
  }

  Balance read(Address account, String caller) throws InterruptedException {
    enter(caller);
    try {
      Holdings holdings = holdings(account);
      synchronized (holdings) {
        return Balance.read(holdings);
      }
    } finally {
      leave(caller);
    }
  }

  private synchronized void enter(String caller) throws InterruptedException {
    long endNs = System.nanoTime() + WAIT_MAX.toNanos();
    while (readers.size() == READS_AT_ONCE || readers.contains(caller)) {
      long leftNs = endNs - System.nanoTime();
      if (leftNs <= 0) {
        throw RefusedException.unavailable(
            "TOO_BUSY",
            "This coordinator reads %d balances at once, and one for each caller. Try again shortly."
                .formatted(READS_AT_ONCE));
      }
      TimeUnit.NANOSECONDS.timedWait(this, leftNs);
    }
    readers.add(caller);
  }

  private synchronized void leave(String caller) {
    readers.remove(caller);
    notifyAll();
  }

  private synchronized Holdings holdings(Address account) {
    long nowMs = clockMs.getAsLong();
    Search search = searches.get(account);
    if (search == null || nowMs - search.startedMs > SEARCH_KEPT.toMillis()) {
      search = new Search(Holdings.of(chain, account, SearchDepth.QUICK), nowMs);
      searches.put(account, search);
    }
    return search.holdings;
  }
}
