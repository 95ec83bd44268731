package network.assay.contracts.protocol.inference.internal;

import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;

/**
 * Decides which half of the less precise answers count as wrong. The others are only refunded.
 *
 * <p>No seed enters the draw, so that a cheat's own oracle cannot obtain a refund for an answer
 * that another oracle would penalise. The block's hash hides the result until the answer is
 * committed.
 */
public final class PenaltyDraw {
  private PenaltyDraw() {}

  /** Whether the answer to this request costs the penalty, if an audit finds it less precise. */
  public static boolean isDrawn(Bytes32 request, Bytes32 commitBlockHash) {
    Bytes input =
        Bytes.start().utf8("assay/inference/penalty/v1").raw(request).raw(commitBlockHash);
    return (Keccak.hash(input.toArray()).toArray()[0] & 1) == 1;
  }
}
