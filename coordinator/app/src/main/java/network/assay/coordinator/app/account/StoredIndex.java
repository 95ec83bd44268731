package network.assay.coordinator.app.account;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import network.assay.contracts.bindings.abi.NetworkReportsAbi.PagePosted;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.holdings.AccountHistory;
import network.assay.contracts.service.holdings.AccountIndex;
import network.assay.contracts.service.holdings.OpeningEvents;
import network.assay.contracts.service.holdings.RemoteIndex;
import network.assay.contracts.service.holdings.RemoteIndex.Candidate;
import network.assay.contracts.service.holdings.RemoteIndex.Candidates;
import network.assay.coordinator.app.store.Database;

/** Reads what {@link AccountFeed} wrote. */
record StoredIndex(Database database, Deployment at) implements AccountIndex {
  /** A page should show a purchase that was just mined, so it waits this long for the follower. */
  private static final int POLLS_MAX = 20;

  private static final Duration POLL = Duration.ofMillis(100);

  @Override
  public Optional<Open> find(Address account, long head) {
    for (int i = 0; i < POLLS_MAX && lastBlock(head).orElse(-1L) < head; i++) {
      LockSupport.parkNanos(POLL.toNanos());
    }
    return lastBlock(head)
        .map(block -> open("account", account, block, AccountHistory.UNSEARCHED_EVENTS_MAX));
  }

  Optional<Candidates> candidates(Address account, long head) {
    return candidates("account", account, head);
  }

  Optional<Candidates> registrations(long head) {
    return at.find("ModelRegistry").flatMap(registry -> candidates("contract", registry, head));
  }

  /** Empty before the first block is indexed, and if there are too many for one response. */
  private Optional<Candidates> candidates(String column, Address value, long head) {
    List<Address> contracts = List.copyOf(OpeningEvents.contracts(at));
    return lastBlock(head)
        .map(last -> Math.max(0, last - RemoteIndex.UNSETTLED_BLOCKS))
        .map(block -> open(column, value, block, RemoteIndex.CANDIDATES_MAX))
        .filter(open -> open.logs().size() <= RemoteIndex.CANDIDATES_MAX)
        .map(open ->
            new Candidates(
                open.throughBlock(), contracts, open.logs().stream().map(Candidate::of).toList()));
  }

  private Optional<Long> lastBlock(long head) {
    String last = "SELECT number FROM follower_block WHERE follower=? ORDER BY number DESC LIMIT 1";
    return database
        .transaction(tx -> tx.sql(last, AccountFeed.name(at)).query(Long.class).optional())
        .map(block -> Math.min(block, head));
  }

  /** It has one more than {@code max} if some are left out. */
  private Open open(String column, Address value, long block, int max) {
    String where = column + "=? AND ended_block>? AND block<=?";
    return new Open(block, newest(where, max + 1, value, block, block));
  }

  @Override
  public List<ChainLog> ofJob(long jobId) {
    return newest(
        "subject=?", RemoteIndex.CANDIDATES_MAX, Bytes32.fromHex("0x%064x".formatted(jobId)));
  }

  @Override
  public Optional<byte[]> rewardPage(Bytes32 hash) {
    return newest("subject=?", 1, hash).stream()
        .flatMap(log -> log.decode(PagePosted.TYPE).stream())
        .map(PagePosted::page)
        .findAny();
  }

  /**
   * In the chain's order. The contracts share the limit, because anyone can open sessions in an
   * account's name, which must not hide its other holdings.
   */
  private List<ChainLog> newest(String where, int max, Object... values) {
    String sql =
        """
        SELECT log FROM (
          SELECT * FROM account_events WHERE %s
          ORDER BY row_number() OVER (PARTITION BY contract ORDER BY block DESC, log_index DESC) LIMIT %d) newest
        ORDER BY block, log_index
        """
            .formatted(where, max);
    return database.transaction(tx ->
        tx.sql(sql, values)
            .query((row, _) -> Json.read(row.getString(1), ChainLog.class, "an indexed event"))
            .list());
  }
}
