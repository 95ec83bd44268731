package network.assay.contracts.protocol.payment;

import static java.nio.charset.StandardCharsets.UTF_8;

import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Markets;
import network.assay.contracts.protocol.ProtocolException;

/** Helpers for sessions, which are escrowed budgets for many requests (docs/PROTOCOL.md §16). */
public final class Sessions {
  private Sessions() {}

  /** The specHash of an Order that opens a session with this model. */
  public static Bytes32 specHash(Bytes32 model) {
    return Keccak.hash("assay/session/v1".getBytes(UTF_8), model.toArray());
  }

  /** Returns the EIP-712 domain of a session's Order, Offer, Accept and Vouchers. */
  public static Eip712Domain domain(Markets markets) {
    return markets
        .metered()
        .orElseThrow(() ->
            new ProtocolException("UNKNOWN_MARKET", "a deployment with a RateMarket", "none"));
  }
}
