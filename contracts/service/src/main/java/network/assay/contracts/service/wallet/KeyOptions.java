package network.assay.contracts.service.wallet;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.sign.KeystoreV3;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.SigningKeys;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where the wallet's key is. */
public final class KeyOptions {
  private static final Path DEFAULT_FILE = Path.of("wallet.key");

  @Option(
      names = "--key",
      paramLabel = "FILE",
      defaultValue = "${ASSAY_KEY_FILE}",
      description =
          "The wallet's key: a V3 keystore, or 32 bytes in hex. Default: $ASSAY_KEY_FILE, the key in"
              + " $ASSAY_KEY, or wallet.key.")
  private @Nullable Path file;

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = "File with the password of an encrypted key. Default: $ASSAY_KEY_PASSWORD.")
  private @Nullable Path passwordFile;

  /** Whether an option or a variable names the key's file. */
  public boolean namesFile() {
    return file != null;
  }

  /**
   * The key's file, which need not exist.
   *
   * @throws ConfigProblem if the key itself was given, without repeating it
   */
  public Path file() {
    if (file != null && KeyFiles.isKeyInsteadOfPath(file)) {
      throw new ConfigProblem(KeyFiles.KEY_INSTEAD_OF_PATH);
    }
    return file == null ? DEFAULT_FILE : file;
  }

  /** The existing files that hold the key or its password. */
  public List<Path> secretFiles() {
    return Stream.concat(
            Stream.of(file == null ? DEFAULT_FILE : file), Stream.ofNullable(passwordFile))
        .filter(Files::exists)
        .toList();
  }

  public Optional<String> password() {
    return KeyFiles.password(Optional.ofNullable(passwordFile), Optional.empty(), Map.of())
        .or(() -> Optional.ofNullable(System.getenv("ASSAY_KEY_PASSWORD")));
  }

  /** The same key as the value of a network file's {@code signer}. */
  public Map<String, String> asSigner() {
    var _ = open();
    if (file == null && System.getenv("ASSAY_KEY") != null) {
      return Map.of("environment", "ASSAY_KEY");
    }
    String keystore = file().toAbsolutePath().toString();
    return passwordFile == null
        ? Map.of("keystore", keystore)
        : Map.of("keystore", keystore, "passwordFile", passwordFile.toAbsolutePath().toString());
  }

  /** Writes a new key to {@link #file}, encrypted if there is a password. */
  public Address generate() {
    if (password().filter(String::isEmpty).isPresent()) {
      throw new ConfigProblem("The password is empty. Choose one, or give none for a plain key.");
    }
    return KeyFiles.generate(file(), password()).address();
  }

  /** Returns the new file, if the user has no key here or in a variable. */
  Optional<Path> generateIfMissing() {
    boolean isInVariable =
        file == null
            && Stream.of("ASSAY_KEY", "ASSAY_SIGNER").anyMatch(System.getenv()::containsKey);
    if (isInVariable || !Files.notExists(file())) {
      return Optional.empty();
    }
    var _ = generate();
    return Optional.of(file());
  }

  public EcdsaSigner open() {
    String inline = System.getenv("ASSAY_KEY");
    if (file == null && inline != null) {
      return KeySigner.of(parse(inline.strip()));
    }
    if (file == null && !Files.exists(DEFAULT_FILE) && System.getenv("ASSAY_SIGNER") != null) {
      throw new ConfigProblem(
          "This command does not read $ASSAY_SIGNER. Give --key a file with {\"web3signer\": \"URL\", \"address\": \"0x…\"}.");
    }
    if (!Files.isReadable(file()) && !Files.notExists(file())) {
      throw new ConfigProblem(
          "Cannot read " + file() + ": permission denied. Run this as its owner.");
    }
    if (!Files.exists(file())) {
      throw new ConfigProblem(
          "There is no key file %s. Name yours with --key, or create one with assay wallet new."
              .formatted(file()));
    }
    return SigningKeys.open(file(), password());
  }

  private Secp256k1.PrivateKey parse(String text) {
    if (text.startsWith("{")) {
      return KeystoreV3.decrypt(text, password().orElse(""));
    }
    if (!text.matches("(0x)?[0-9a-fA-F]{64}")) {
      throw new ConfigProblem("$ASSAY_KEY must hold a keystore or 64 hexadecimal digits.");
    }
    return Secp256k1.PrivateKey.of(Hex.decode("0x" + text.substring(text.length() - 64), 32));
  }
}
