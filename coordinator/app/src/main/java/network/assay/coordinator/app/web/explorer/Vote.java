package network.assay.coordinator.app.web.explorer;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.inference.AuditRatio;
import network.assay.contracts.protocol.inference.AuditResult;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceReceiptCheck;
import org.jspecify.annotations.Nullable;

/**
 * An oracle's signed result of one audit.
 *
 * @param ratio null unless the oracle signed one
 */
public record Vote(Address oracle, String outcome, @Nullable AuditRatio ratio) {
  static List<Vote> of(InferenceReceipt receipt) {
    Map<Address, AuditRatio> ratios = new HashMap<>();
    receipt
        .audit()
        .ratios()
        .forEach(ratio ->
            InferenceReceiptCheck.measurer(receipt.domain(), ratio)
                .ifPresent(oracle -> ratios.put(oracle, ratio.message())));
    return receipt.audit().results().stream()
        .flatMap(result ->
            InferenceReceiptCheck.auditor(receipt.domain(), result)
                .map(oracle -> new Vote(oracle, outcome(result.message()), ratios.get(oracle)))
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
