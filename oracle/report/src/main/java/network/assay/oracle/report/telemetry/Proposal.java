package network.assay.oracle.report.telemetry;

import java.util.List;
import network.assay.contracts.protocol.telemetry.agreement.BatchId;
import network.assay.contracts.protocol.telemetry.agreement.BatchList;
import network.assay.contracts.protocol.telemetry.agreement.Manifest;
import network.assay.contracts.protocol.telemetry.internal.Medians;

/**
 * A valid manifest, the oracles' batch lists that it selects, and the telemetry batches that those
 * lists qualify for the report.
 */
record Proposal(Manifest manifest, List<BatchList> lists, List<BatchId> counted) {
  /** Whether the manifest qualifies no batch and no measurement for the report. */
  boolean isEmpty() {
    return counted.isEmpty()
        && new Medians(lists.stream().map(BatchList::measurements).toList()).all().isEmpty();
  }
}
