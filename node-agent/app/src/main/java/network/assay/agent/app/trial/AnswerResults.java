package network.assay.agent.app.trial;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.inference.InferenceResponse;

/** Every oracle's result for one answer. */
record AnswerResults(
    String prompt, InferenceResponse response, int quorum, List<OracleResult> oracles) {
  /** The best tier that 2f+1 oracles allow. Empty if fewer gave a clear result. */
  Optional<Allowed> allowed() {
    return oracles.stream()
        .flatMap(result -> result.allowed().stream())
        .sorted(Comparator.reverseOrder())
        .skip(quorum - 1L)
        .findFirst();
  }

  /**
   * Whether 2f+1 oracles have a result, and the others cannot change whether it is {@code full}.
   */
  boolean isDecided() {
    long against =
        oracles.stream()
            .flatMap(result -> result.allowed().stream())
            .filter(tier -> tier != Allowed.FULL)
            .count();
    return allowed()
        .filter(tier -> tier == Allowed.FULL || against > oracles.size() - quorum)
        .isPresent();
  }
}
