package network.assay.agent.app.trial;

import java.util.Base64;
import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.inference.AuditResult;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Answer;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** An answer with altered logits. Only an oracle that skips its re-run passes it. */
record Canary(TrialAnswer answer, List<RequestedAudit> audits) {
  /** Moves a typical position by several logits, and an honest engine by a tenth of one. */
  private static final float GAP_FACTOR = 4;

  /**
   * Lowers only tokens that rank below the chosen one, so the answer stays consistent in itself.
   */
  static Answer alter(Answer honest) {
    Transcript transcript =
        Transcript.decode(honest.transcript())
            .orElseThrow(() -> new ModelException("The engine's answer has no logits to alter."));
    for (int at = 0; at < transcript.answer().length; at++) {
      TopLogits top = transcript.logits().get(at);
      int chosen = Math.max(0, top.rankOf(transcript.answer()[at]));
      float[] logits = top.logits();
      for (int rank = chosen + 1; rank < logits.length; rank++) {
        logits[rank] = logits[chosen] - GAP_FACTOR * (logits[chosen] - logits[rank]);
      }
    }
    return new Answer(honest.output(), transcript.encode(), honest.usage());
  }

  private List<Address> signers(int outcome) {
    return audits.stream()
        .filter(audit -> audit.hasSigned(outcome))
        .map(audit -> audit.oracle)
        .toList();
  }

  boolean isRejectedByAll() {
    return signers(AuditResult.FAILED).size() == audits.size();
  }

  String describe() {
    List<Address> exposed = signers(AuditResult.PASSED);
    String rejected =
        "%d of %d oracles rejected the altered answer, in a requested audit."
            .formatted(signers(AuditResult.FAILED).size(), audits.size());
    return exposed.isEmpty()
        ? "CANARY: " + rejected + (isRejectedByAll() ? "" : " The others gave no clear result.")
        : "EXPOSED: %s signed a pass. %s".formatted(exposed, rejected);
  }

  /** The answer and each oracle's signed result, from which a governor can repeat the audit. */
  void writeTo(ObjectNode out) {
    out.put("request", answer.response().request().hex());
    out.put("opening", Base64.getEncoder().encodeToString(answer.opening().toByteArray()));
    signers(AuditResult.PASSED).stream().map(Address::hex).forEach(out.putArray("exposed")::add);
    ArrayNode results = out.putArray("results");
    for (RequestedAudit audit : audits) {
      audit
          .proof()
          .ifPresent(signed ->
              results
                  .addObject()
                  .put("oracle", audit.oracle.hex())
                  .put("result", Hex.encode(signed.getWords().toByteArray()))
                  .put("signature", Hex.encode(signed.getSignature().toByteArray())));
    }
  }
}
