package network.assay.contracts.client.rpc;

import java.math.BigInteger;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Keccak;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * All configured RPC endpoints of one chain.
 *
 * <p>{@link #read} needs one response and fails over. {@link #compareRead} is for reads that affect
 * payments. If several endpoints are configured, it requires two identical responses about the same
 * block, unless the only endpoint that responds is {@linkplain RpcConfig#isTrusted trusted}.
 *
 * <p>The comparison cannot detect endpoints that return the same false data. Plain reads need one
 * reachable endpoint, and compared reads need two.
 */
public final class RpcEndpoints implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RpcEndpoints.class);

  private final RpcConfig config;
  private final List<Endpoint> endpoints;
  private final Failover failover;
  private final HeadSource heads;
  private final RecentLogs recentLogs = new RecentLogs();

  private RpcEndpoints(RpcConfig config, LongSupplier clockNs) {
    this.heads = new HeadSource(this, clockNs);
    this.config = config;
    this.endpoints =
        config.urls().stream()
            .map(url -> new Endpoint(new RpcNode(url, config), config, clockNs))
            .toList();
    this.failover = new Failover(endpoints, config);
  }

  /**
   * Connects and checks each endpoint's chain id. An endpoint that does not respond yet is checked
   * before its first use.
   *
   * @throws RpcException.WrongChain if an endpoint serves another chain
   * @throws RpcException.Unavailable if no endpoint responds
   */
  public static RpcEndpoints open(RpcConfig config) {
    return open(config, System::nanoTime);
  }

  /** Opens the endpoints with a custom monotonic clock, which paces the polling. */
  static RpcEndpoints open(RpcConfig config, LongSupplier clockNs) {
    RpcEndpoints endpoints = new RpcEndpoints(config, clockNs);
    try {
      endpoints.checkStart();
      return endpoints;
    } catch (RuntimeException e) {
      endpoints.close();
      throw e;
    }
  }

  /**
   * Asks an endpoint for its chain id, for commands that were given only URLs. A service that moves
   * funds unattended must take the chain id from its configuration instead.
   */
  public static long askChainId(URI url) {
    try (RpcNode node = new RpcNode(url, RpcConfig.of(List.of(url), 1))) {
      return node.chainId();
    }
  }

  private void checkStart() {
    List<String> errors = new ArrayList<>();
    for (Endpoint endpoint : endpoints) {
      try {
        endpoint.checkChain();
      } catch (RpcException.WrongChain e) {
        throw e;
      } catch (RpcException e) {
        endpoint.recordFailure(e);
        errors.add(String.valueOf(e.getMessage()));
      }
    }
    if (errors.size() == endpoints.size()) {
      throw new RpcException.Unavailable(
          "no RPC endpoint answers: " + String.join("; ", errors), null);
    }
    if (endpoints.size() == 1) {
      // Log at INFO for a local node: the operator runs it, so it needs no cross-check.
      boolean isOwn =
          String.valueOf(config.urls().getFirst().getHost())
              .matches("localhost|127(\\.\\d+){3}|\\[::1]");
      LOG.atLevel(isOwn ? Level.INFO : Level.WARN)
          .log(
              "only one RPC endpoint is configured ({}): payment data is not cross-checked",
              endpoints.getFirst().node().name());
    }
  }

  public long chainId() {
    return config.chainId();
  }

  /** Returns a cache key for this list of endpoints that does not reveal their API keys. */
  public String fingerprint() {
    return Keccak.hashUtf8(config.urls().toString()).hex();
  }

  List<URI> urls() {
    return config.urls();
  }

  public int size() {
    return endpoints.size();
  }

  /**
   * Runs {@code ask} on one endpoint, and fails over to the next endpoint if it fails. The list is
   * tried up to roundsMax times, with backoff. An error response, such as a revert or an invalid
   * parameter, is not retried unless it is a rate limit or an internal error.
   */
  public <T> T read(String what, Function<RpcNode, T> ask) {
    return failover.read(what, failover::byHealth, ask);
  }

  /**
   * Like {@link #read}, for requests that include logs. It prefers the endpoint with the widest log
   * range, and also fails over after an error response.
   */
  public <T> T readWithLogs(String what, Function<RpcNode, T> ask) {
    return readWithLogs(what, _ -> true, ask);
  }

  <T> T readWithLogs(String what, Predicate<RpcNode> eligible, Function<RpcNode, T> ask) {
    return failover.read(
        what,
        () -> failover.ordered(eligible, true),
        node -> {
          try {
            return ask.apply(node);
          } catch (RpcException.ErrorAnswer e) {
            throw new RpcException.Unavailable(String.valueOf(e.getMessage()), e);
          }
        });
  }

  /**
   * The header of a block that must exist.
   *
   * @throws RpcException.Unavailable if the endpoint does not have it
   */
  public BlockHeader header(long number) {
    return read("block " + number, node -> node.header(number))
        .orElseThrow(() -> new RpcException.Unavailable("no block " + number + " here", null));
  }

  public boolean hasCode(Address account) {
    return read("code at " + account, node -> node.code(account.hex())).length() > 2;
  }

  public HeadSource heads() {
    return heads;
  }

  /** Returns a log reader that respects the endpoints' limits on block ranges. */
  public LogReader logs() {
    return new LogReader(this, size() > 1);
  }

  public RecentLogs recentLogs() {
    return recentLogs;
  }

  /**
   * Caches the result of a contract read, so that callers may request it at any rate. It is read
   * again after one of the contracts emits an event, and at the latest after {@link
   * HeadSource#stateAgeBlocks}.
   *
   * @param contracts the contracts whose events can change the result; avoid busy ones like the
   *     token
   */
  public <T> Supplier<T> watch(Collection<Address> contracts, Supplier<T> reading) {
    return new WatchedState<>(this, contracts, reading);
  }

  /** Whether this node is trusted, and all others are down or far behind. */
  boolean answersAlone(RpcNode node) {
    return LoneRead.among(endpoints).filter(lone -> lone.trusted().node().equals(node)).isPresent();
  }

  boolean hasWebSocket() {
    return endpoints.stream().anyMatch(each -> each.node().socket().isPresent());
  }

  /** Returns the nodes that serve the right chain and have not failed recently. */
  List<RpcNode> usableNodes() {
    return endpoints.stream().filter(Endpoint::isUsable).map(Endpoint::node).toList();
  }

  /** The endpoint and block height that {@link #compareRead} passes to its callback. */
  public record Question(RpcNode node, long blockNumber) {}

  /**
   * Queries two endpoints at the same block and returns their common result. With only one endpoint
   * configured, this is a plain read.
   *
   * @param ask must query {@link Question#blockNumber()}, not "latest", and return a value that
   *     implements equals
   * @throws RpcException.Disagreement if the results or the block hashes differ
   * @throws RpcException.Unavailable if fewer than two endpoints respond
   */
  public <T> T compareRead(String what, Function<Question, T> ask) {
    return size() == 1
        ? read(what, node -> ask.apply(new Question(node, node.headNumber())))
        : new ComparedRead<>(failover, what, ask).run();
  }

  /** Whether an endpoint that {@link #compareRead} would use has not reached this block yet. */
  public boolean comparesBelow(long blockNumber) {
    return size() > 1
        && failover.byHealth().stream()
            .filter(Endpoint::isUsable)
            .limit(2)
            .anyMatch(endpoint -> isBelow(endpoint, blockNumber));
  }

  private static boolean isBelow(Endpoint endpoint, long blockNumber) {
    try {
      return endpoint.request(RpcNode::headNumber) < blockNumber;
    } catch (RpcException _) {
      // An endpoint that does not answer takes no part in a comparison.
      return false;
    }
  }

  /** Runs eth_call, comparing two endpoints at the same block if several are configured. */
  public String compareCall(String what, CallRequest message) {
    return endpoints.size() == 1
        ? read(what, node -> node.call(message))
        : compareRead(what, q -> q.node().call(message, q.blockNumber()));
  }

  /** Returns an account's balance in wei, cross-checked with {@link #compareRead}. */
  public BigInteger compareBalance(String address) {
    return compareRead(
        "the balance of " + address,
        q ->
            q.node()
                .call(
                    "eth_getBalance",
                    List.of(address, RpcHex.ofQuantity(q.blockNumber())),
                    node -> RpcHex.quantity(Answers.string(node, "balance"))));
  }

  /**
   * Sends a signed transaction to every endpoint that responds.
   *
   * @return empty if any endpoint accepted or already had it, otherwise the most informative error
   */
  public Optional<RpcException> broadcast(String signedTransaction) {
    return failover.broadcast(signedTransaction);
  }

  /**
   * Counts how often endpoints have recovered from a failure. A restarted node has lost its pending
   * transactions.
   */
  public long returns() {
    return endpoints.stream().mapToLong(Endpoint::recoveries).sum();
  }

  /**
   * Returns UP if all endpoints respond, DOWN if none does, and otherwise DEGRADED. It does not
   * block, but starts a probe of each endpoint that reads have not used recently.
   */
  public HealthReading health() {
    if (size() > 1) {
      endpoints.forEach(Endpoint::probeIfDue);
    }
    List<String> bad = endpoints.stream().flatMap(each -> each.problem().stream()).toList();
    if (bad.isEmpty()) {
      return HealthReading.up(
          endpoints.size() + " of " + endpoints.size() + " RPC endpoints answer");
    }
    String reason = String.join("; ", bad);
    return switch (size() - bad.size()) {
      case 0 -> HealthReading.down(reason);
      case 1 -> HealthReading.degraded(reason + ". " + effectOfOneLeft());
      default -> HealthReading.degraded(reason);
    };
  }

  private String effectOfOneLeft() {
    return LoneRead.among(endpoints).isPresent()
        ? "The trusted endpoint answers alone."
        : "Contract state cannot be read until two endpoints respond.";
  }

  @Override
  public void close() {
    endpoints.forEach(each -> each.node().close());
  }
}
