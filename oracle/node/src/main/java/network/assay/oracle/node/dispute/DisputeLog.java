package network.assay.oracle.node.dispute;

import java.sql.Connection;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.oracle.node.chain.ChainObserver;
import network.assay.oracle.node.chain.ChainRecord;
import network.assay.oracle.node.store.DisputeStore;
import network.assay.oracle.report.QuorumReport;

/** Observes chain events, and records the jobs that may need a dispute or slash transaction. */
record DisputeLog(Equivocations equivocations) implements ChainObserver {
  @Override
  public void onEvent(Connection tx, ChainRecord.Place place, AssayEvent event) {
    long block = place.block();
    int fraud = VerdictCode.FRAUD.code();
    switch (event) {
      case AssayEvent.JobReported verdict when verdict.code() == fraud ->
          DisputeStore.watch(tx, verdict.jobId(), block, false, 0);
      case AssayEvent.RateVerdict verdict when verdict.code() == fraud ->
          DisputeStore.watch(tx, verdict.jobId(), block, false, 0);
      case AssayEvent.DisputeOpened opened ->
          DisputeStore.watch(tx, opened.jobId(), block, true, 0);
      case AssayEvent.VerdictChallenged challenge ->
          DisputeStore.watch(tx, challenge.jobId(), block, true, challenge.number());
      case AssayEvent.DisputeResolved ruling when !ruling.upheld() ->
          DisputeStore.putOverturned(
              tx,
              ruling.jobId(),
              block,
              new DisputeStore.Overturned(place.atS(), ruling.code(), ruling.paid()));
      case AssayEvent.VerdictSkipped skipped ->
          DisputeStore.putConflict(
              tx, new DisputeStore.Conflict(skipped.jobId(), place.transaction(), ""));
      case AssayEvent.ReportAccepted report ->
          equivocations
              .conflict(report, place.transaction())
              .ifPresent(conflict -> DisputeStore.putConflict(tx, conflict));
      default -> {}
    }
  }

  @Override
  public void onRollback(Connection tx, long toBlock) {
    DisputeStore.rollback(tx, toBlock);
  }

  @Override
  public void onSigned(QuorumReport report) {
    equivocations.remember(report);
  }
}
