package network.assay.oracle.node.keeper;

import java.util.Optional;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.client.assay.DisputeCalls;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.oracle.node.chain.ChainRecord;
import network.assay.oracle.node.dispute.ReportedVerdict;
import network.assay.oracle.verify.Check;

/** Ends a dispute that has outlived its deadline, which frees the job's money. */
record OverdueDisputeDuty(AssayContracts contracts, ChainRecord chain) implements Duty {
  @Override
  public String name() {
    return "overdue-dispute";
  }

  @Override
  public Optional<Check> after(AssayEvent event) {
    return event instanceof AssayEvent.DisputeOpened opened
        ? Optional.of(new Check(JobIds.text(opened.jobId()), opened.resolveUntil() + 1))
        : Optional.empty();
  }

  @Override
  public Plan plan(String subject, long nowS) {
    long jobId = Long.parseUnsignedLong(subject);
    boolean isMetered = JobIds.isMetered(jobId);
    JobState state =
        isMetered ? contracts.metered().job(jobId).state() : contracts.market().job(jobId).state();
    if (state != JobState.DISPUTED) {
      return Plan.DONE;
    }
    DisputeCalls court = contracts.disputes();
    DisputeCalls.Shown shown = ReportedVerdict.of(chain, jobId).orElseThrow().shown();
    // Expiry keeps the verdict, so a demand that the provider ignored must be closed first.
    Optional<DisputeCalls.Demand> ignored =
        isMetered
            ? Optional.empty()
            : court.demands(jobId).stream().filter(DisputeCalls.Demand::isOpen).findFirst();
    return Plan.send(
        ignored
            .map(demand ->
                Call.required("close-demand", id -> court.closeSilent(id, shown, demand.number())))
            .orElseGet(() -> Call.required("expire", id -> court.expireDispute(id, shown))));
  }
}
