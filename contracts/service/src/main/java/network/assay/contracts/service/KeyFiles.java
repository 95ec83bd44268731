package network.assay.contracts.service;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import network.assay.contracts.client.sign.KeystoreV3;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Secp256k1;

/**
 * Reads and writes secp256k1 key files of mode 600. A file is either a password-protected Ethereum
 * version 3 keystore, or a plain key (0x and 64 digits) for protected disks and devnets.
 */
public final class KeyFiles {
  /** The error message for a key that was given in place of a path. It does not quote the key. */
  public static final String KEY_INSTEAD_OF_PATH =
      "Expected the path of a key file, but got what looks like the key itself. Save the key in a file and give its path.";

  private static final Pattern KEY_TEXT =
      Pattern.compile(
          "\\s*((0[xX])?\\p{XDigit}{56,72}|\\{.*|([a-z]{3,8} +){11,}[a-z]+)\\s*", Pattern.DOTALL);
  private static final SecureRandom RANDOM = new SecureRandom();

  private KeyFiles() {}

  /** Whether a key, a key store or a seed phrase was given where a file's path belongs. */
  public static boolean isKeyInsteadOfPath(Path file) {
    return KEY_TEXT.matcher(file.toString()).matches() && !Files.exists(file);
  }

  public static Secp256k1.PrivateKey random() {
    byte[] secret = new byte[32];
    while (true) {
      RANDOM.nextBytes(secret);
      try {
        return Secp256k1.PrivateKey.of(secret);
      } catch (ProtocolException e) {
        // The value is not a valid secp256k1 key, which happens once in 2^128 tries. Try again.
      }
    }
  }

  /**
   * Generates a key and saves it in a new file.
   *
   * @param password encrypts the file; empty for a plain key file
   * @throws ConfigProblem if the file exists
   */
  public static Secp256k1.PrivateKey generate(Path file, Optional<String> password) {
    Secp256k1.PrivateKey key = random();
    save(file, key, password);
    return key;
  }

  /** Saves the key in a new file of mode 600. */
  public static void save(Path file, Secp256k1.PrivateKey key, Optional<String> password) {
    PrivateFiles.create(
        file,
        password.map(p -> KeystoreV3.encrypt(key, p)).orElseGet(() -> Hex.encode(key.secretBytes()))
            + "\n");
  }

  /**
   * Loads a key file.
   *
   * @param password required for an encrypted file, and ignored for a plain one
   * @throws ConfigProblem if the file is missing, readable by other users or malformed, or the
   *     password is missing or wrong
   */
  public static Secp256k1.PrivateKey load(Path file, Optional<String> password) {
    String text = PrivateFiles.read(file).trim();
    if (SigningKeys.namesRemoteKey(text)) {
      throw new ConfigProblem(
          file
              + " names a remote signer or a hardware key, but this program signs unattended and needs the key itself."
              + " Give it a key file that holds little money. See docs/reference/configuration.md#remote-keys.");
    }
    try {
      if (text.startsWith("{")) {
        return decrypt(
            text,
            password.orElseThrow(() ->
                new ConfigProblem(
                    "The key file " + file + " is encrypted, but no password was given.")));
      }
      return Secp256k1.PrivateKey.of(Hex.decode(text, 32));
    } catch (ProtocolException e) {
      // The text may contain part of a key, so it must not appear in the message.
      throw new ConfigProblem(
          file + " must contain a version 3 keystore, or 0x and 64 hexadecimal digits.");
    } catch (IllegalArgumentException e) {
      throw new ConfigProblem(file + ": " + e.getMessage(), e);
    }
  }

  /**
   * Decrypts a keystore. On failure, retries with a byte order mark before the password, because
   * earlier releases did not strip that mark from passwords.
   */
  private static Secp256k1.PrivateKey decrypt(String keyStore, String password) {
    try {
      return KeystoreV3.decrypt(keyStore, password);
    } catch (IllegalArgumentException e) {
      return KeystoreV3.decrypt(keyStore, "\uFEFF" + password);
    }
  }

  public static Secp256k1.PrivateKey loadOrGenerate(Path file, Optional<String> password) {
    return Files.exists(file) ? load(file, password) : generate(file, password);
  }

  /**
   * Reads a password from a file of mode 600, or else from the named environment variable.
   *
   * @throws ConfigProblem if the given file or variable does not exist
   */
  public static Optional<String> password(
      Optional<Path> file, Optional<String> variable, Map<String, String> environment) {
    if (file.isPresent()) {
      return Optional.of(PrivateFiles.read(file.get()).strip());
    }
    return variable.map(name ->
        Optional.ofNullable(environment.get(name))
            .orElseThrow(() ->
                new ConfigProblem(
                    "The environment variable " + name + " is not set. Set it to the password.")));
  }
}
