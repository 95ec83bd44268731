package network.assay.contracts.client.send;

import java.math.BigInteger;
import java.time.Duration;
import java.util.Optional;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.protocol.Address;

/**
 * The balance that a service needs before it takes on work. An account that can pay for a plain
 * transfer may still be unable to pay for a contract call.
 */
public final class GasReserve {
  /** The calls of the services cost up to about twenty plain transfers each. */
  static final int TRANSFERS_PER_CALL = 20;

  private static final Duration REUSE = Duration.ofSeconds(1);

  private final RpcEndpoints rpc;
  private final Address account;
  private final Tips tips;
  private volatile long callGas;
  private volatile long sufficientUntilNanos = System.nanoTime();

  public GasReserve(RpcEndpoints rpc, Address account) {
    this.rpc = rpc;
    this.account = account;
    this.tips = new Tips(rpc, SenderConfig.standard());
  }

  /** Reads the balance. Says what to send if it does not pay for one call at the current fees. */
  public Optional<String> shortfall() {
    if (System.nanoTime() - sufficientUntilNanos < 0) {
      return Optional.empty();
    }
    if (callGas == 0) {
      callGas = new GasEstimator(rpc, account).transferGas() * TRANSFERS_PER_CALL;
    }
    SenderConfig config = SenderConfig.standard();
    BigInteger baseFee = rpc.read("the base fee", RpcNode::head).baseFeePerGas();
    BigInteger maxFeeWei = Fees.first(baseFee, tips.current(), config.maxFeePerGasCap()).max();
    BigInteger balanceWei =
        rpc.read("the balance of " + account, node -> node.balance(account.hex()));
    var outlook =
        new GasOutlook(account, balanceWei, BigInteger.ZERO, maxFeeWei, callGas, BigInteger.ZERO);
    if (outlook.isShort()) {
      return Optional.of(outlook.health().reason());
    }
    sufficientUntilNanos = System.nanoTime() + REUSE.toNanos();
    return Optional.empty();
  }

  /** Whether a sender's health reports a lack of gas. */
  public static boolean isShort(HealthReading sender) {
    return sender.reason().contains(GasOutlook.INSUFFICIENT);
  }

  /** An amount of wei in ETH, rounded up to three digits. */
  public static String eth(BigInteger wei) {
    return GasOutlook.eth(wei);
  }
}
