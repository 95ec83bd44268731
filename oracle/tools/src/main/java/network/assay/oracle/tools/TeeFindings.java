package network.assay.oracle.tools;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.Enclave;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.TeeSummary;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.sealed.EnclaveProof;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.attest.job.EvidencePackage;
import network.assay.oracle.verify.attest.job.HardwareRules;
import network.assay.oracle.verify.attest.job.TeeMachine;
import network.assay.oracle.verify.inference.EnclaveCheck;
import network.assay.oracle.verify.receipt.ReceiptVerdict.Check;

/**
 * What a receipt's evidence and manifest show. Anyone can put an ordinary key into an enclave
 * statement, so the receipt alone shows nothing about a TEE.
 *
 * @param proven present if the user's policy accepts the evidence, and the manifest is the model's
 * @param doubt why the user's question about the evidence has no answer
 */
record TeeFindings(List<Check> checks, Optional<TeeSummary> proven, Optional<String> doubt) {
  /** There is neither evidence nor a policy. */
  static final TeeFindings NONE = new TeeFindings(List.of(), Optional.empty(), Optional.empty());

  private static final String EVIDENCE = "evidence";
  private static final String MANIFEST = "manifest";

  /** The result means nothing unless the receipt's signatures are valid. */
  static TeeFindings of(
      InferenceReceipt receipt, Optional<EnclaveProof> proof, Optional<HardwareRules> rules) {
    if (proof.isEmpty() && rules.isEmpty()) {
      return NONE;
    }
    if (receipt.countersignature().isEmpty()) {
      return failed(EVIDENCE, "No enclave signed this response.");
    }
    if (proof.isEmpty()) {
      return undecided(
          "This file has no evidence to compare with your policy. Its buyer can add it with assay proxy export.");
    }
    Optional<Manifest> model = manifestOf(receipt.session().model(), proof.get());
    if (model.isEmpty()) {
      return failed(MANIFEST, "It is not the manifest of the signed model.");
    }
    return rules.isEmpty()
        ? undecided("This file has a TEE's evidence. Check it with --attestation-policy FILE.")
        : judge(receipt, proof.get().evidence(), model.get(), rules.get());
  }

  private static Optional<Manifest> manifestOf(Bytes32 model, EnclaveProof proof) {
    try {
      return Optional.of(ManifestJson.parse(proof.manifest()))
          .filter(manifest -> ManifestJson.id(manifest).equals(model));
    } catch (ModelException _) {
      return Optional.empty();
    }
  }

  private static TeeFindings judge(
      InferenceReceipt receipt, byte[] evidence, Manifest model, HardwareRules rules) {
    Enclave enclave = receipt.countersignature().orElseThrow().enclave();
    long requestedAtS = receipt.request().message().issuedAt();
    return switch (EnclaveCheck.check(receipt.domain(), enclave, evidence, rules, requestedAtS)) {
      case Finding.Accepted _ -> {
        Bytes32 id = enclave.digest(receipt.domain());
        TeeMachine machine = rules.describe(EvidencePackage.parse(evidence), id).orElseThrow();
        yield new TeeFindings(
            List.of(new Check(MANIFEST, true, ""), new Check(EVIDENCE, true, "")),
            Optional.of(EnclaveProof.summary(machine, model)),
            Optional.empty());
      }
      case Finding.Rejected why ->
          failed(
              EVIDENCE,
              "%s: it has %.400s, but needs %.400s."
                  .formatted(why.reason(), why.got(), why.want()));
      case Finding.Inconclusive why ->
          undecided("The evidence cannot be verified without " + why.missing() + ".");
    };
  }

  private static TeeFindings failed(String check, String problem) {
    return new TeeFindings(
        List.of(new Check(check, false, problem)), Optional.empty(), Optional.empty());
  }

  private static TeeFindings undecided(String why) {
    return new TeeFindings(List.of(), Optional.empty(), Optional.of(why));
  }
}
