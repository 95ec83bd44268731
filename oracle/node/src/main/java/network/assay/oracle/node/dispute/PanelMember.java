package network.assay.oracle.node.dispute;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.client.assay.DisputeCalls.Shown;
import network.assay.contracts.client.assay.PanelCalls;
import network.assay.contracts.client.assay.PanelCalls.Case;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.PanelVote;
import network.assay.contracts.protocol.ResultComplaint;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.service.dispute.EvidenceClient;
import network.assay.contracts.service.dispute.Retries;
import network.assay.oracle.node.chain.ChainException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Judges and votes on the appeal cases whose panel includes this node's key. */
final class PanelMember {
  private static final Logger LOG = LoggerFactory.getLogger(PanelMember.class);

  private final Inquiry.Tools tools;
  private final AssayContracts contracts;
  private final Retries sender;
  private final PanelRule rule;
  private final Supplier<List<EvidenceClient.Source>> oracles;
  private final Map<Long, Hearing> hearings = new ConcurrentHashMap<>();

  /**
   * The in-memory state of one case. After a restart, this panel member requests the evidence again
   * and gives the parties a full new evidence window.
   *
   * @param sinceS the chain time at which this node began to request evidence
   * @param missingAddresses the committee members whose network address this node does not have,
   *     except members whose key was removed
   */
  private record Hearing(
      long number,
      Inquiry inquiry,
      long sinceS,
      boolean hasSeveralChallenges,
      List<Address> missingAddresses) {}

  PanelMember(
      Inquiry.Tools tools,
      AssayContracts contracts,
      Retries sender,
      PanelRule rule,
      Supplier<List<EvidenceClient.Source>> oracles) {
    this.tools = tools;
    this.contracts = contracts;
    this.sender = sender;
    this.rule = rule;
    this.oracles = oracles;
  }

  /**
   * Collects evidence for an open appeal case once, and votes if a decision is due. Drops the case
   * if this key is not on the panel, is excluded from it, or has already voted.
   */
  void hear(ReportedVerdict verdict, Case openCase, List<Address> members) {
    int index = members.indexOf(tools.key().address());
    if (index < 0 || ((openCase.excluded() | openCase.voted()) >> index & 1) != 0) {
      forget(verdict.jobId());
      return;
    }
    Committee committee = tools.chain().committee(verdict.job().epoch());
    Hearing hearing = hearing(verdict, openCase, committee);
    Findings findings =
        ignoreSilentNonMembers(hearing.inquiry().gather(sources(committee, members)), committee);
    long nowS = tools.chain().head().timestampS();
    if (hearing.hasSeveralChallenges() && nowS <= verdict.challengeUntil()) {
      return; // Wait for the challenge window to end: a further challenge would discard the vote.
    }
    Shown shown = verdict.shown();
    // A committee that runs an earlier release cannot serve evidence, which is no party's fault.
    boolean canAsk =
        hearing.missingAddresses().isEmpty()
            && findings.unanswered().values().stream().filter(EvidenceClient::isUnsupported).count()
                < committee.n();
    PanelRule.Situation now =
        new PanelRule.Situation(nowS, openCase.voteUntil(), hearing.sinceS(), canAsk);
    rule.decide(shown.verdict(), shown.outcome().resultHash(), findings, now)
        .ifPresent(conclusion -> vote(shown, openCase, index, conclusion));
  }

  void forget(long jobId) {
    hearings.remove(jobId);
  }

  private Hearing hearing(ReportedVerdict verdict, Case openCase, Committee committee) {
    Hearing known = hearings.get(verdict.jobId());
    List<Address> missingAddresses = withoutAddress(committee);
    // Learning a committee member's network address restarts the evidence window, so that the
    // member has the full time to respond.
    if (known != null
        && known.number() == openCase.number()
        && known.missingAddresses().equals(missingAddresses)) {
      return known;
    }
    List<AssayEvent.VerdictChallenged> challenges = contracts.panel().challenges(verdict.jobId());
    if (challenges.isEmpty() || challenges.getLast().number() != openCase.number()) {
      throw new ChainException("The notes of case " + openCase.number() + " cannot be read yet.");
    }
    List<ResultComplaint> complaints =
        challenges.stream().flatMap(each -> each.complaint().stream()).distinct().toList();
    Inquiry inquiry = new Inquiry(tools, verdict, complaints);
    Hearing fresh =
        new Hearing(
            openCase.number(),
            inquiry,
            tools.chain().head().timestampS(),
            challenges.size() > 1,
            missingAddresses);
    hearings.put(verdict.jobId(), fresh);
    return fresh;
  }

  private List<Address> withoutAddress(Committee committee) {
    return committee.keys().stream()
        .filter(key -> !tools.chain().removedKeys().contains(key))
        .filter(key -> oracles.get().stream().noneMatch(source -> source.oracle().equals(key)))
        .toList();
  }

  private List<EvidenceClient.Source> sources(Committee committee, List<Address> members) {
    return oracles.get().stream()
        .filter(source -> !source.oracle().equals(tools.key().address()))
        .filter(
            source -> committee.indexOf(source.oracle()) >= 0 || members.contains(source.oracle()))
        .toList();
  }

  /**
   * Removes oracles outside the job's committee from the sources that have not responded. Other
   * panel members only relay evidence, so the vote does not wait for them.
   */
  private static Findings ignoreSilentNonMembers(Findings findings, Committee committee) {
    Map<Address, String> silent = new HashMap<>(findings.unanswered());
    silent.keySet().retainAll(committee.keys());
    return new Findings(findings.files(), findings.sampledSinceS(), silent);
  }

  private void vote(Shown shown, Case openCase, int index, Findings.Conclusion conclusion) {
    BigInteger paid =
        conclusion instanceof Findings.Conclusion.Correct correct
            ? Votes.paid(contracts, shown, correct.paid())
            : BigInteger.ZERO;
    Optional<VerdictCode> code =
        switch (conclusion) {
          case Findings.Conclusion.Fraud _ -> Optional.of(VerdictCode.FRAUD);
          case Findings.Conclusion.Correct _ -> Optional.of(Votes.paying(shown, paid));
          case Findings.Conclusion.Refuted _ -> Optional.of(VerdictCode.NO_EVIDENCE);
          case Findings.Conclusion.Unrefuted _ -> Optional.of(shown.verdict());
          case Findings.Conclusion.Undecided _ -> Optional.empty();
        };
    String job = JobIds.text(shown.jobId());
    PanelVote vote =
        new PanelVote(
            shown.jobId(),
            openCase.number(),
            code.map(VerdictCode::code).orElse(PanelCalls.ABSTAIN),
            paid,
            Keccak.hashUtf8(conclusion.reason()));
    sender.send(
        "vote/" + job + "/" + openCase.number(),
        id -> Votes.intent(id, contracts, shown, vote, index, tools.key()));
    LOG.info(
        "Voted {} on job {}: {}",
        code.map(VerdictCode::name).orElse("ABSTAIN"),
        job,
        conclusion.reason());
  }

  HealthReading health() {
    return hearings.entrySet().stream()
        .filter(each -> !each.getValue().missingAddresses().isEmpty())
        .findFirst()
        .map(each ->
            HealthReading.degraded(
                "This key is on the panel of job %s, but disputes.oracles has no address for %s. Add them and restart, or ask the team to add them to the network's description."
                    .formatted(JobIds.text(each.getKey()), each.getValue().missingAddresses())))
        .orElse(HealthReading.up("Appeals are judged automatically."));
  }
}
