package network.assay.testchain.bench.busy.roles;

import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceRequest;

/** A wallet that pays for many clients, each with its own API key. */
public interface Team {
  /** What a receipt costs in token base units, and the run that oracles would audit it with. */
  record Bill(long cost, long run, boolean isSealed) {
    static Bill of(InferenceReceipt receipt) {
      InferenceRequest request = receipt.request().message();
      return new Bill(
          receipt.cost().longValueExact(), request.turn().orElseThrow().run(), request.sealed());
    }
  }

  Address wallet();

  /** Where its clients send their requests. */
  String url();

  /** Returns the secret of a new key. */
  String createKey(String name);

  /** Ends its purchases, so that the unspent money returns to the wallet. */
  void stop();

  List<Bill> bills();
}
