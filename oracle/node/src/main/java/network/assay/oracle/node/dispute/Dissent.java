package network.assay.oracle.node.dispute;

import java.math.BigInteger;
import java.sql.Connection;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.client.assay.PanelCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.PanelVote;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.service.dispute.Challenger;
import network.assay.contracts.service.dispute.Retries;
import network.assay.oracle.node.chain.ChainObserver;
import network.assay.oracle.node.chain.ChainRecord;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.evidence.AppealEvidence;
import network.assay.oracle.node.store.CaseStore;
import network.assay.oracle.node.store.EvidenceStore;
import network.assay.oracle.node.store.SampleStore;
import network.assay.oracle.node.store.WatchStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Challenges a verdict that pays the provider if this committee member's evidence contradicts it. A
 * provider that delays messages between oracles can get one oracle outvoted, but cannot hide that
 * oracle's sample from the appeal panel. The challenge needs no bond, except on a DisputeCourt of
 * the first release, where the bond comes from the configured budget.
 */
final class Dissent implements ChainObserver {
  private static final Logger LOG = LoggerFactory.getLogger(Dissent.class);

  private final Inquiry.Tools tools;
  private final AssayContracts contracts;
  private final Retries sender;
  private final Challenger challenger;
  private final long evidenceWindowS;

  Dissent(
      Inquiry.Tools tools, AssayContracts contracts, Retries sender, OracleConfig.Disputes config) {
    this.tools = tools;
    this.contracts = contracts;
    this.sender = sender;
    this.evidenceWindowS = config.evidenceWindowS();
    tools.store().migrate(WatchStore.COMPONENT, WatchStore.STEPS);
    BigInteger budget = BigInteger.valueOf(config.bondBudgetDollars() * 1_000_000);
    challenger = new Challenger(contracts, tools.store(), sender, budget, "assay/dissent/v1");
  }

  /**
   * Starts to watch a reported job if this node may dispute its verdict. Metered jobs have no
   * samples to dispute.
   */
  @Override
  public void onEvent(Connection tx, ChainRecord.Place place, AssayEvent event) {
    if (event instanceof AssayEvent.JobReported verdict && mayDisagree(tx, verdict.jobId())) {
      WatchStore.add(tx, verdict.jobId(), verdict.challengeUntil());
    }
  }

  /** Does nothing: a job whose verdict was rolled back is dropped in its next round. */
  @Override
  public void onRollback(Connection tx, long toBlock) {}

  List<Long> jobs() {
    return tools.store().inTransaction(WatchStore::jobs);
  }

  /** Runs one polling round for a job, and stops watching the job if nothing is left to do. */
  void advance(long jobId) {
    Optional<ReportedVerdict> verdict = ReportedVerdict.of(tools.chain(), jobId);
    if (verdict.map(this::isDone).orElse(true)) {
      long challengeUntil = verdict.map(ReportedVerdict::challengeUntil).orElse(Long.MAX_VALUE);
      tools
          .store()
          .inTransaction(tx -> {
            WatchStore.finish(tx, jobId, challengeUntil);
            return true;
          });
    }
  }

  private boolean isDone(ReportedVerdict verdict) {
    long nowS = tools.chain().head().timestampS();
    if (challenger.state(verdict.shown()).isPresent()) {
      Challenger.State state = challenger.advance(verdict.shown(), nowS);
      return state != Challenger.State.SENDING && state != Challenger.State.OPEN;
    }
    if (!Findings.pays(verdict.shown().verdict())
        || nowS > verdict.challengeUntil()
        || !tools.store().inTransaction(tx -> mayDisagree(tx, verdict.jobId()))) {
      return true;
    }
    DissentRule rule =
        new DissentRule(evidenceWindowS, verdict.place().atS(), verdict.challengeUntil());
    return nowS >= rule.reviewAtS()
        && reviewOwnEvidence(verdict).map(own -> isDone(verdict, rule, own)).orElse(true);
  }

  private boolean isDone(ReportedVerdict verdict, DissentRule rule, FileReview own) {
    Address self = tools.key().address();
    long revealedAtS =
        tools.store().inTransaction(tx -> SampleStore.revealedAtS(tx, verdict.jobId(), self));
    Optional<String> reason = rule.objection(own, self, revealedAtS);
    if (reason.isEmpty()) {
      return true;
    }
    Optional<Boolean> mayDissent = contracts.panel().mayDissent(verdict.jobId());
    if (mayDissent.isEmpty()) {
      // The court does not support dissent. Its panels do not require the provider to open a
      // sample that the verdict did not use, so only proven fraud is challenged.
      return own.kind() != FileReview.Kind.FRAUD || !tryReserveBond(verdict, reason.get());
    }
    if (mayDissent.get()) {
      dissent(verdict, reason.get());
    }
    return !mayDissent.get();
  }

  /**
   * Sends a dissent, which is a committee member's challenge without a bond. The next round sends
   * it again if no appeal case has opened on chain.
   */
  private void dissent(ReportedVerdict verdict, String reason) {
    String job = JobIds.text(verdict.jobId());
    LOG.warn("Challenging the paid verdict of job {}. {}", job, reason);
    Signature signature =
        tools.key().sign(PanelVote.dissent(verdict.jobId()).digest(tools.domain()));
    sender.send("dissent/" + job, id -> contracts.panel().dissent(id, verdict.shown(), signature));
  }

  /**
   * Whether this node revealed its random sample for the job, and has not itself reached a verdict
   * that pays the provider.
   */
  private boolean mayDisagree(Connection tx, long jobId) {
    return EvidenceStore.reveal(tx, jobId, tools.key().address()).isPresent()
        && CaseStore.get(tx, jobId)
            .map(CaseStore.CaseRow::verdict)
            .filter(own -> Findings.pays(own.code()))
            .isEmpty();
  }

  /** Reviews this node's own evidence for the job, as a panel member would. */
  private Optional<FileReview> reviewOwnEvidence(ReportedVerdict verdict) {
    return tools
        .store()
        .inTransaction(tx -> AppealEvidence.of(tx, verdict.jobId()))
        .flatMap(own -> new Inquiry(tools, verdict, List.of()).review(own.toBytes()));
  }

  /**
   * Reserves a challenge bond, and returns whether it did. No bond is reserved if the job has
   * already been appealed, because every appeal panel requests evidence from all committee members.
   */
  private boolean tryReserveBond(ReportedVerdict verdict, String reason) {
    PanelCalls.Case last = contracts.panel().caseOf(verdict.jobId());
    if (last.number() > 0) {
      return false;
    }
    String job = JobIds.text(verdict.jobId());
    try {
      challenger.reserve(verdict.shown(), last);
      LOG.warn("Challenging the paid verdict of job {}. {}", job, reason);
      return true;
    } catch (Challenger.Refused e) {
      LOG.error(
          "The paid verdict of job {} cannot be challenged. {} {}", job, e.getMessage(), reason);
      return false;
    }
  }
}
