package network.assay.oracle.verify.attest;

import java.util.Optional;

/**
 * The values that one piece of evidence must contain. An empty value is not checked.
 *
 * @param nonce the challenge, in the format that this kind of evidence uses
 * @param reportData the expected start of the user data field, whose remainder must be zero
 */
public record Expectations(Optional<byte[]> nonce, Optional<byte[]> reportData) {

  private static final Expectations NONE = new Expectations(Optional.empty(), Optional.empty());

  public static Expectations none() {
    return NONE;
  }

  public static Expectations nonce(byte[] nonce) {
    return new Expectations(Optional.of(nonce), Optional.empty());
  }

  public static Expectations reportData(byte[] reportData) {
    return new Expectations(Optional.empty(), Optional.of(reportData));
  }
}
