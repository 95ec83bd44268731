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
}
