package network.assay.oracle.node.inference.audit;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.inference.InferenceWindow;
import network.assay.contracts.protocol.inference.Surcharge;
import network.assay.contracts.protocol.inference.Windows;
import network.assay.contracts.wire.ResponseOpening;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.inference.market.Claim;
import network.assay.oracle.node.inference.market.Opening;
import network.assay.oracle.verify.Finding;

/** What an oracle does with one sampled response, without a chain or a committee. */
public record HonestOracle(Eip712Domain domain, InferenceParams params, Auditor auditor) {
  /** Certifies a window of this response, takes its opening, and audits it. */
  public Finding judge(ResponseOpening content) {
    try {
      Claim claim = Claim.parse(domain, content.getEntry());
      InferenceWindow window =
          Windows.of(
              claim.session().device(),
              claim.session().model(),
              1,
              Bytes32.ZERO,
              List.of(claim.response()));
      var _ =
          new WindowRules(domain, params, Surcharge.NONE)
              .check(window, List.of(content.getEntry()), Optional.empty());
      return Opening.bind(claim, content).signed().check(auditor::audit);
    } catch (Refusal refusal) {
      return Finding.rejected(
          "REFUSED",
          String.valueOf(refusal.getMessage()),
          "a response that oracles certify and open");
    }
  }
}
