package network.assay.oracle.verify;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.EvidenceLeaf;
import network.assay.contracts.protocol.PackedVerdict;

/** The result of an oracle's verification of one job's evidence. */
public sealed interface Assessment {

  List<Checked> findings();

  /** Returns the last finding of this check, or empty if the check did not run. */
  default Optional<Finding> finding(Check check) {
    return findings().stream()
        .filter(made -> made.check() == check)
        .map(Checked::finding)
        .reduce((first, last) -> last);
  }

  /** The bundle failed the intake checks, so it gets no acknowledgement and no verdict. */
  record Unusable(List<Checked> findings) implements Assessment {}

  /**
   * A verdict, with the Merkle leaf that commits to its evidence.
   *
   * @param verdict INCONCLUSIVE while evidence is missing; the caller may assess the job again
   */
  record Judged(List<Checked> findings, PackedVerdict verdict, EvidenceLeaf leaf)
      implements Assessment {}
}
