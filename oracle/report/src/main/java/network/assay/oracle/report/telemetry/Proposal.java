package network.assay.oracle.report.telemetry;

import java.util.List;
import network.assay.contracts.protocol.telemetry.agreement.BatchId;
import network.assay.contracts.protocol.telemetry.agreement.BatchList;
import network.assay.contracts.protocol.telemetry.agreement.Manifest;
import network.assay.contracts.protocol.telemetry.internal.Medians;

/** A valid manifest with its lists and the batches that count under it. */
record Proposal(Manifest manifest, List<BatchList> lists, List<BatchId> counted) {
  /** Whether no batch and no measurement counts. */
  boolean isEmpty() {
    return counted.isEmpty()
        && new Medians(lists.stream().map(BatchList::measurements).toList()).all().isEmpty();
  }
}
