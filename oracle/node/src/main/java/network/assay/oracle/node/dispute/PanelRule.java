package network.assay.oracle.node.dispute;

import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.VerdictCode;

/**
 * Decides when a panel member votes, and for which conclusion. It has no side effects.
 *
 * @param voteWindowS the DisputeCourt's voting window
 * @param evidenceWindowS the minimum time that a party gets to produce evidence
 * @param requiresLateSamples whether a paid provider must also send the data for the oracles'
 *     samples that the verdict did not use. False on markets without a liability window, where
 *     provider agents may be unable to send that data.
 */
public record PanelRule(long voteWindowS, long evidenceWindowS, boolean requiresLateSamples) {
  /**
   * A panel member's view of an appeal case. All times are chain time, in seconds.
   *
   * @param askingSinceS when the member began to request evidence; a restart resets it
   * @param canAskCommittee whether this node has every committee member's network address, and the
   *     committee can serve evidence
   */
  public record Situation(long nowS, long voteUntil, long askingSinceS, boolean canAskCommittee) {}

  /**
   * Returns the conclusion to vote for, or empty to keep waiting. An undecided conclusion is an
   * abstention.
   */
  public Optional<Findings.Conclusion> decide(
      VerdictCode verdict, Bytes32 resultHash, Findings findings, Situation now) {
    Findings.Conclusion conclusion = findings.fromShown(verdict, resultHash);
    boolean allResponded = now.canAskCommittee() && findings.unanswered().isEmpty();
    if (conclusion instanceof Findings.Conclusion.Fraud
        || (allResponded && !(conclusion instanceof Findings.Conclusion.Undecided))) {
      return Optional.of(conclusion);
    }
    if (now.nowS() < now.voteUntil() - voteWindowS / 4) {
      return Optional.empty();
    }
    if (now.canAskCommittee() && now.nowS() - now.askingSinceS() >= evidenceWindowS) {
      boolean requiresAll = requiresLateSamples || !Findings.pays(verdict);
      long samplesUntilS = requiresAll ? now.nowS() - evidenceWindowS : Long.MIN_VALUE;
      return Optional.of(findings.afterDeadline(verdict, resultHash, samplesUntilS));
    }
    if (now.nowS() < now.voteUntil() - voteWindowS / 8) {
      return Optional.empty(); // A member that started late may still finish its evidence window.
    }
    // The evidence that this member could not collect may be decisive, so it abstains.
    return Optional.of(
        new Findings.Conclusion.Undecided(
            "This member could not ask the whole committee for long enough."));
  }
}
