package network.assay.oracle.verify.attest;

import java.util.Optional;

/**
 * The values that one piece of evidence must contain. An empty value is not checked, and a claim
 * records that.
 *
 * @param nonce the challenge, in the form in which the family carries it
 * @param reportData the expected start of the user data field, whose remainder must be zero
 */
public record Expectations(Optional<byte[]> nonce, Optional<byte[]> reportData) {

  private static final Expectations NONE = new Expectations(Optional.empty(), Optional.empty());

  /** Expects neither a nonce nor report data. */
  public static Expectations none() {
    return NONE;
  }

  /** Expects only a nonce. */
  public static Expectations nonce(byte[] nonce) {
    return new Expectations(Optional.of(nonce), Optional.empty());
  }

  /** Expects only report data. */
  public static Expectations reportData(byte[] reportData) {
    return new Expectations(Optional.empty(), Optional.of(reportData));
  }
}
