package network.assay.oracle.node.inference.audit;

import java.util.Collections;
import java.util.Map;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.protocol.inference.AuditResult;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.wire.AuditPasses;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.inference.market.AuditContext;
import network.assay.oracle.node.inference.market.Claim;

/**
 * The requested audits that f+1 oracles have passed. A forgotten one is simply re-run. Thread-safe.
 */
public final class Passes {
  private static final int REMEMBERED_MAX = 65_536;

  private final AuditContext context;
  private final Map<AuditResult, Boolean> passed =
      Collections.synchronizedMap(BoundedMap.fifo(REMEMBERED_MAX));

  public Passes(AuditContext context) {
    this.context = context;
  }

  public void add(AuditPasses message) {
    InferenceResponse response = Claim.parse(context.domain(), message.getEntry()).response();
    Committee committee = context.chain().committee(context.view().epoch(response.session()));
    Bytes32 digest = passOf(response).digest(context.domain());
    long members =
        message.getResultsList().stream()
            .limit(committee.n())
            .flatMap(result -> Secp256k1.recover(digest, Wire.words(result).signature()).stream())
            .filter(
                key -> committee.indexOf(key) >= 0 && !context.chain().removedKeys().contains(key))
            .distinct()
            .count();
    if (members <= committee.f()) {
      throw Refusal.invalid("TOO_FEW_PASSES", "Fewer than f+1 oracles passed this response.");
    }
    passed.put(passOf(response), true);
  }

  boolean contains(InferenceResponse response) {
    return passed.containsKey(passOf(response));
  }

  private static AuditResult passOf(InferenceResponse response) {
    return new AuditResult(response.request(), response.transcriptHash(), AuditResult.PASSED);
  }
}
