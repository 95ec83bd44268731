package network.assay.oracle.verify.opening;

import java.util.List;
import network.assay.oracle.verify.Assessment;
import network.assay.oracle.verify.work.RevealedDraw;

/** The outcome of {@link CaseRule#decide}. */
public sealed interface Ruling {
  /** The oracle submits this assessment to consensus. */
  record Decided(Assessment assessment) implements Ruling {}

  /**
   * The oracle submits no verdict yet. Any verdict would end the provider's liability, so a missing
   * opening never leads to INCONCLUSIVE.
   *
   * @param reason what the oracle is waiting for
   * @param unopened the samples that the provider still has to open
   */
  record Waiting(String reason, List<RevealedDraw> unopened) implements Ruling {
    public Waiting {
      unopened = List.copyOf(unopened);
    }
  }
}
