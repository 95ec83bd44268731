package network.assay.contracts.cli.config;

import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.client.sign.DigestTxSigner;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.sign.TxSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.SigningKeys;
import network.assay.contracts.service.Web3SignerTx;
import org.jspecify.annotations.Nullable;

/**
 * The source of the deployer's key: exactly one of a file, an environment variable and Web3Signer.
 *
 * @param keystore a version 3 key store, or 0x and 64 hex digits; readable by its owner only
 * @param passwordFile the file with the key store's password; by default $ASSAY_KEY_PASSWORD is
 *     used
 * @param environment the name of a variable that holds 0x and 64 hex digits
 * @param web3signer the base URL of a Web3Signer, in which {@code address} selects the key
 */
public record SignerChoice(
    Optional<Path> keystore,
    Optional<Path> passwordFile,
    Optional<String> environment,
    Optional<URI> web3signer,
    Optional<Address> address) {
  private static final String PASSWORD = "ASSAY_KEY_PASSWORD";

  public SignerChoice {
    long given = Stream.of(keystore, environment, web3signer).filter(Optional::isPresent).count();
    if (given != 1) {
      throw new ConfigProblem(
          "\"signer\" must have exactly one of \"keystore\", \"environment\" and \"web3signer\", but has "
              + given
              + ".");
    }
    if (web3signer.isPresent() && address.isEmpty()) {
      throw new ConfigProblem(
          "\"web3signer\" requires \"address\". Set it to the signing key's address.");
    }
  }

  /** Returns a signer for the key file that a {@code --key} option names. */
  public static TxSigner openFile(Path key, @Nullable Path passwordFile) {
    return new SignerChoice(
            Optional.of(key),
            Optional.ofNullable(passwordFile),
            Optional.empty(),
            Optional.empty(),
            Optional.empty())
        .open(System.getenv());
  }

  public TxSigner open(Map<String, String> environmentNow) {
    if (web3signer.isPresent()) {
      return Web3SignerTx.open(web3signer.get(), address.orElseThrow());
    }
    EcdsaSigner signer =
        environment.isPresent()
            ? KeySigner.of(fromEnvironment(environment.get(), environmentNow))
            : fromFile(environmentNow);
    address.ifPresent(want -> {
      if (!want.equals(signer.address())) {
        throw new ConfigProblem(
            "The key belongs to %s, but \"address\" is %s.".formatted(signer.address(), want));
      }
    });
    return new DigestTxSigner(signer);
  }

  private EcdsaSigner fromFile(Map<String, String> now) {
    Optional<String> variable =
        now.containsKey(PASSWORD) ? Optional.of(PASSWORD) : Optional.empty();
    return SigningKeys.open(keystore.orElseThrow(), KeyFiles.password(passwordFile, variable, now));
  }

  private static Secp256k1.PrivateKey fromEnvironment(String name, Map<String, String> now) {
    String text = now.get(name);
    if (text == null) {
      throw new ConfigProblem(
          "The environment variable " + name + " is not set. Set it to the deployer's key.");
    }
    try {
      return Secp256k1.PrivateKey.of(Hex.decode(text.strip().replaceFirst("^(0x)?", "0x"), 32));
    } catch (ProtocolException e) {
      // The cause is dropped because its message could contain part of the key.
      throw new ConfigProblem(
          "The environment variable " + name + " must contain 0x and 64 hexadecimal digits.");
    }
  }
}
