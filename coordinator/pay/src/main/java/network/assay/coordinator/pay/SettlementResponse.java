package network.assay.coordinator.pay;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import tools.jackson.databind.node.ObjectNode;

/**
 * The outcome of a payment, sent in the header {@value X402#RESPONSE}.
 *
 * @param transaction the transaction hash; empty if there is none
 * @param errorReason empty if the payment succeeded
 * @param amount the amount charged in base units, if the scheme reports it
 * @param extra additional, scheme-specific fields
 */
public record SettlementResponse(
    String transaction,
    String network,
    Address payer,
    Optional<String> errorReason,
    Optional<BigInteger> amount,
    java.util.SortedMap<String, String> extra) {
  public static SettlementResponse paid(
      String transaction, String network, Address payer, BigInteger amount) {
    return new SettlementResponse(
        transaction,
        network,
        payer,
        Optional.empty(),
        Optional.of(amount),
        java.util.Collections.emptySortedMap());
  }

  public static SettlementResponse failed(String network, Address payer, String reason) {
    return new SettlementResponse(
        "",
        network,
        payer,
        Optional.of(reason),
        Optional.empty(),
        java.util.Collections.emptySortedMap());
  }

  public ObjectNode toJson() {
    ObjectNode out = X402.JSON.createObjectNode();
    out.put("success", errorReason.isEmpty());
    errorReason.ifPresent(reason -> out.put("errorReason", reason));
    out.put("transaction", transaction);
    out.put("network", network);
    out.put("payer", payer.hex());
    amount.ifPresent(value -> out.put("amount", value.toString()));
    if (!extra.isEmpty()) {
      ObjectNode more = out.putObject("extra");
      extra.forEach(more::put);
    }
    return out;
  }

  public String encode() {
    return X402.encode(toJson());
  }
}
