package network.assay.contracts.client.rpc;

import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A call that a node simulates without mining it.
 *
 * @param from the simulated sender; null for none
 * @param to the contract; null for a creation
 * @param data calldata or init code, as 0x hex
 * @param valueWei the value to send with the call
 * @param gasLimit the gas limit; 0 for the node's default
 */
public record CallRequest(
    @Nullable String from, @Nullable String to, String data, BigInteger valueWei, long gasLimit) {

  public static CallRequest view(String to, String data) {
    return new CallRequest(null, to, data, BigInteger.ZERO, 0);
  }

  Map<String, Object> json() {
    Map<String, Object> fields = new LinkedHashMap<>();
    if (from != null) {
      fields.put("from", from);
    }
    if (to != null) {
      fields.put("to", to);
    }
    fields.put("data", data);
    if (valueWei.signum() > 0) {
      fields.put("value", RpcHex.ofQuantity(valueWei));
    }
    if (gasLimit > 0) {
      fields.put("gas", RpcHex.ofQuantity(gasLimit));
    }
    return fields;
  }
}
