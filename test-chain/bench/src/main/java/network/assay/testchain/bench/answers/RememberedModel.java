package network.assay.testchain.bench.answers;

import java.util.HashMap;
import java.util.Map;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.oracle.inference.answers.NextTokens;
import network.assay.oracle.inference.answers.QuestionFormat;

/** An oracle's model, which evaluates requests with identical bytes only once. */
final class RememberedModel {
  private final NextTokens.Source auditor;
  private final Map<Bytes32, NextTokens> requests = new HashMap<>();

  RememberedModel(NextTokens.Source auditor) {
    this.auditor = auditor;
  }

  /** Each request has its own cache key, so its logits do not depend on the one before it. */
  NextTokens read(QuestionFormat format) {
    return requests.computeIfAbsent(
        Keccak.hash(format.body()), key -> auditor.nextTokens(format.call(key)).remembering());
  }
}
