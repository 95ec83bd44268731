package network.assay.oracle.node.app;

import java.net.URI;
import network.assay.contracts.client.sign.TxSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.Web3SignerTx;
import org.jspecify.annotations.Nullable;

/**
 * Signs transactions through a Web3Signer, connecting on first use. If the signer is down, the node
 * still verifies and votes, and the transaction sender retries until it is available.
 */
final class RemoteTxSigner implements TxSigner {
  private final URI url;
  private final Address address;
  private volatile @Nullable TxSigner found;

  RemoteTxSigner(URI url, Address address) {
    this.url = url;
    this.address = address;
  }

  @Override
  public Address address() {
    return address;
  }

  @Override
  public SignedTx sign(UnsignedTx transaction) {
    TxSigner signer = found;
    if (signer == null) {
      signer = Web3SignerTx.open(url, address);
      found = signer;
    }
    return signer.sign(transaction);
  }
}
