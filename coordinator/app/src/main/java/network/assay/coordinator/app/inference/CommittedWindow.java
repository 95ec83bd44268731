package network.assay.coordinator.app.inference;

import java.util.Set;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceRequest;

/**
 * A window that is on chain.
 *
 * @param seeds those that oracles have revealed so far, checked against the certificate
 */
record CommittedWindow(
    InferenceState.Window onChain, AuditSampling unattested, Set<Bytes32> seeds) {
  /** Whether an oracle has to audit a response. */
  enum Selection {
    SELECTED,
    NOT_SELECTED,
    /** No revealed seed selects the response, but a seed is missing. */
    UNKNOWN
  }

  boolean hasAllSeeds() {
    return seeds.stream()
        .map(AuditSampling::seedHash)
        .toList()
        .containsAll(unattested.seedHashes());
  }

  /** Whether no failure can be applied any more. */
  boolean isHoldOver(long nowS) {
    return onChain.phase() == InferenceState.Phase.CLOSED || nowS > onChain.holdUntil();
  }

  /** Repeats the oracles' sampling, so that no oracle has to be believed. */
  Selection selection(InferenceReceipt receipt, boolean attested) {
    AuditSampling sampling =
        new AuditSampling(
            unattested.seedHashes(), onChain.reserve(), attested, unattested.blockHash());
    InferenceRequest request = receipt.request().message();
    if (seeds.stream()
        .anyMatch(seed -> sampling.audits(seed, request, receipt.response().message()))) {
      return Selection.SELECTED;
    }
    return hasAllSeeds() || request.sealed() ? Selection.NOT_SELECTED : Selection.UNKNOWN;
  }
}
