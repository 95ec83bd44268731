package network.assay.contracts.service.holdings;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import network.assay.contracts.bindings.abi.SettlementAbi;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.service.BoundedHttp;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.JsonProblem;
import network.assay.contracts.service.wallet.Chain;
import org.jspecify.annotations.Nullable;

/**
 * Asks a coordinator only where to look, and reads the events there from the chain. So the
 * coordinator can leave a holding out, but cannot invent or change one.
 */
public record RemoteIndex(Chain chain, URI coordinator, Consumer<String> progress)
    implements AccountIndex {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int RESPONSE_BYTES_MAX = 1 << 20;

  public static final int CANDIDATES_MAX = 5_000;

  /** A caller reads the index's last blocks itself, because a reorganisation can replace them. */
  public static final int UNSETTLED_BLOCKS = 32;

  /** An event's block, and its first indexed parameter, such as a session's id. */
  public record Candidate(long block, Bytes32 subject) {
    public static Candidate of(ChainLog log) {
      return new Candidate(log.blockNumber(), Bytes32.fromHex(log.topics().get(1)));
    }
  }

  /**
   * The purchases and deposits that may have held money at a block.
   *
   * @param contracts those whose events the index has
   */
  public record Candidates(
      long throughBlock, List<Address> contracts, List<Candidate> candidates) {}

  public record RewardPage(byte[] page) {}

  @Override
  public Optional<Open> find(Address account, long head) {
    Optional<Open> open =
        read("/v1/accounts/" + account.hex() + "/candidates", head, account::equals)
            .filter(found -> hasNoDisputeAfter(found.throughBlock() + UNSETTLED_BLOCKS));
    progress.accept(
        open.isPresent()
            ? "Using the coordinator's index. If money is missing, add --search-all."
            : "The coordinator has no usable index, so the chain is searched.");
    return open;
  }

  /** A dispute reopens a job that the index has ended, and its event names no account. */
  private boolean hasNoDisputeAfter(long block) {
    Deployment at = chain.deployment();
    LogFilter disputes =
        LogFilter.of(List.of(at.settlement(), at.firstSettlement()))
            .events(SettlementAbi.DisputeOpened.TYPE);
    return chain.rpc().logs().allIfAffordable(disputes, block + 1).equals(Optional.of(List.of()));
  }

  /** Everybody's entries in the model registry, up to a block. */
  public Optional<Open> registrations() {
    return read("/v1/registrations", chain.rpc().read("the head", RpcNode::headNumber), _ -> true);
  }

  private Optional<Open> read(String path, long head, Predicate<Address> isWanted) {
    return get(path + "?head=" + head, Candidates.class)
        .filter(named -> named.throughBlock() >= 0 && named.throughBlock() <= head)
        .flatMap(named -> read(named, isWanted));
  }

  /** Empty unless the index covers every contract, and the chain has every candidate. */
  private Optional<Open> read(Candidates named, Predicate<Address> isWanted) {
    Set<Address> contracts = OpeningEvents.contracts(chain.deployment());
    Set<Candidate> wanted = new HashSet<>(named.candidates());
    if (wanted.size() > CANDIDATES_MAX
        || !new HashSet<>(named.contracts()).containsAll(contracts)
        || !wanted.stream().allMatch(each -> isWithin(each, named.throughBlock()))) {
      return Optional.empty();
    }
    LongFunction<List<ChainLog>> reader = chain.rpc().logs().byBlock(LogFilter.of(contracts));
    Map<Long, Set<Candidate>> byBlock =
        wanted.stream()
            .collect(Collectors.groupingBy(Candidate::block, TreeMap::new, Collectors.toSet()));
    List<ChainLog> logs = new ArrayList<>();
    for (Map.Entry<Long, Set<Candidate>> block : byBlock.entrySet()) {
      List<ChainLog> found =
          reader.apply(block.getKey()).stream()
              .filter(log -> OpeningEvents.accountOf(log).filter(isWanted).isPresent())
              .filter(log -> wanted.contains(Candidate.of(log)))
              .toList();
      // Stopping here limits an invented list to one wasted query.
      if (!found.stream().map(Candidate::of).toList().containsAll(block.getValue())) {
        return Optional.empty();
      }
      logs.addAll(found);
    }
    return Optional.of(new Open(named.throughBlock(), logs));
  }

  private static boolean isWithin(@Nullable Candidate candidate, long lastBlock) {
    return candidate != null && candidate.block() >= 0 && candidate.block() <= lastBlock;
  }

  @Override
  public Optional<byte[]> rewardPage(Bytes32 hash) {
    return get("/v1/reward-pages/" + hash.hex(), RewardPage.class).map(RewardPage::page);
  }

  private <T> Optional<T> get(String path, Class<T> type) {
    try (BoundedHttp http = new BoundedHttp(TIMEOUT, RESPONSE_BYTES_MAX)) {
      BoundedHttp.Answer answer = http.get(coordinator.resolve(path));
      return answer.isOk()
          ? Optional.of(Json.read(answer.body().toArray(), type, "the index"))
          : Optional.empty();
    } catch (IOException | JsonProblem | ProtocolException unusable) {
      return Optional.empty();
    }
  }
}
