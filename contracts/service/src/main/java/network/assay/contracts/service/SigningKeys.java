package network.assay.contracts.service;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Keccak;

/** The key that a file holds, or that hardware or a signer holds which the file names. */
public final class SigningKeys {
  /** A key at a Web3Signer, as an operator writes it in place of a key file. */
  record Far(URI web3signer, Address address) {}

  private SigningKeys() {}

  /**
   * Opens the key.
   *
   * @param file a key as {@link KeyFiles} reads it, or an object that names one elsewhere: {@link
   *     HsmKey.Place}, or {@code {"web3signer": URL, "address": 0x…}}
   * @param password of an encrypted file, or the hardware's PIN
   * @throws ConfigProblem where it cannot be had, with what is wanted
   */
  public static EcdsaSigner open(Path file, Optional<String> password) {
    String text = PrivateFiles.read(file).trim();
    if (text.startsWith("{") && text.contains("\"pkcs11\"")) {
      return HsmKey.open(
          Json.read(text, HsmKey.Place.class, file.toString()),
          password.orElseThrow(() ->
              new ConfigProblem(
                  file + " refers to a hardware key. Give its PIN as the password.")));
    }
    if (text.startsWith("{") && text.contains("\"web3signer\"")) {
      Far far = Json.read(text, Far.class, file.toString());
      Web3SignerTx signer = Web3SignerTx.open(far.web3signer(), far.address());
      var _ = signer.sign(Keccak.hashUtf8("does it sign digests?"));
      return signer;
    }
    return KeySigner.of(KeyFiles.load(file, password));
  }

  /** Whether this content of a key file names a key that hardware or a signer holds. */
  public static boolean namesRemoteKey(String text) {
    return text.contains("\"web3signer\"") || text.contains("\"pkcs11\"");
  }

  /** Opens the key, or makes one in a new file. */
  public static EcdsaSigner openOrGenerate(Path file, Optional<String> password) {
    return Files.exists(file)
        ? open(file, password)
        : KeySigner.of(KeyFiles.generate(file, password));
  }
}
