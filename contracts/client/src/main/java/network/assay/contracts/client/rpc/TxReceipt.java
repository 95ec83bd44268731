package network.assay.contracts.client.rpc;

import java.math.BigInteger;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The receipt of a mined transaction.
 *
 * @param succeeded false if the transaction reverted
 * @param effectiveGasPrice the price that was paid, in wei per gas
 * @param contractAddress the address of the created contract, or null if none was created
 */
public record TxReceipt(
    String transactionHash,
    boolean succeeded,
    long blockNumber,
    String blockHash,
    long gasUsed,
    BigInteger effectiveGasPrice,
    @Nullable String contractAddress,
    List<ChainLog> logs) {
  public TxReceipt {
    logs = List.copyOf(logs);
  }

  /** The gas fee that the sender paid, in wei. */
  public BigInteger feeWei() {
    return effectiveGasPrice.multiply(BigInteger.valueOf(gasUsed));
  }
}
