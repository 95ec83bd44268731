package network.assay.oracle.verify.attest;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Hash and hex helpers that all attestation verifiers share. */
public final class Hashes {

  private Hashes() {}

  public static byte[] sha256(byte[]... parts) {
    return digest("SHA-256", parts);
  }

  public static byte[] sha384(byte[]... parts) {
    return digest("SHA-384", parts);
  }

  public static String sha256Hex(byte[]... parts) {
    return hex(sha256(parts));
  }

  /** Encodes bytes as lower-case hex without a prefix. */
  public static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }

  /** Returns the JDK's implementation of this digest, which uses the CPU's hash instructions. */
  public static MessageDigest messageDigest(String name) {
    try {
      return MessageDigest.getInstance(name);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has " + name, e);
    }
  }

  private static byte[] digest(String name, byte[]... parts) {
    MessageDigest digest = messageDigest(name);
    for (byte[] part : parts) {
      digest.update(part);
    }
    return digest.digest();
  }
}
