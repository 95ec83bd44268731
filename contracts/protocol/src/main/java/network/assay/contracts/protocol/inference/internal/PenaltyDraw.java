package network.assay.contracts.protocol.inference.internal;

import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;

/**
 * Selects the random half of the imprecise responses that are penalised. The others are only
 * refunded.
 *
 * <p>The draw uses no oracle seed. An oracle that colludes with the provider therefore cannot
 * obtain a mere refund for a response that another oracle would penalise. The block hash keeps the
 * outcome unpredictable until the response is committed.
 */
public final class PenaltyDraw {
  private PenaltyDraw() {}

  /** Whether the response to this request is penalised if an audit finds it imprecise. */
  public static boolean isDrawn(Bytes32 request, Bytes32 commitBlockHash) {
    Bytes input =
        Bytes.start().utf8("assay/inference/penalty/v1").raw(request).raw(commitBlockHash);
    return (Keccak.hash(input.toArray()).toArray()[0] & 1) == 1;
  }
}
