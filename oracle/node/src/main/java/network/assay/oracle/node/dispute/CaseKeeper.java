package network.assay.oracle.node.dispute;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.DisputeCalls;
import network.assay.contracts.client.assay.DisputeCalls.Demand;
import network.assay.contracts.client.assay.DisputeCalls.Shown;
import network.assay.contracts.client.assay.PanelCalls.Case;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobOutcome;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.service.dispute.CaseSteps;
import network.assay.oracle.node.store.DisputeStore;

/**
 * Advances the disputes of a watched job: its appeal case, the on-chain demands that the provider
 * reveal part of its work, and the slash after a FRAUD verdict.
 */
final class CaseKeeper {
  /**
   * Polling rounds to wait before a slash, so that the coordinator can slash its own jobs first.
   */
  private static final int SLASH_GRACE_ROUNDS = 15;

  private static final int GRACE_ROUNDS = 2;

  private final Inquiry.Tools tools;
  private final AssayContracts contracts;
  private final CaseSteps steps;
  private final DueTransactions due;
  private final EvidencePolicy policy;
  private final PanelMember member;

  CaseKeeper(
      Inquiry.Tools tools,
      AssayContracts contracts,
      DueTransactions due,
      EvidencePolicy policy,
      PanelMember member) {
    this.tools = tools;
    this.contracts = contracts;
    this.steps = new CaseSteps(contracts);
    this.due = due;
    this.policy = policy;
    this.member = member;
  }

  /** Runs one polling round for a job. Returns true once the job needs no further action. */
  boolean advance(DisputeStore.Watched job) {
    Optional<ReportedVerdict> found = ReportedVerdict.of(tools.chain(), job.jobId());
    if (found.isEmpty()) {
      forgetCase(job.jobId());
      return true; // A chain reorganisation removed the verdict.
    }
    ReportedVerdict verdict = found.get();
    Optional<DisputeStore.Overturned> ruling =
        tools
            .store()
            .inTransaction(tx -> DisputeStore.overturned(tx, job.jobId(), verdict.place().block()));
    if (ruling.isPresent()) {
      forgetCase(job.jobId());
      return !advanceDemands(withRuling(verdict.shown(), ruling.get()), true);
    }
    long nowS = tools.chain().head().timestampS();
    if (job.disputed()) {
      boolean hasOpenDemands = advanceDemands(verdict.shown(), false);
      if (advanceCase(job, verdict) || hasOpenDemands) {
        return false;
      }
    }
    if (verdict.shown().verdict() != VerdictCode.FRAUD || verdict.isSlashed()) {
      return !job.disputed() || !isDisputed(job.jobId());
    }
    if (nowS > verdict.challengeUntil()) {
      due.offer(job.jobId(), slash(verdict.shown()), SLASH_GRACE_ROUNDS);
    }
    return false;
  }

  /**
   * Schedules the transaction that is due for the job's appeal case, or else lets this node judge
   * the case. Returns true if the case is open or the RPC node does not show it yet.
   */
  private boolean advanceCase(DisputeStore.Watched job, ReportedVerdict verdict) {
    long jobId = job.jobId();
    Case lastCase = contracts.panel().caseOf(jobId);
    if (!lastCase.isOpen()) {
      forgetCase(jobId);
      return lastCase.number() < job.caseNumber(); // True if the RPC node lags behind the events.
    }
    List<Address> members = contracts.panel().members(jobId, lastCase);
    policy.opened(jobId, members);
    Optional<CaseSteps.Step> step =
        steps.due(verdict.shown(), lastCase, tools.chain().head().timestampS());
    step.ifPresentOrElse(
        next -> due.offer(jobId, next, GRACE_ROUNDS),
        () -> member.hear(verdict, lastCase, members));
    return true;
  }

  /**
   * Schedules the transactions that are due for the job's open demands, and returns whether any
   * demand is open. A demand requires the provider to reveal part of its work on chain. Only
   * fixed-price jobs have demands.
   */
  private boolean advanceDemands(Shown shown, boolean isOverturned) {
    long jobId = shown.jobId();
    DisputeCalls court = contracts.disputes();
    List<Demand> open =
        JobIds.isMetered(jobId)
            ? List.of()
            : court.demands(jobId).stream().filter(Demand::isOpen).toList();
    for (Demand demand : open) {
      String name = JobIds.text(jobId) + "/" + demand.number();
      if (isOverturned || !isDisputed(jobId)) {
        due.offer(
            jobId,
            new CaseSteps.Step(
                "return-bond/" + name, id -> court.returnBond(id, shown, demand.number())),
            GRACE_ROUNDS);
      } else if (tools.chain().head().timestampS() > demand.answerUntil()) {
        due.offer(
            jobId,
            new CaseSteps.Step(
                "close-demand/" + name, id -> court.closeSilent(id, shown, demand.number())),
            GRACE_ROUNDS);
      }
    }
    return !open.isEmpty();
  }

  private boolean isDisputed(long jobId) {
    return (JobIds.isMetered(jobId)
            ? contracts.metered().job(jobId).state()
            : contracts.market().job(jobId).state())
        == JobState.DISPUTED;
  }

  private CaseSteps.Step slash(Shown shown) {
    return new CaseSteps.Step(
        "slash/" + JobIds.text(shown.jobId()),
        id ->
            JobIds.isMetered(shown.jobId())
                ? contracts.disputes().slashMetered(id, shown)
                : contracts.settlement().slash(id, shown.jobId(), shown.card(), shown.outcome()));
  }

  /**
   * Returns the job's record after a ruling overturned its verdict. The market stores the new
   * verdict with a challenge window that ended one second before the ruling.
   */
  private static Shown withRuling(Shown shown, DisputeStore.Overturned ruling) {
    JobOutcome outcome =
        new JobOutcome(
            ruling.code(), ruling.paid(), shown.outcome().resultHash(), ruling.atS() - 1);
    return new Shown(shown.jobId(), shown.card(), outcome, shown.price());
  }

  private void forgetCase(long jobId) {
    policy.closed(jobId);
    member.forget(jobId);
  }
}
