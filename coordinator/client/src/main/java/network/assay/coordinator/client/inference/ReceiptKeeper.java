package network.assay.coordinator.client.inference;

import java.io.IOException;
import java.math.BigInteger;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.coordinator.client.keys.internal.SpendingLedger;

/** Records what each request may cost, and then what it has cost. */
interface ReceiptKeeper {
  SpendingLedger ledger();

  /** Counts a request against its key. */
  void hold(String key, Bytes32 id, ModelOffer offer, BigInteger amountMax);

  /** A refused request holds nothing of its key. */
  void release(Bytes32 id);

  /** Records a request before it is sent, so that its receipt is found after a crash. */
  void begin(Bytes32 id);

  /** Takes the receipt of a delivered response. A failure does not lose the paid answer. */
  void add(InferenceReceipt receipt);

  /** Fetches a request's receipt later. {@code onCost} is called if none was stored before. */
  void expect(Bytes32 id, Consumer<BigInteger> onCost);

  Optional<InferenceReceipt> read(Bytes32 id) throws IOException;

  /** Runs every few seconds. */
  void maintain() throws IOException;
}
