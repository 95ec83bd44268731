package network.assay.oracle.node.dispute;

import java.util.Optional;
import network.assay.contracts.protocol.Address;

/**
 * Decides when a committee member challenges a verdict that pays the provider, and why. A provider
 * "opens" an oracle's random sample by sending the sampled data with its proofs. The rule has no
 * side effects.
 *
 * @param evidenceWindowS the minimum time that a party gets to produce evidence
 * @param reportedS when the verdict was mined, in seconds of chain time
 */
public record DissentRule(long evidenceWindowS, long reportedS, long challengeUntil) {
  /**
   * The minimum wait before an unopened sample justifies a challenge. A provider's agent waits one
   * minute before it opens the samples that the verdict did not use.
   */
  private static final long LATE_OPENING_S = 120;

  private static final long CLOCK_SKEW_S = 5;

  /**
   * Returns the chain time at which the member reviews its evidence. Until then, an honest provider
   * can still open a sample that was too late for the verdict.
   */
  public long reviewAtS() {
    return reportedS + Math.min(evidenceWindowS, (challengeUntil - reportedS) / 2);
  }

  /**
   * Returns the reason to challenge, if there is one. An unopened sample is not a reason if the
   * member revealed it after the verdict. The provider did not hide such a sample from the quorum,
   * and provider agents of earlier releases never open it.
   *
   * @param own the review of the member's own evidence
   * @param revealedAtS when the member revealed its sample, in seconds by the member's own clock
   */
  public Optional<String> objection(FileReview own, Address member, long revealedAtS) {
    if (own.kind() == FileReview.Kind.FRAUD) {
      return Optional.of(own.reason());
    }
    boolean wasOpeningDue =
        revealedAtS <= reportedS + CLOCK_SKEW_S && reviewAtS() - reportedS >= LATE_OPENING_S;
    return wasOpeningDue
            && own.isSampled()
            && own.kind() != FileReview.Kind.UNVERIFIABLE
            && !own.opened().contains(member)
        ? Optional.of("The provider has not opened this oracle's sample.")
        : Optional.empty();
  }
}
