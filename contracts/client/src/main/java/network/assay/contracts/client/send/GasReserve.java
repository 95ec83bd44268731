package network.assay.contracts.client.send;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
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

  private static final String INSUFFICIENT = "insufficient funds for gas: ";
  private static final BigInteger SUGGESTED_CALLS = BigInteger.valueOf(100);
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
    BigInteger neededWei =
        Fees.first(baseFee, tips.current(), config.maxFeePerGasCap())
            .max()
            .multiply(BigInteger.valueOf(callGas));
    BigInteger balanceWei =
        rpc.read("the balance of " + account, node -> node.balance(account.hex()));
    if (balanceWei.compareTo(neededWei) < 0) {
      return Optional.of(describe(account, balanceWei, neededWei, "the next transaction"));
    }
    sufficientUntilNanos = System.nanoTime() + REUSE.toNanos();
    return Optional.empty();
  }

  /** Whether a sender's health reports a lack of gas. */
  public static boolean isShort(HealthReading sender) {
    return sender.reason().contains(INSUFFICIENT);
  }

  /** An amount of wei in ETH, rounded up to three digits. */
  public static String eth(BigInteger wei) {
    return new BigDecimal(wei, 18)
            .round(new MathContext(3, RoundingMode.UP))
            .stripTrailingZeros()
            .toPlainString()
        + " ETH";
  }

  static String describe(
      Address account, BigInteger balanceWei, BigInteger neededWei, String purpose) {
    return INSUFFICIENT
        + "%s has %s wei, but %s needs up to %s. Send at least %s to %s, or %s for %s such transactions."
            .formatted(
                account,
                balanceWei,
                purpose,
                eth(neededWei),
                eth(neededWei.subtract(balanceWei)),
                account,
                eth(neededWei.multiply(SUGGESTED_CALLS)),
                SUGGESTED_CALLS);
  }
}
