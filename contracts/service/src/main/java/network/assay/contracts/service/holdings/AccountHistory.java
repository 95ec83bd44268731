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
import network.assay.contracts.bindings.abi.AnswerRouterAbi;
import network.assay.contracts.bindings.abi.DisputeCourtAbi;
import network.assay.contracts.bindings.abi.EventType;
import network.assay.contracts.bindings.abi.InferenceMarketAbi;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.WindowQueued;
import network.assay.contracts.bindings.abi.InsurancePoolAbi;
import network.assay.contracts.bindings.abi.JobMarketAbi;
import network.assay.contracts.bindings.abi.ModelRegistryAbi;
import network.assay.contracts.bindings.abi.OracleStakeAbi;
import network.assay.contracts.bindings.abi.RateMarketAbi;
import network.assay.contracts.bindings.abi.StakeManagerAbi;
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
 * The events with which an account put money into a contract. The chain has no list of them, so its
 * logs are searched, once for each position in which an event names the account.
 */
public final class AccountHistory {
  /** Each purchase costs one request for its state. */
  private static final int PURCHASES_MAX = 2_000;

  /** What is tried in turn if the endpoint's log range is too narrow for the whole chain. */
  private static final List<Duration> LOOKBACKS = List.of(Duration.ofDays(7), Duration.ofHours(50));

  /** A later search reads so many blocks again, because a reorganisation can replace them. */
  private static final int REREAD_BLOCKS = 32;

  private static final int QUICK_REQUESTS_MAX = 30;

  private final Chain chain;
  private final Address account;
  private final SearchDepth depth;
  private final List<ChainLog> logs = new ArrayList<>();
  private final Set<ChainLog> ended = new HashSet<>();
  private final Set<String> gaps = new LinkedHashSet<>();

  /** The gaps that the first search left, which later ones do not close. */
  private final Set<String> unsearched = new LinkedHashSet<>();

  private long searchedThroughBlock;
  private long fromBlock;
  private boolean hasSearchFailed;
  private boolean hasFailed;

  AccountHistory(Chain chain, Address account, SearchDepth depth) {
    this.chain = chain;
    this.account = account;
    this.depth = depth;
  }

  /** Searches the blocks since the last search, or all of them if that one failed. */
  void refresh() {
    long head = chain.rpc().read("the head", RpcNode::head).number();
    fromBlock = hasSearchFailed ? 0 : Math.max(0, searchedThroughBlock - REREAD_BLOCKS);
    searchedThroughBlock = head;
    if (fromBlock == 0) {
      unsearched.clear();
    }
    logs.removeIf(log -> log.blockNumber() >= fromBlock);
    gaps.clear();
    hasFailed = false;
    logs.addAll(search("models' deposits", 1, ModelRegistryAbi.ModelRegistered.TYPE));
    logs.addAll(
        search(
            "sessions, questions, insurance, delegations and bonds",
            2,
            InferenceMarketAbi.SessionOpened.TYPE,
            InferenceMarketAbi.SessionClosed.TYPE,
            WindowQueued.TYPE,
            AnswerRouterAbi.Asked.TYPE,
            InsurancePoolAbi.CoverBought.TYPE,
            StakeManagerAbi.Delegated.TYPE,
            OracleStakeAbi.OracleRegistered.TYPE,
            DisputeCourtAbi.VerdictChallenged.TYPE,
            DisputeCourtAbi.OpeningDemanded.TYPE));
    logs.addAll(
        search(
            "jobs and rentals",
            3,
            JobMarketAbi.JobFunded.TYPE,
            JobMarketAbi.JobOpened.TYPE,
            RateMarketAbi.RateJobOpened.TYPE));
    dropClosedSessions();
    hasSearchFailed = hasFailed;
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

  /** The network's events whose indexed parameter at this position is the account. */
  private List<ChainLog> search(String what, int position, EventType<?>... events) {
    Set<Address> contracts = new HashSet<>(chain.deployment().marketAddresses());
    chain.deployment().contracts().values().forEach(each -> contracts.add(each.address()));
    LogFilter filter = LogFilter.of(contracts).events(events).naming(position, account);
    List<ChainLog> found = new ArrayList<>();
    attempt(what, () -> found.addAll(searchBack(what, filter)));
    return found;
  }

  private List<ChainLog> searchBack(String what, LogFilter filter) {
    LogReader reader = chain.rpc().logs();
    long first = Math.max(fromBlock, chain.deployment().deployBlock());
    Optional<List<ChainLog>> found =
        switch (depth) {
          case QUICK -> reader.allIfAffordable(filter, first, QUICK_REQUESTS_MAX);
          case USUAL -> reader.allIfAffordable(filter, first);
          case ALL -> Optional.of(reader.all(filter, first));
        };
    if (found.isPresent()) {
      return found.get();
    }
    String reason = ": the RPC endpoint cannot search enough blocks. Use another, or --search-all.";
    for (Duration lookback : depth == SearchDepth.QUICK ? List.<Duration>of() : LOOKBACKS) {
      long sinceS = chain.nowS() - lookback.toSeconds();
      found = reader.allIfAffordable(filter, BlockSearch.lastUpTo(chain.rpc(), sinceS) + 1);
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
