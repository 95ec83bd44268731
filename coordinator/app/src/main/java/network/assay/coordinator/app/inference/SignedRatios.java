package network.assay.coordinator.app.inference;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.inference.AuditRatio;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceReceiptCheck;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.wire.AuditState;

/** Selects the ratios that a receipt may carry. */
final class SignedRatios {
  private SignedRatios() {}

  static Optional<SignedMessage<AuditRatio>> read(AuditState state) {
    return state.hasRatio()
        ? WireMessages.read(state.getRatio(), AuditRatio::fromWords)
        : Optional.empty();
  }

  /**
   * Adds to an audit the first ratio about this response from each oracle that signed one of its
   * results.
   */
  static InferenceReceipt.Audit attach(
      InferenceReceipt receipt,
      InferenceReceipt.Audit audit,
      Stream<SignedMessage<AuditRatio>> reported) {
    List<SignedMessage<AuditRatio>> candidates =
        Stream.concat(receipt.audit().ratios().stream(), reported)
            .filter(ratio -> ratio.message().isAbout(receipt.response().message()))
            .distinct()
            .toList();
    if (candidates.isEmpty()) {
      return audit;
    }
    List<Address> auditors =
        audit.results().stream()
            .flatMap(result -> InferenceReceiptCheck.auditor(receipt.domain(), result).stream())
            .toList();
    Map<Address, SignedMessage<AuditRatio>> byOracle = new TreeMap<>();
    for (SignedMessage<AuditRatio> ratio : candidates) {
      InferenceReceiptCheck.measurer(receipt.domain(), ratio)
          .filter(auditors::contains)
          .ifPresent(oracle -> byOracle.putIfAbsent(oracle, ratio));
    }
    return new InferenceReceipt.Audit(
        audit.state(), audit.results(), List.copyOf(byOracle.values()), audit.unrefunded());
  }
}
