package network.assay.coordinator.app.account;

import java.time.Duration;
import java.util.Map;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.service.holdings.Balance;
import network.assay.contracts.service.holdings.Holdings;
import network.assay.contracts.service.holdings.SearchDepth;
import network.assay.contracts.service.wallet.Chain;

/** Reads balances as {@code wallet balance} does, and continues each account's last search. */
final class Balances {
  private static final int ACCOUNTS_KEPT = 256;

  /** After this, a new search corrects whatever a lagging endpoint had left out. */
  private static final Duration SEARCH_KEPT = Duration.ofMinutes(10);

  private record Search(Holdings holdings, long startedMs) {}

  private final Chain chain;
  private final LongSupplier clockMs;
  private final Map<Address, Search> searches = BoundedMap.lru(ACCOUNTS_KEPT);

  Balances(Chain chain, LongSupplier clockMs) {
    this.chain = chain;
    this.clockMs = clockMs;
  }

  Balance read(Address account) {
    Holdings holdings = holdings(account);
    synchronized (holdings) {
      return Balance.read(holdings);
    }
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
