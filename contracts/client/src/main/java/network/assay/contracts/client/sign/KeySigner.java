package network.assay.contracts.client.sign;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import javax.crypto.KDF;
import javax.crypto.spec.HKDFParameterSpec;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;

/** A signer whose key is in this process's memory. Its text form shows the address only. */
public final class KeySigner implements TxSigner, EcdsaSigner {
  private final Secp256k1.PrivateKey key;

  private KeySigner(Secp256k1.PrivateKey key) {
    this.key = key;
  }

  public static KeySigner of(Secp256k1.PrivateKey key) {
    return new KeySigner(key);
  }

  @Override
  public Address address() {
    return key.address();
  }

  @Override
  public Signature sign(Bytes32 digest) {
    return key.sign(digest);
  }

  @Override
  public SignedTx sign(UnsignedTx tx) {
    return DigestTxSigner.sign(tx, this);
  }

  /**
   * Derives a secret for one purpose from the private key, using HKDF-SHA256. The secret reveals
   * neither the key nor the secrets of other purposes, and no signature reveals it.
   */
  public Bytes32 deriveSecret(String purpose) {
    HKDFParameterSpec parameters =
        HKDFParameterSpec.ofExtract()
            .addIKM(key.secretBytes())
            .thenExpand(purpose.getBytes(StandardCharsets.UTF_8), Bytes32.SIZE);
    try {
      return Bytes32.of(KDF.getInstance("HKDF-SHA256").deriveData(parameters));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("This Java has no HKDF-SHA256.", e);
    }
  }

  @Override
  public String toString() {
    return "KeySigner(" + key.address() + ")";
  }
}
