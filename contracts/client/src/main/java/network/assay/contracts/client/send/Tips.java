package network.assay.contracts.client.send;

import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.rpc.RpcHex;
import network.assay.contracts.client.rpc.RpcNode;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The priority fee, or tip, that a chain currently asks for, within a sender's cap. Thread-safe.
 */
public final class Tips {
  private static final long FRESH_NANOS = Duration.ofSeconds(15).toNanos();
  private static final String HISTORY_BLOCKS = "0xa";

  private record Reading(BigInteger wei, long atNanos) {}

  private final RpcEndpoints rpc;
  private final SenderConfig config;
  private volatile @Nullable Reading last;

  public Tips(RpcEndpoints rpc, SenderConfig config) {
    this.rpc = rpc;
    this.config = config;
  }

  /** What a sender with the default configuration would offer now, in wei per gas. */
  public static BigInteger of(RpcEndpoints rpc) {
    return new Tips(rpc, SenderConfig.standard()).current();
  }

  /** In wei per gas. It is the cap if the endpoint gives no usable suggestion. */
  public BigInteger current() {
    BigInteger cap = config.priorityFeePerGas();
    if (!config.tipFollowsChain()) {
      return cap;
    }
    Reading known = last;
    if (known == null || System.nanoTime() - known.atNanos() > FRESH_NANOS) {
      BigInteger wei = rpc.read("the priority fee", Tips::suggestion).orElse(cap).min(cap);
      known = new Reading(wei, System.nanoTime());
      last = known;
    }
    return known.wei();
  }

  /** The last reading of any age, so that an idle sender makes no requests. */
  BigInteger lastKnown() {
    Reading known = last;
    return known == null ? current() : known.wei();
  }

  /**
   * The least tip for the replacement of a transaction that was not mined in time. It reaches the
   * cap in four steps, so that an endpoint that suggests too little cannot stall a sender.
   */
  BigInteger afterTimeout(BigInteger offered) {
    BigInteger cap = config.priorityFeePerGas();
    return config.tipFollowsChain()
        ? current().max(offered.shiftLeft(2)).max(cap.shiftRight(6).add(BigInteger.ONE)).min(cap)
        : BigInteger.ZERO;
  }

  /** A node can suggest no tip and still have a minimum price, which its gas price includes. */
  private static Optional<BigInteger> suggestion(RpcNode node) {
    Optional<BigInteger> suggested =
        ask(node, "eth_maxPriorityFeePerGas", List.of(), Tips::quantity)
            .or(() ->
                ask(
                    node,
                    "eth_feeHistory",
                    List.of(HISTORY_BLOCKS, "latest", List.of(50)),
                    Tips::median));
    if (suggested.isEmpty()) {
      long _ = node.headNumber(); // Throws if the endpoint is down, so that the next one is asked.
    }
    return suggested.map(tip -> tip.signum() > 0 ? tip : aboveBaseFee(node));
  }

  private static BigInteger aboveBaseFee(RpcNode node) {
    return ask(node, "eth_gasPrice", List.of(), Tips::quantity)
        .map(price -> price.subtract(node.head().baseFeePerGas()).max(BigInteger.ZERO))
        .orElse(BigInteger.ZERO);
  }

  /** Some gateways refuse an unlisted method with an HTTP error, so no failure is fatal here. */
  private static Optional<BigInteger> ask(
      RpcNode node, String method, List<?> params, Function<JsonNode, BigInteger> parse) {
    try {
      return node.callOptional(method, params, parse);
    } catch (RpcException e) {
      return Optional.empty();
    }
  }

  private static BigInteger median(JsonNode history) {
    List<BigInteger> tips =
        history
            .path("reward")
            .valueStream()
            .map(block -> quantity(block.path(0)))
            .sorted()
            .toList();
    return tips.isEmpty() ? BigInteger.ZERO : tips.get(tips.size() / 2);
  }

  private static BigInteger quantity(JsonNode value) {
    return RpcHex.quantity(value.asString(""));
  }
}
