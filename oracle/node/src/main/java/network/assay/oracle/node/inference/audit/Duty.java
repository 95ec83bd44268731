package network.assay.oracle.node.inference.audit;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.InferenceWindow;
import network.assay.contracts.protocol.inference.Windows;
import network.assay.oracle.node.inference.market.Claim;
import network.assay.oracle.node.inference.market.Market;

/**
 * A response that this oracle must see through to a verdict.
 *
 * @param selected whether this oracle's seed selects it; otherwise a complaint reported it
 * @param turn how many oracles send the same failure before this one does
 */
record Duty(Claim claim, Market.Proof proof, boolean selected, int turn) {
  Bytes32 leaf() {
    return claim.response().leaf();
  }

  /**
   * The duties of the oracle with this seed, by turn and then dearest first.
   *
   * @param complained whether a complaint reported a response
   */
  static List<Duty> of(
      InferenceWindow window,
      List<Claim> claims,
      AuditSampling sampling,
      Bytes32 seed,
      Predicate<Claim> complained) {
    List<Duty> duties = new ArrayList<>();
    Merkle.Tree tree = null;
    for (int index = 0; index < claims.size(); index++) {
      Claim claim = claims.get(index);
      boolean selected = sampling.audits(seed, claim.request(), claim.response());
      boolean reported = complained.test(claim);
      if (selected || reported) {
        tree = tree != null ? tree : Windows.tree(claims.stream().map(Claim::response).toList());
        Market.Proof proof = new Market.Proof(window, claim.response(), index, tree.path(index));
        duties.add(new Duty(claim, proof, selected, turn(claim, sampling, seed, selected)));
      }
    }
    duties.sort(
        Comparator.<Duty>comparingInt(Duty::turn)
            .thenComparing(duty -> duty.claim().response().amount(), Comparator.reverseOrder()));
    return duties;
  }

  /**
   * Oracles take turns where several are likely to find the same failure. The order rotates with
   * the request and starts with the oracles to which a requested audit falls.
   */
  private static int turn(Claim claim, AuditSampling sampling, Bytes32 seed, boolean selected) {
    int certifiers = sampling.seedHashes().size();
    int position = sampling.seedHashes().indexOf(AuditSampling.seedHash(seed));
    if (position < 0) {
      return certifiers;
    }
    boolean alone =
        selected
            && !claim.request().auditRequested()
            && sampling.ratePpm(claim.response().amount()) * certifiers < 1_000_000;
    return alone ? 0 : (Byte.toUnsignedInt(claim.id().toArray()[0]) + position) % certifiers;
  }
}
