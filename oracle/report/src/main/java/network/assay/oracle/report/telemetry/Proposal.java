package network.assay.oracle.report.telemetry;

import java.util.List;
import network.assay.contracts.protocol.telemetry.agreement.BatchId;
import network.assay.contracts.protocol.telemetry.agreement.BatchList;
import network.assay.contracts.protocol.telemetry.agreement.Manifest;

/** A valid manifest with its lists and the batches that count under it. */
record Proposal(Manifest manifest, List<BatchList> lists, List<BatchId> counted) {}
