package network.assay.contracts.client.rpc;

import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.LongStream;
import network.assay.contracts.protocol.BlockPace;
import network.assay.contracts.support.EndpointList;
import tools.jackson.databind.JsonNode;

/**
 * A JSON-RPC client for one endpoint. It splits log ranges and batches to fit the endpoint's
 * limits, and waits for a short rate limit to end. It retries nothing else.
 *
 * <p>Safety does not depend on the endpoint: important results are compared ({@link
 * RpcEndpoints#compareRead}) or checked against hashes. Liveness requires timely responses.
 *
 * <p>All methods throw {@link RpcException.Unavailable}, {@link RpcException.Malformed} or {@link
 * RpcException.ErrorAnswer}.
 */
public final class RpcNode implements AutoCloseable {
  private static final long PENDING_LEAD_S = 12;

  /** The maximum number of headers in one {@link #headers} call. Each is a few kilobytes. */
  public static final int BATCH_MAX = 100;

  private final String name;
  private final boolean trusted;
  private final Transport transport;
  private final RpcConnection connection;
  private final NodeLogs logs = new NodeLogs(this);
  private volatile long knownHead = -1;

  RpcNode(URI configured, RpcConfig config) {
    this.trusted = RpcConfig.isTrusted(configured);
    // Remove the fragment, which a WebSocket URL must not have. The init command of 0.6.0 and
    // earlier could also store two URLs joined by a comma. Remove the second URL, so that the first
    // endpoint does not see its API key.
    URI url = URI.create(configured.toString().replaceFirst("(#|,\\w+://).*", ""));
    this.name = EndpointList.name(url);
    boolean isSocket = url.getScheme().startsWith("ws");
    this.transport =
        isSocket ? new WebSocketTransport(url, config) : new HttpTransport(url, config);
    this.connection = new RpcConnection(name, url, transport, isSocket ? 1 : BATCH_MAX);
  }

  boolean isTrusted() {
    return trusted;
  }

  /** The endpoint's scheme, host and port. */
  public String name() {
    return name;
  }

  public long chainId() {
    return call(
        "eth_chainId", List.of(), node -> RpcHex.quantityLong(Answers.string(node, "chain id")));
  }

  public long headNumber() {
    long head =
        call(
            "eth_blockNumber",
            List.of(),
            node -> RpcHex.quantityLong(Answers.string(node, "block number")));
    knownHead = head;
    return head;
  }

  public BlockHeader head() {
    BlockHeader head = call("eth_getBlockByNumber", List.of("latest", false), Answers::header);
    knownHead = head.number();
    return head;
  }

  /**
   * Throws if the node has not reached this block. Without this check, some nodes would answer a
   * log query for the block with an empty list instead of an error.
   */
  void requireBlock(long number) {
    if (knownHead < number && headNumber() < number) {
      throw new RpcException.Unavailable(name + " is behind block " + number, null);
    }
  }

  /** Estimates the block interval from the latest blocks. */
  public BlockPace pace() {
    long head = headNumber();
    List<Long> numbers =
        LongStream.rangeClosed(Math.max(0, head - BlockPace.SAMPLES_MAX), head).boxed().toList();
    BlockPace pace = BlockPace.UNKNOWN;
    for (BlockHeader header : headers(numbers).stream().flatMap(Optional::stream).toList()) {
      pace = pace.observe(header.number(), header.timestampS());
    }
    return pace;
  }

  public Optional<BlockHeader> header(long number) {
    Optional<BlockHeader> header =
        callOptional(
            "eth_getBlockByNumber", List.of(RpcHex.ofQuantity(number), false), Answers::header);
    requireNumber(header, number);
    return header;
  }

  public Optional<BlockHeader> header(String blockHash) {
    return callOptional("eth_getBlockByHash", List.of(blockHash, false), Answers::header);
  }

  /**
   * Returns the headers at up to {@link #BATCH_MAX} heights, in the requested order. An entry is
   * empty if the node has no such block.
   */
  public List<Optional<BlockHeader>> headers(List<Long> numbers) {
    if (numbers.isEmpty()) {
      return List.of();
    }
    if (numbers.size() > BATCH_MAX) {
      throw new IllegalArgumentException(
          "expected at most " + BATCH_MAX + " headers, got " + numbers.size());
    }
    List<List<?>> params =
        numbers.stream().<List<?>>map(number -> List.of(RpcHex.ofQuantity(number), false)).toList();
    List<Optional<BlockHeader>> headers =
        connection.callAll("eth_getBlockByNumber", params, Answers::header);
    for (int i = 0; i < numbers.size(); i++) {
      requireNumber(headers.get(i), numbers.get(i));
    }
    return headers;
  }

  private void requireNumber(Optional<BlockHeader> header, long number) {
    if (header.isPresent() && header.get().number() != number) {
      throw new RpcException.Malformed(
          name + " gave block " + header.get().number() + " for block " + number, null);
    }
  }

  /**
   * Returns the logs of these contracts in one block. For a block that a reorg removed, some nodes
   * return an error and others return no logs.
   */
  public List<ChainLog> logsOf(String blockHash, Collection<String> addresses) {
    Map<String, Object> filter = Map.of("blockHash", blockHash, "address", List.copyOf(addresses));
    return call("eth_getLogs", List.of(filter), Answers::logs);
  }

  /**
   * Returns the logs of these contracts in an inclusive block range, split into several requests if
   * needed. {@code to} must not exceed the head. {@link RpcEndpoints#logs} adds failover.
   */
  public List<ChainLog> logs(long from, long to, Collection<String> addresses) {
    return logs(from, to, addresses, List.of());
  }

  /** Like {@link #logs(long, long, Collection)}, but filters by the first topic. */
  public List<ChainLog> logs(
      long from, long to, Collection<String> addresses, Collection<String> firstTopics) {
    return logs.between(
        new LogFilter(List.copyOf(addresses), List.copyOf(firstTopics), List.of()), from, to);
  }

  /** The widest log range that this endpoint is believed to accept, in blocks. */
  public int logBlocksMax() {
    return logs.blocksMax();
  }

  NodeLogs logs() {
    return logs;
  }

  /** Returns the transaction's receipt, or empty if it has not been mined. */
  public Optional<TxReceipt> receipt(String transactionHash) {
    return callOptional("eth_getTransactionReceipt", List.of(transactionHash), Answers::receipt);
  }

  /** The account's number of mined transactions, which is its next nonce if none is pending. */
  public long nonceLatest(String address) {
    return call(
        "eth_getTransactionCount",
        List.of(address, "latest"),
        node -> RpcHex.quantityLong(Answers.string(node, "nonce")));
  }

  /** The account's transaction count up to and including the given block. */
  public long nonceAt(String address, long blockNumber) {
    return call(
        "eth_getTransactionCount",
        List.of(address, RpcHex.ofQuantity(blockNumber)),
        node -> RpcHex.quantityLong(Answers.string(node, "nonce")));
  }

  /** The account's balance in wei. */
  public BigInteger balance(String address) {
    return call(
        "eth_getBalance",
        List.of(address, "latest"),
        node -> RpcHex.quantity(Answers.string(node, "balance")));
  }

  /** The account's code, or "0x" if it has none. */
  public String code(String address) {
    return call(
        "eth_getCode",
        List.of(address, "latest"),
        node -> Answers.data(Answers.string(node, "code")));
  }

  public String code(String address, long blockNumber) {
    return call(
        "eth_getCode",
        List.of(address, RpcHex.ofQuantity(blockNumber)),
        node -> Answers.data(Answers.string(node, "code")));
  }

  /** Runs eth_call on the latest block. A revert throws {@link RpcException.ErrorAnswer}. */
  public String call(CallRequest message) {
    return call(
        "eth_call",
        List.of(message.json(), "latest"),
        node -> Answers.data(Answers.string(node, "result")));
  }

  /** Runs eth_call on the state after the given block. */
  public String call(CallRequest message, long blockNumber) {
    return call(
        "eth_call",
        List.of(message.json(), RpcHex.ofQuantity(blockNumber)),
        node -> Answers.data(Answers.string(node, "result")));
  }

  /**
   * Estimates a call's gas on the latest block, because Besu's pending block is 12 s in the future.
   *
   * <p>If the call reverts and the latest block is more than 12 s old, the estimate is repeated on
   * the pending block. Otherwise, on a chain that mines only on demand, a call that is valid only
   * after a certain time would never be sent.
   */
  public long estimateGas(CallRequest message) {
    try {
      return estimateGas(message, "latest");
    } catch (RpcException.ErrorAnswer e) {
      if (!e.isRevert() || Instant.now().getEpochSecond() - head().timestampS() <= PENDING_LEAD_S) {
        throw e;
      }
      return estimateGas(message, "pending");
    }
  }

  private long estimateGas(CallRequest message, String block) {
    return call(
        "eth_estimateGas",
        List.of(message.json(), block),
        node -> RpcHex.quantityLong(Answers.string(node, "gas")));
  }

  /** Submits a signed transaction, and returns the hash that the node computed. */
  public String sendRaw(String signedTransaction) {
    return call(
        "eth_sendRawTransaction",
        List.of(signedTransaction),
        node -> RpcHex.hash(Answers.string(node, "hash")));
  }

  /** Calls any JSON-RPC method, such as evm_mine on a development chain. A null result fails. */
  public <T> T call(String method, List<?> params, Function<JsonNode, T> parse) {
    return callOptional(method, params, parse)
        .orElseThrow(
            () -> new RpcException.Malformed(name + " answered " + method + " with null", null));
  }

  /** Like {@link #call(String, List, Function)}, but returns empty for a null result. */
  public <T> Optional<T> callOptional(String method, List<?> params, Function<JsonNode, T> parse) {
    return connection.call(method, params, parse);
  }

  /** How long the endpoint's rate limit still forbids requests. */
  Duration pause() {
    return connection.pause();
  }

  Optional<WebSocketTransport> socket() {
    return transport instanceof WebSocketTransport socket ? Optional.of(socket) : Optional.empty();
  }

  @Override
  public void close() {
    transport.close();
  }

  @Override
  public String toString() {
    return name;
  }
}
