package network.assay.coordinator.app.chain;

import java.math.BigInteger;
import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.payment.AccountSignature;
import network.assay.coordinator.app.store.Call;
import network.assay.coordinator.pay.TransferAuthorization;

/** Builds the contract calls that move funds on the basis of a client's signature. */
public interface PaymentCalls {
  Call transfer(TransferAuthorization authorization, AccountSignature signature);

  /** Builds the call that refunds the balance of an order's deposit address to its payer. */
  Call giveBack(Bytes32 orderHash, Address payer, long refundableAt);

  /** A session's highest voucher: the consumer's signature over the total owed, in base units. */
  record Owed(long jobId, BigInteger cumulative, Signature voucher) {}

  /** Builds one call that claims the vouchers of several sessions. */
  Call claim(List<Owed> vouchers);

  /** Builds the call that closes a session after its claim period, and refunds unspent funds. */
  Call close(long jobId);
}
