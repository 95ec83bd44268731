package network.assay.contracts.client.sign;

import java.math.BigInteger;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Secp256k1;
import org.web3j.crypto.ECKeyPair;
import org.web3j.crypto.Wallet;
import org.web3j.crypto.WalletFile;
import org.web3j.crypto.exception.CipherException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Web3 Secret Storage, version 3: the password-protected key file of Ethereum wallets. */
public final class KeystoreV3 {
  private static final JsonMapper MAPPER = JsonMapper.builder().build();

  /** The size limit of a key file. A typical file has about 500 bytes. */
  private static final int TEXT_CHARS_MAX = 8_192;

  /** The standard scrypt cost (256 MiB). A higher one would let a file exhaust the memory. */
  private static final int SCRYPT_N_MAX = 1 << 18;

  /** Wallets write up to a million. */
  private static final int PBKDF2_ROUNDS_MAX = 10_000_000;

  private KeystoreV3() {}

  /**
   * Decrypts a key file.
   *
   * @throws IllegalArgumentException if the file is malformed, its cost is too high, or the
   *     password is wrong
   */
  public static Secp256k1.PrivateKey decrypt(String json, String password) {
    if (json.length() > TEXT_CHARS_MAX) {
      throw new IllegalArgumentException(
          "A key file may have at most %s characters, but this one has %s."
              .formatted(TEXT_CHARS_MAX, json.length()));
    }
    try {
      WalletFile file = MAPPER.readValue(json, WalletFile.class);
      refuseCostly(file);
      ECKeyPair pair = Wallet.decrypt(password, file);
      return Secp256k1.PrivateKey.of(Bytes.start().u256(pair.getPrivateKey()).toArray());
    } catch (CipherException e) {
      throw new IllegalArgumentException("the key file cannot be decrypted: " + e.getMessage(), e);
    } catch (JacksonException | NullPointerException e) {
      throw new IllegalArgumentException("The file is not a version 3 key file.", e);
    }
  }

  /** Encrypts with scrypt at the standard cost. */
  public static String encrypt(Secp256k1.PrivateKey key, String password) {
    try {
      ECKeyPair pair = ECKeyPair.create(new BigInteger(1, key.secretBytes()));
      return MAPPER.writeValueAsString(Wallet.createStandard(password, pair));
    } catch (CipherException e) {
      throw new IllegalStateException("cannot encrypt a key: " + e.getMessage(), e);
    }
  }

  private static void refuseCostly(WalletFile file) {
    if (file.getCrypto().getKdfparams() instanceof WalletFile.ScryptKdfParams scrypt
        && (scrypt.getN() > SCRYPT_N_MAX || scrypt.getR() > 8 || scrypt.getP() > 16)) {
      throw new IllegalArgumentException(
          "The key file's scrypt cost (n=%s, r=%s, p=%s) exceeds the limit of n=%s, r=8, p=16."
              .formatted(scrypt.getN(), scrypt.getR(), scrypt.getP(), SCRYPT_N_MAX));
    }
    if (file.getCrypto().getKdfparams() instanceof WalletFile.Aes128CtrKdfParams pbkdf2
        && pbkdf2.getC() > PBKDF2_ROUNDS_MAX) {
      throw new IllegalArgumentException(
          "The key file's %s rounds of PBKDF2 exceed the limit of %s."
              .formatted(pbkdf2.getC(), PBKDF2_ROUNDS_MAX));
    }
  }
}
