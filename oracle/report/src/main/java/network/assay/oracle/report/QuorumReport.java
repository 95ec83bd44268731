package network.assay.oracle.report;

import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.Report;
import network.assay.contracts.protocol.consensus.Outcome;

/**
 * A Report with the signatures of exactly 2f+1 oracles, as sent to the chain and shown in receipts.
 */
public record QuorumReport(Outcome outcome, Report report, QuorumSignatures signatures) {
  public long seq() {
    return report.seq();
  }
}
