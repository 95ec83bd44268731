package network.assay.coordinator.client.audit;

import java.security.SecureRandom;
import java.util.TreeMap;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.FilePackage;
import network.assay.coordinator.client.ConsumerException;

/**
 * Adds a file of random bytes to a container's input. Public receipts show an input's root and
 * length, so without the salt a provider could recognize a repeated job.
 */
final class SaltedInput {
  /** The salt's file name in {@code /assay/in}. Programs must ignore this file. */
  static final String NAME = "_salt";

  private static final int SALT_BYTES = 32;
  private static final int BYTES_MIN = 4 * 1024;

  /** The largest salted input. It is 1 KiB below the input limit, to leave room for encryption. */
  private static final int BYTES_MAX = EvidenceBundle.INPUT_BYTES_MAX - 1024;

  private SaltedInput() {}

  /**
   * Adds a salt that pads the input to a power of two, or to the size limit. Inputs of similar size
   * then have the same length.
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
