package network.assay.contracts.protocol;

import java.nio.charset.StandardCharsets;

/** Lets an order of another consumer, such as a contract, use a wallet's uploads. */
public final class ObjectGrant {
  private ObjectGrant() {}

  /** What the uploader signs. */
  public static Bytes32 digest(Bytes32 orderHash) {
    return Keccak.hash(
        "assay/object-grant/v1".getBytes(StandardCharsets.UTF_8), orderHash.toArray());
  }
}
