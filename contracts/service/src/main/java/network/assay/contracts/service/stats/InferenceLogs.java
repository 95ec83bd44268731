package network.assay.contracts.service.stats;

import java.math.BigInteger;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.ChargeRefunded;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.ResponseFailed;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.WindowCleared;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.WindowCommitted;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.WindowReleased;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;

/** Reads the inference markets' events for one question at a time, and keeps none of them. */
public final class InferenceLogs {
  /** Bounds the logs that are in memory at once. */
  private static final long CHUNK_BLOCKS = 10_000;

  private final RpcEndpoints rpc;
  private final LogFilter markets;
  private final long deployBlock;

  public InferenceLogs(AssayContracts contracts) {
    this.rpc = contracts.rpc();
    this.markets =
        LogFilter.of(
            contracts.inferenceMarkets().stream()
                .map(market -> market.domain().verifyingContract())
                .toList());
    this.deployBlock = contracts.deployment().deployBlock();
  }

  /** Passes on the windows that were cleared in these blocks, in order, each with its block. */
  public void cleared(long firstBlock, long lastBlock, ObjLongConsumer<WindowCleared> receiver) {
    scan(
        markets.events(WindowCleared.TYPE),
        firstBlock,
        lastBlock,
        log ->
            log.decode(WindowCleared.TYPE)
                .ifPresent(window -> receiver.accept(window, log.blockNumber())));
  }

  /** Passes on every log of the markets up to this block, in order. */
  public void all(long lastBlock, Consumer<ChainLog> receiver) {
    scan(markets, deployBlock, lastBlock, receiver);
  }

  /** What consumers got back in these blocks for failed responses, and by the governor's order. */
  public BigInteger refunded(long firstBlock, long lastBlock) {
    AtomicReference<BigInteger> sum = new AtomicReference<>(BigInteger.ZERO);
    scan(
        markets.events(ResponseFailed.TYPE, ChargeRefunded.TYPE),
        firstBlock,
        lastBlock,
        log -> sum.accumulateAndGet(refund(log), BigInteger::add));
    return sum.get();
  }

  private static BigInteger refund(ChainLog log) {
    return log.decode(ResponseFailed.TYPE)
        .map(ResponseFailed::refund)
        .orElseGet(() -> log.decode(ChargeRefunded.TYPE).orElseThrow().amount());
  }

  private void scan(
      LogFilter filter, long firstBlock, long lastBlock, Consumer<ChainLog> receiver) {
    for (long from = Math.max(firstBlock, deployBlock); from <= lastBlock; from += CHUNK_BLOCKS) {
      read(filter, from, Math.min(lastBlock, from + CHUNK_BLOCKS - 1)).forEach(receiver);
    }
  }

  /**
   * The network's fees of a range, as one sum for each device. Only a window's commitment names the
   * device, so this reads backwards until it has found each one.
   */
  Collection<FinalFee> fees(LedgerEvents.Range range) {
    Map<Bytes32, WindowReleased> unmatched = new HashMap<>();
    Map<Address, FinalFee> sums = new LinkedHashMap<>();
    LogFilter filter = markets.events(WindowCommitted.TYPE, WindowReleased.TYPE);
    for (long to = range.lastBlock();
        to >= deployBlock && (to >= range.firstBlock() || !unmatched.isEmpty());
        to -= CHUNK_BLOCKS) {
      for (ChainLog log :
          read(filter, Math.max(deployBlock, to - CHUNK_BLOCKS + 1), to).reversed()) {
        log.decode(WindowReleased.TYPE)
            .filter(window -> log.blockNumber() >= range.firstBlock() && window.fee().signum() > 0)
            .ifPresent(window -> unmatched.put(window.id(), window));
        log.decode(WindowCommitted.TYPE)
            .flatMap(window ->
                Optional.ofNullable(unmatched.remove(window.id()))
                    .map(released ->
                        new FinalFee(
                            released.provider(), window.device(), released.fee(), range.fromS())))
            .ifPresent(fee -> sums.merge(fee.device(), fee, FinalFee::plus));
      }
    }
    return sums.values();
  }

  /** A filter without addresses would match every contract. */
  private List<ChainLog> read(LogFilter filter, long from, long to) {
    return markets.addresses().isEmpty() ? List.of() : rpc.logs().between(filter, from, to);
  }
}
