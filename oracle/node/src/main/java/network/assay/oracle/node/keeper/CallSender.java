package network.assay.oracle.node.keeper;

import java.math.BigInteger;
import java.util.Optional;
import java.util.OptionalLong;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.send.GasEstimator;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.Tips;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.service.dispute.Retries;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends an upkeep transaction only if it would succeed and is worth its gas. Not thread-safe. */
final class CallSender {
  /** The wei in one ETH, divided by the token base units in one dollar. */
  private static final BigInteger SCALE = BigInteger.TEN.pow(12);

  private static final Logger LOG = LoggerFactory.getLogger(CallSender.class);

  private final GasEstimator estimator;
  private final Tips tips;
  private final Retries sender;
  private final long coinPriceDollars;
  private Optional<String> unconfirmed = Optional.empty();

  CallSender(RpcEndpoints rpc, Retries sender, long coinPriceDollars) {
    this.tips = new Tips(rpc, SenderConfig.standard());
    this.estimator = new GasEstimator(rpc, sender.address());
    this.sender = sender;
    this.coinPriceDollars = coinPriceDollars;
  }

  /** Whether the previous transaction is still pending. A new one would only queue behind it. */
  boolean isBlocked() {
    unconfirmed = unconfirmed.filter(sender::isPending);
    return unconfirmed.isPresent();
  }

  /**
   * Sends the call and returns true once it is mined. Returns false without sending if the call
   * would revert or its gas would cost too much.
   *
   * @param purpose the call's name in the transaction journal
   */
  boolean send(String purpose, Duty.Call call, BigInteger baseFeePerGas) {
    OptionalLong gas = estimate(call.intent().apply(purpose));
    if (gas.isEmpty()) {
      return false;
    }
    BigInteger cost = cost(gas.getAsLong(), baseFeePerGas);
    if (call.gasCostMax().filter(max -> cost.compareTo(max) > 0).isPresent()) {
      LOG.debug("{} waits: its gas would cost {} token base units.", purpose, cost);
      return false;
    }
    unconfirmed = Optional.of(purpose);
    sender.send(purpose, call.intent());
    unconfirmed = Optional.empty();
    LOG.info("Sent {}.", purpose);
    return true;
  }

  private OptionalLong estimate(TxIntent intent) {
    try {
      return OptionalLong.of(estimator.estimate(intent));
    } catch (RpcException.ErrorAnswer e) {
      if (e.isRevert() && !e.isRateLimit()) {
        return OptionalLong.empty();
      }
      throw e;
    }
  }

  /** Returns the cost of this much gas, in token base units. */
  private BigInteger cost(long gas, BigInteger baseFeePerGas) {
    return baseFeePerGas
        .add(tips.current())
        .multiply(BigInteger.valueOf(gas))
        .multiply(BigInteger.valueOf(coinPriceDollars))
        .divide(SCALE);
  }
}
