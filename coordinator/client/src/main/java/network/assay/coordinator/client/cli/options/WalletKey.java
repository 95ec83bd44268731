package network.assay.coordinator.client.cli.options;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.sign.KeystoreV3;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.text.SavedText;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.SigningKeys;
import network.assay.contracts.service.Web3SignerTx;
import network.assay.contracts.service.wallet.KeyOptions;
import network.assay.contracts.service.wallet.RemoteSignerOptions;
import network.assay.coordinator.client.ConsumerException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** Opens the wallet's key for a consumer's command, with an error code for each failure. */
final class WalletKey {
  private static final Pattern KEY = Pattern.compile("(0x)?[0-9a-fA-F]{64}");

  @Mixin private KeyOptions key = new KeyOptions();
  @Mixin private RemoteSignerOptions remote = new RemoteSignerOptions();

  private @Nullable EcdsaSigner opened;

  EcdsaSigner signer() {
    EcdsaSigner known = opened;
    if (known == null) {
      known = remote.url().map(this::remote).orElseGet(() -> local(System.getenv()));
      opened = known;
    }
    return known;
  }

  /** Whether the file holds the key or its password. */
  boolean isSecret(Path file) throws IOException {
    for (Path secret : key.secretFiles()) {
      if (Files.isSameFile(file, secret)) {
        return true;
      }
    }
    return false;
  }

  private EcdsaSigner remote(URI url) {
    if (key.namesFile()) {
      System.err.println("Using --signer or $ASSAY_SIGNER, and not the key file.");
    }
    String address =
        remote
            .address()
            .orElseThrow(
                () -> new ConsumerException("MISSING_OPTION", RemoteSignerOptions.ADDRESS_MISSING));
    return reportingFailures(() -> Web3SignerTx.open(url, Address.fromHex(address)));
  }

  /** A remote signer can also fail after it was opened. */
  private static EcdsaSigner reportingFailures(Supplier<EcdsaSigner> opener) {
    EcdsaSigner signer = withCode("NO_SIGNATURE", opener);
    return new EcdsaSigner() {
      @Override
      public Address address() {
        return signer.address();
      }

      @Override
      public Signature sign(Bytes32 digest) {
        return withCode("NO_SIGNATURE", () -> signer.sign(digest));
      }
    };
  }

  private static <T> T withCode(String code, Supplier<T> step) {
    try {
      return step.get();
    } catch (ConfigProblem e) {
      throw new ConsumerException(code, String.valueOf(e.getMessage()), e);
    }
  }

  /** The key of {@code --key}, else of $ASSAY_KEY, else of wallet.key. */
  EcdsaSigner local(Map<String, String> environment) {
    String inline = environment.get("ASSAY_KEY");
    if (inline != null && !key.namesFile()) {
      return parse(inline.strip());
    }
    Path file = withCode("CANNOT_READ", key::file);
    if (!key.namesFile()) {
      announceDefault(file);
    }
    String text = SavedText.decode(ClientOptions.read(file), "The key file").text().strip();
    // A wallet.key that came with a cloned project must not choose a server or a library.
    return key.namesFile() && SigningKeys.namesRemoteKey(text)
        ? reportingFailures(() -> SigningKeys.open(file, key.password()))
        : parse(text);
  }

  private static void announceDefault(Path file) {
    if (!Files.exists(file)) {
      throw new ConsumerException(
          "MISSING_OPTION",
          "Give --key FILE or set ASSAY_KEY to your wallet's key, or create one with assay wallet new.");
    }
    System.err.println("Using the key in " + file.toAbsolutePath() + ".");
  }

  private EcdsaSigner parse(String text) {
    if (text.startsWith("{")) {
      String password =
          withCode("NO_PASSWORD", key::password)
              .orElseThrow(() ->
                  new ConsumerException(
                      "NO_PASSWORD",
                      "Give --password-file FILE, or set ASSAY_KEY_PASSWORD to the keystore's password."));
      return KeySigner.of(KeystoreV3.decrypt(text, password));
    }
    // The text may be a secret, so the message does not repeat it.
    if (!KEY.matcher(text).matches()) {
      throw new ConsumerException(
          "NOT_A_KEY", "The wallet key must be a keystore V3 or 32 bytes in hexadecimal.");
    }
    byte[] secret = HexFormat.of().parseHex(text.substring(text.length() - 64));
    return KeySigner.of(Secp256k1.PrivateKey.of(secret));
  }
}
