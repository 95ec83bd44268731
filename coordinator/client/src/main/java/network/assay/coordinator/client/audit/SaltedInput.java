package network.assay.coordinator.client.audit;

import java.security.SecureRandom;
import java.util.TreeMap;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.FilePackage;
import network.assay.coordinator.client.ConsumerException;

/**
 * A container's input with a file of random bytes beside the others. Receipts are public and name
 * the input's root and length: without it an owner could look whether he is given an earlier job.
 */
final class SaltedInput {
  /** In {@code /assay/in}; programs leave it alone. */
  static final String NAME = "_salt";

  private static final int SALT_BYTES = 32;
  private static final int BYTES_MIN = 4 * 1024;

  /** What sealing may add fits beside it. */
  private static final int BYTES_MAX = EvidenceBundle.INPUT_BYTES_MAX - 1024;

  private SaltedInput() {}

  /**
   * The same files and the salt, filled up to a power of two or to the most: other inputs of about
   * this size have the same length.
   */
  static byte[] of(byte[] input, SecureRandom random) {
    FilePackage.Input given = FilePackage.readInput(input);
    if (!given.stored().isEmpty() || given.files().containsKey(NAME)) {
      throw new ConsumerException(
          "AUDIT_INPUT",
          "Audited input files must fit in the order itself, and none may be named " + NAME + ".");
    }
    int bare = with(given, new byte[0]).length;
    int least = Math.max(BYTES_MIN, bare + SALT_BYTES);
    int length = Math.min(BYTES_MAX, Integer.highestOneBit(least - 1) << 1);
    if (length < bare + SALT_BYTES || given.count() >= FilePackage.FILES_MAX) {
      throw new ConsumerException(
          "AUDIT_INPUT",
          "The input files may total at most %d bytes, but have %d."
              .formatted(BYTES_MAX - SALT_BYTES, bare));
    }
    byte[] salt = new byte[length - bare];
    random.nextBytes(salt);
    return with(given, salt);
  }

  private static byte[] with(FilePackage.Input given, byte[] salt) {
    TreeMap<String, byte[]> files = new TreeMap<>(given.files());
    files.put(NAME, salt);
    return FilePackage.input(files);
  }
}
