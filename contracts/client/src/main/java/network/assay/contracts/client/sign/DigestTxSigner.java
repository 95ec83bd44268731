package network.assay.contracts.client.sign;

import java.math.BigInteger;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Signature;
import org.web3j.crypto.RawTransaction;
import org.web3j.crypto.Sign;
import org.web3j.crypto.TransactionEncoder;

/** Signs transactions with any {@link EcdsaSigner}, whether its key is local or remote. */
public final class DigestTxSigner implements TxSigner {
  private final EcdsaSigner key;

  public DigestTxSigner(EcdsaSigner key) {
    this.key = key;
  }

  @Override
  public Address address() {
    return key.address();
  }

  @Override
  public SignedTx sign(UnsignedTx transaction) {
    return sign(transaction, key);
  }

  static SignedTx sign(UnsignedTx tx, EcdsaSigner key) {
    RawTransaction raw =
        RawTransaction.createTransaction(
            tx.chainId(),
            BigInteger.valueOf(tx.nonce()),
            BigInteger.valueOf(tx.gasLimit()),
            tx.to().map(Address::hex).orElse(""),
            tx.valueWei(),
            tx.data(),
            tx.priorityFeePerGas(),
            tx.maxFeePerGas());
    Signature by = key.sign(Keccak.hash(TransactionEncoder.encode(raw)));
    byte[] signed =
        TransactionEncoder.encode(
            raw,
            new Sign.SignatureData(
                (byte) by.v(),
                Bytes.start().u256(by.r()).toArray(),
                Bytes.start().u256(by.s()).toArray()));
    return new SignedTx(Hex.encode(signed), Keccak.hash(signed).hex());
  }
}
