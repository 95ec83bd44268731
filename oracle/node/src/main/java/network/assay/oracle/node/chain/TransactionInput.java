package network.assay.oracle.node.chain;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.rpc.RpcEndpoints;

/** Reads the calldata of a transaction that carried a report. */
public final class TransactionInput {
  private static final int CALL_CHARS_MAX = 1 << 20;

  private TransactionInput() {}

  /** Empty if the transaction is unknown or too large. */
  public static Optional<String> read(RpcEndpoints rpc, String transaction) {
    if (transaction.isEmpty()) {
      return Optional.empty();
    }
    return rpc.read(
            "a report's transaction",
            node ->
                node.callOptional(
                    "eth_getTransactionByHash",
                    List.of(transaction),
                    tx -> tx.path("input").asString("")))
        .filter(call -> call.length() <= CALL_CHARS_MAX);
  }
}
