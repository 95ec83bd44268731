package network.assay.oracle.verify.opening;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Committee;
import network.assay.oracle.verify.work.RevealedDraw;

/**
 * How far the sampling of one job has come at one oracle. A node keeps this in memory, so that it
 * reads the evidence only when {@link CaseRule#decide} can come to a verdict.
 *
 * @param revealed the number of members whose reveal the oracle knows, including its own
 * @param unopened those of their samples that no opening covers
 * @param sinceRevealMs the time since the oracle's own reveal
 */
public record Progress(
    Committee committee,
    Coverage coverage,
    int revealed,
    List<RevealedDraw> unopened,
    long sinceRevealMs) {
  public Progress {
    unopened = List.copyOf(unopened);
  }

  /** The number of unopened samples whose opening window has ended. */
  public int overdue() {
    return (int) unopened.stream().filter(draw -> draw.due() == RevealedDraw.Due.OVERDUE).count();
  }

  /** What must still happen before any verdict other than FRAUD. */
  public Optional<String> waitingFor() {
    if (overdue() < unopened.size()) {
      return Optional.of(
          coverage.needsAcceptance()
              ? "waiting for the consumer's acceptance"
              : "waiting for the opening of " + unopened.size() + " of " + revealed + " samples");
    }
    int needed = neededReveals();
    return revealed < needed
        ? Optional.of("waiting for the samples of " + (needed - revealed) + " more oracles")
        : Optional.empty();
  }

  /**
   * The number of revealed seeds that a verdict needs. 2f+1 samples include f+1 honest ones. The
   * short wait for all n keeps the provider from choosing which samples count. It could otherwise
   * open the harmless samples before a seed that exposes its fraud arrives.
   */
  private int neededReveals() {
    if (!coverage.isSampled()) {
      return coverage.needsOpening() ? 1 : 0;
    }
    return sinceRevealMs < CaseRule.REVEAL_WAIT_MS ? committee.n() : committee.quorum();
  }
}
