package network.assay.oracle.verify.receipt;

import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.EvidenceLeaf;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.JobCard;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobOutcome;
import network.assay.contracts.protocol.Receipt;

/**
 * The on-chain record of a reported job, which distinguishes its receipt from a forged one.
 *
 * @param committee the digest of the epoch whose committee judged the job
 */
public record ReportedJob(long jobId, Bytes32 committee, JobCard card, JobOutcome outcome) {

  /** Returns why an untrusted receipt does not match this job, or empty if it matches. */
  public Optional<String> refusal(Receipt receipt) {
    ReceiptVerdict verdict = ReceiptVerifier.verify(receipt, committee);
    if (!verdict.accepted()) {
      ReceiptVerdict.Check failed = verdict.checks().getLast();
      return Optional.of("it fails " + failed.name() + ": " + failed.detail());
    }
    EvidenceLeaf leaf =
        EvidenceLeaf.parse(Hex.decode(receipt.authenticated().leaf().data(), EvidenceLeaf.SIZE));
    if (leaf.jobId() != jobId
        || !JobCard.termsOf(leaf.orderHash(), leaf.offerHash()).equals(card.terms())) {
      return Optional.of(
          "it is of job " + JobIds.text(leaf.jobId()) + ", expected " + JobIds.text(jobId));
    }
    return leaf.resultHash().equals(outcome.resultHash())
        ? Optional.empty()
        : Optional.of("its result is " + leaf.resultHash() + ", on chain " + outcome.resultHash());
  }
}
