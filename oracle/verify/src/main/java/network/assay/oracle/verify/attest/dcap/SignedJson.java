package network.assay.oracle.verify.attest.dcap;

import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Hashes;
import network.assay.oracle.verify.attest.x509.Cert;
import network.assay.oracle.verify.attest.x509.EcKey;
import network.assay.oracle.verify.attest.x509.VerifyKey;

/**
 * JSON collateral from Intel's PCS: an object with a body and a signature over the body's exact
 * bytes. The body is never re-serialized for the signature check.
 *
 * @param from the offset at which the body begins in {@code json}
 * @param to the offset just after the body
 * @param signature a P-256 signature (r ‖ s) over the SHA-256 of the body's bytes
 */
record SignedJson(byte[] json, int from, int to, byte[] signature) {

  /** The size limit. The TCB info of the largest platforms has about 40 kB. */
  static final int BYTES_MAX = 512 << 10;

  private static final byte[] SIGNATURE =
      "signature".getBytes(java.nio.charset.StandardCharsets.US_ASCII);

  /**
   * Locates the body in the JSON, and parses the signature.
   *
   * @param bodyName the body's field name: "tcbInfo" or "enclaveIdentity"
   */
  static SignedJson parse(byte[] json, String bodyName) {
    if (json.length > BYTES_MAX) {
      throw new AttestException("COLLATERAL_SIZE", json.length + "", "at most " + BYTES_MAX);
    }
    byte[][] names = {bodyName.getBytes(java.nio.charset.StandardCharsets.US_ASCII), SIGNATURE};
    JsonReader in = new JsonReader(json);
    int[] range = new int[2];
    byte[][] signature = new byte[1][];
    int seen =
        in.object(
            names,
            name -> {
              if (name == 0) {
                range[0] = in.position();
                in.skip();
                range[1] = in.behind();
              } else {
                signature[0] = in.hex(64);
              }
            });
    in.end();
    if (seen != 3) {
      throw new AttestException("COLLATERAL", "another object", bodyName + " and signature");
    }
    return new SignedJson(json, range[0], range[1], signature[0]);
  }

  boolean signedBy(Cert signer) {
    return signedBy(signer.key());
  }

  boolean signedBy(VerifyKey signer) {
    byte[] hash = hash();
    return signer instanceof EcKey key
        && key.curve() == EcKey.Curve.P256
        && key.verifiesRaw(hash, signature);
  }

  JsonReader body() {
    return new JsonReader(json, from, to);
  }

  private byte[] hash() {
    var digest = Hashes.messageDigest("SHA-256");
    digest.update(json, from, to - from);
    return digest.digest();
  }
}
