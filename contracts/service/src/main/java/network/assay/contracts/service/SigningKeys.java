package network.assay.contracts.service;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Keccak;

/** Opens a signing key from a file that contains it, or that refers to an HSM or a Web3Signer. */
public final class SigningKeys {
  /** The location of a Web3Signer key, as an operator writes it in a key file. */
  record Far(URI web3signer, Address address) {}

  private SigningKeys() {}

  /**
   * Opens the key.
   *
   * @param file a key that {@link KeyFiles} can read, or a JSON reference to a remote key: {@link
   *     HsmKey.Place}, or {@code {"web3signer": URL, "address": 0x…}}
   * @param password the password of an encrypted file, or the HSM's PIN
   * @throws ConfigProblem if the key cannot be opened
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

  /** Whether this key file's content refers to a key in an HSM or a Web3Signer. */
  public static boolean namesRemoteKey(String text) {
    return text.contains("\"web3signer\"") || text.contains("\"pkcs11\"");
  }

  public static EcdsaSigner openOrGenerate(Path file, Optional<String> password) {
    return Files.exists(file)
        ? open(file, password)
        : KeySigner.of(KeyFiles.generate(file, password));
  }
}
