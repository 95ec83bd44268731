package network.assay.contracts.protocol.inference;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.inference.InferenceReceipt.AuditState;
import network.assay.contracts.protocol.inference.InferenceReceipt.Content;
import network.assay.contracts.protocol.inference.InferenceReceipt.Countersignature;

/**
 * Checks everything in a receipt that needs no chain. Only the chain can tell whether the session
 * was opened and whether the auditors belong to the committee.
 */
public final class InferenceReceiptCheck {
  private final InferenceReceipt receipt;
  private final Eip712Domain domain;
  private final InferenceRequest request;
  private final InferenceResponse response;
  private final List<String> problems = new ArrayList<>();

  private InferenceReceiptCheck(InferenceReceipt receipt) {
    this.receipt = receipt;
    this.domain = receipt.domain();
    this.request = receipt.request().message();
    this.response = receipt.response().message();
  }

  /** One sentence for each thing that is wrong with the receipt; empty if it is consistent. */
  public static List<String> problems(InferenceReceipt receipt) {
    var check = new InferenceReceiptCheck(receipt);
    check.checkIds();
    check.checkRequestSignature();
    check.checkResponseSignatures();
    check.checkAmounts();
    receipt.countersignature().ifPresent(check::checkEnclave);
    receipt.content().ifPresent(check::checkPayload);
    receipt.content().ifPresent(check::checkOutput);
    check.checkAudit();
    return List.copyOf(check.problems);
  }

  /** The same for the caller that has itself hashed the payload and signed the request. */
  public static List<String> responseProblems(InferenceReceipt receipt) {
    var check = new InferenceReceiptCheck(receipt);
    check.checkIds();
    check.checkResponseSignatures();
    check.checkAmounts();
    receipt.countersignature().ifPresent(check::checkEnclave);
    receipt.content().ifPresent(check::checkOutput);
    check.checkAudit();
    return List.copyOf(check.problems);
  }

  /** The same for the audit alone, if the rest of the receipt was checked before. */
  public static List<String> auditProblems(InferenceReceipt receipt) {
    var check = new InferenceReceiptCheck(receipt);
    check.checkAudit();
    return List.copyOf(check.problems);
  }

  /** The key that signed an audit result, if the signature is well formed. */
  public static Optional<Address> auditor(Eip712Domain domain, SignedMessage<AuditResult> result) {
    return Secp256k1.recover(result.message().digest(domain), result.signature());
  }

  /** The key that signed a ratio, if the signature is well formed. */
  public static Optional<Address> measurer(Eip712Domain domain, SignedMessage<AuditRatio> ratio) {
    return Secp256k1.recover(ratio.message().digest(domain), ratio.signature());
  }

  private void checkIds() {
    InferenceSession session = receipt.session();
    require(
        request.session().equals(session.digest(domain)),
        "The request belongs to another session.");
    require(
        response.request().equals(request.digest(domain))
            && response.session().equals(request.session()),
        "The response answers another request.");
  }

  private void checkRequestSignature() {
    require(
        receipt.request().isSignedBy(domain, receipt.session().signer()),
        "The request is not signed by the session's signer.");
  }

  private void checkResponseSignatures() {
    require(
        receipt.response().isSignedBy(domain, receipt.session().device()),
        "The response is not signed by the session's device.");
    require(
        !request.sealed() || receipt.countersignature().isPresent(),
        "The response to a sealed request has no enclave signature.");
  }

  private void checkAmounts() {
    TokenPrices prices = receipt.session().prices();
    boolean fitsOutput =
        receipt.cachedTokens().stream()
            .allMatch(cached ->
                response
                    .amount()
                    .equals(
                        request.amount(
                            prices, response.inputTokens(), response.outputTokens(), cached)));
    require(
        request.allowsAmount(prices, response) && fitsOutput,
        "The amount does not follow from the token counts and the session's prices.");
    require(
        request.auditRequested() || response.auditFee().compareTo(surchargeMax()) <= 0,
        "An audit fee is charged, but no audit was requested.");
    require(
        response.total().compareTo(request.amountMax().min(receipt.session().budget())) <= 0,
        "The response costs more than the consumer authorised.");
  }

  /** A receipt does not hold its model's manifest, so any surcharge within the limit is allowed. */
  private BigInteger surchargeMax() {
    return request.paysSurcharge()
        ? new Surcharge(Surcharge.PERCENT_MAX).on(response.amount())
        : BigInteger.ZERO;
  }

  private void checkEnclave(Countersignature signed) {
    Enclave enclave = signed.enclave();
    require(
        enclave.device().equals(receipt.session().device())
            && enclave.model().equals(receipt.session().model()),
        "The enclave statement is for another device or model.");
    require(
        new SignedMessage<>(response, signed.signature()).isSignedBy(domain, enclave.signer()),
        "The response is not countersigned by the enclave.");
  }

  private void checkPayload(Content content) {
    require(
        content.payload().hash().equals(request.payloadHash()),
        "The payload is not the one that the consumer signed.");
  }

  private void checkOutput(Content content) {
    require(
        content.payload().commit(content.output()).equals(response.outputHash()),
        "The output is not the one that the device signed.");
  }

  private void checkAudit() {
    Set<Address> auditors = new HashSet<>();
    for (SignedMessage<AuditResult> result : receipt.audit().results()) {
      require(
          result.message().request().equals(response.request())
              && result.message().transcriptHash().equals(response.transcriptHash()),
          "An audit result is about another response.");
      Optional<Address> auditor = auditor(domain, result);
      require(auditor.isPresent(), "An audit result has an invalid signature.");
      auditor.ifPresent(auditors::add);
    }
    for (SignedMessage<AuditRatio> ratio : receipt.audit().ratios()) {
      require(ratio.message().isAbout(response), "A ratio is about another response.");
      require(
          measurer(domain, ratio).filter(auditors::contains).isPresent(),
          "A ratio is not signed by an oracle that signed a result.");
    }
    require(
        receipt.audit().state() != AuditState.PASSED
            || receipt.audit().results().stream()
                .anyMatch(result -> result.message().outcome() == AuditResult.PASSED),
        "The audit is reported as passed, but no oracle signed that.");
  }

  private void require(boolean condition, String problem) {
    if (!condition) {
      problems.add(problem);
    }
  }
}
