package network.assay.coordinator.app.web.explorer;

import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.inference.AuditResult;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceReceiptCheck;

/** An oracle's signed result of one audit. */
public record Vote(Address oracle, String outcome) {
  static List<Vote> of(InferenceReceipt receipt) {
    return receipt.audit().results().stream()
        .flatMap(result ->
            InferenceReceiptCheck.auditor(receipt.domain(), result)
                .map(oracle -> new Vote(oracle, outcome(result.message())))
                .stream())
        .toList();
  }

  private static String outcome(AuditResult result) {
    return switch (result.outcome()) {
      case AuditResult.PASSED -> "passed";
      case AuditResult.FAILED -> "failed";
      default -> "inconclusive";
    };
  }
}
