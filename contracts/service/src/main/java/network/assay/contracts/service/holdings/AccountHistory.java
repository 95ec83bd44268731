package network.assay.contracts.service.holdings;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.bindings.abi.EventType;
import network.assay.contracts.bindings.abi.InferenceMarketAbi;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.BlockSearch;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.rpc.LogReader;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.service.wallet.Chain;

/**
 * An account's {@link OpeningEvents}. The contracts have no list of them, so they come from an
 * index, and from a search of the blocks that it has not reached.
 */
public final class AccountHistory {
  /** Each purchase costs one request for its state. */
  private static final int PURCHASES_MAX = 2_000;

  /** What is tried in turn if the endpoint's log range is too narrow for the whole chain. */
  private static final List<Duration> LOOKBACKS = List.of(Duration.ofDays(7), Duration.ofHours(50));

  /** A later search reads so many blocks again, because a reorganisation can replace them. */
  private static final int REREAD_BLOCKS = 32;

  /** Without a search, an index that is further behind than this is reported as a gap. */
  private static final Duration INDEX_LAG_MAX = Duration.ofMinutes(1);

  /** Without a search, only so many of the newest events are checked. */
  public static final int UNSEARCHED_EVENTS_MAX = 200;

  private final Chain chain;
  private final Address account;
  private final SearchDepth depth;
  private final AccountIndex index;
  private final List<ChainLog> logs = new ArrayList<>();
  private final Set<ChainLog> ended = new HashSet<>();
  private final Set<String> gaps = new LinkedHashSet<>();

  /** The gaps that the first search left, which later ones do not close. */
  private final Set<String> unsearched = new LinkedHashSet<>();

  private long searchedThroughBlock;
  private long fromBlock;
  private boolean hasSearchFailed;
  private boolean hasFailed;

  AccountHistory(Chain chain, Address account, SearchDepth depth, AccountIndex index) {
    this.chain = chain;
    this.account = account;
    this.depth = depth;
    this.index = index;
  }

  /** Searches the blocks since the last search, or all of them if that one failed. */
  void refresh() {
    BlockHeader head = chain.rpc().read("the head", RpcNode::head);
    boolean startsOver = hasSearchFailed || depth == SearchDepth.NONE;
    fromBlock = startsOver ? 0 : Math.max(0, searchedThroughBlock - REREAD_BLOCKS);
    searchedThroughBlock = head.number();
    logs.removeIf(log -> log.blockNumber() >= fromBlock);
    gaps.clear();
    hasFailed = false;
    if (fromBlock == 0) {
      unsearched.clear();
      readIndex(head.number());
    }
    if (depth == SearchDepth.NONE) {
      attempt("the newest purchases", () -> noteWhatIsNotIndexed(head));
    } else {
      for (OpeningEvents each : OpeningEvents.values()) {
        LogFilter filter = each.filter(chain.deployment(), account);
        attempt(each.what, () -> logs.addAll(searchBack(each.what, filter)));
      }
    }
    dropClosedSessions();
    hasSearchFailed = hasFailed;
  }

  private void readIndex(long head) {
    try {
      Optional<AccountIndex.Open> open = index.find(account, head);
      open.ifPresent(found -> logs.addAll(found.logs()));
      fromBlock = open.map(found -> found.throughBlock() + 1).orElse(0L);
    } catch (RpcException | ProtocolException unconfirmed) {
      fromBlock = 0; // The search covers these blocks, and reports an endpoint's error.
    }
  }

  private void noteWhatIsNotIndexed(BlockHeader head) {
    if (logs.size() > UNSEARCHED_EVENTS_MAX) {
      addGap("purchases before the newest %d.".formatted(UNSEARCHED_EVENTS_MAX));
    }
    if (fromBlock <= head.number()) {
      long lagS = head.timestampS() - chain.rpc().header(fromBlock).timestampS();
      if (fromBlock == 0 || lagS > INDEX_LAG_MAX.toSeconds()) {
        hasFailed = true;
        addGap("purchases since block %d, which are not indexed yet.".formatted(fromBlock));
      }
    }
  }

  AccountIndex index() {
    return index;
  }

  /** Each x402 request is a session, so closed ones must not count towards the limit. */
  private void dropClosedSessions() {
    Set<String> closed =
        logs.stream()
            .filter(log -> log.is(InferenceMarketAbi.SessionClosed.TYPE))
            .map(log -> log.topics().get(1))
            .collect(Collectors.toSet());
    logs.removeIf(log -> closed.contains(log.topics().get(1)));
  }

  private List<ChainLog> searchBack(String what, LogFilter filter) {
    LogReader reader = chain.rpc().logs();
    long first = Math.max(fromBlock, chain.deployment().deployBlock());
    Optional<List<ChainLog>> found =
        depth == SearchDepth.ALL
            ? Optional.of(reader.all(filter, first))
            : reader.allIfAffordable(filter, first);
    if (found.isPresent()) {
      return found.get();
    }
    String reason = ": the RPC endpoint cannot search enough blocks. Use another, or --search-all.";
    for (Duration lookback : LOOKBACKS) {
      long sinceS = chain.nowS() - lookback.toSeconds();
      long since = Math.max(first, BlockSearch.lastUpTo(chain.rpc(), sinceS) + 1);
      found = reader.allIfAffordable(filter, since);
      if (found.isPresent()) {
        unsearched.add(what + " from before " + Instant.ofEpochSecond(sinceS) + reason);
        return found.get();
      }
    }
    hasFailed = true;
    addGap(what + reason);
    return List.of();
  }

  /** A read that fails becomes a gap, so that the other balances are still shown. */
  void attempt(String what, Runnable read) {
    try {
      read.run();
    } catch (RpcException | ProtocolException e) {
      hasFailed = true;
      addGap(what + ": " + e.getMessage());
    }
  }

  public <E> Stream<E> events(Address contract, EventType<E> type) {
    return logsOf(contract, type).stream().flatMap(log -> log.decode(type).stream());
  }

  /** The events whose first indexed parameter is this job's id. */
  List<ChainLog> about(long jobId) {
    String word = "0x%064x".formatted(jobId);
    return logs.stream().filter(log -> log.topics().get(1).equals(word)).toList();
  }

  /** What these purchases still hold. One that has ended is not read again. */
  <E> List<Holding> open(Address contract, EventType<E> type, Function<E, Optional<Holding>> read) {
    List<ChainLog> all = logsOf(contract, type);
    int skipped = depth == SearchDepth.ALL ? 0 : Math.max(0, all.size() - PURCHASES_MAX);
    if (skipped > 0) {
      addGap(
          "%d purchases before the newest %d at %s. Use --search-all."
              .formatted(skipped, PURCHASES_MAX, contract));
    }
    List<Holding> open = new ArrayList<>();
    for (ChainLog log : all.subList(skipped, all.size())) {
      if (!ended.contains(log)) {
        Optional<Holding> held = log.decode(type).flatMap(read);
        held.ifPresent(open::add);
        // An endpoint that lags behind a new log reports its purchase as absent.
        if (held.isEmpty() && log.blockNumber() < searchedThroughBlock - REREAD_BLOCKS) {
          ended.add(log);
        }
      }
    }
    return open;
  }

  private List<ChainLog> logsOf(Address contract, EventType<?> type) {
    return logs.stream()
        .filter(log -> log.address().equals(contract.hex()) && log.is(type))
        .toList();
  }

  void addGap(String text) {
    gaps.add(text);
  }

  public List<String> gaps() {
    return Stream.concat(unsearched.stream(), gaps.stream()).toList();
  }

  /** Whether some kind of holding is unknown, even for the last days. */
  boolean hasFailed() {
    return hasFailed;
  }
}
