package network.assay.coordinator.app.inference;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.wire.AuditedModels;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.inference.workload.Usage;

/**
 * The context that 2f+1 oracles can audit. They certify no longer response, and an agent of release
 * 0.3.0 or older does not know that. Thread-safe.
 */
final class AuditLimits {
  private final OracleAuditClient oracles;
  private final Map<ByteString, Integer> contextTokens = new ConcurrentHashMap<>();

  AuditLimits(OracleAuditClient oracles) {
    this.oracles = oracles;
  }

  /** A model keeps its last limit while too few oracles answer. */
  void refresh() {
    int quorum = oracles.quorum();
    Map<ByteString, List<Integer>> stated = new HashMap<>();
    for (AuditedModels answer : oracles.models().values()) {
      limitsOf(answer)
          .forEach(
              (model, tokens) -> stated.computeIfAbsent(model, _ -> new ArrayList<>()).add(tokens));
    }
    stated.forEach((model, limits) ->
        limits.stream()
            .sorted(Comparator.reverseOrder())
            .skip(quorum - 1L)
            .findFirst()
            .ifPresent(tokens -> contextTokens.put(model, tokens)));
  }

  private static Map<ByteString, Integer> limitsOf(AuditedModels answer) {
    Map<ByteString, Integer> limits = new HashMap<>();
    for (int i = 0; i < answer.getModelsCount(); i++) {
      int tokens = i < answer.getContextTokensCount() ? answer.getContextTokens(i) : 0;
      limits.put(answer.getModels(i), tokens > 0 ? tokens : Integer.MAX_VALUE);
    }
    return limits;
  }

  int contextTokens(Bytes32 model) {
    return contextTokens.getOrDefault(ByteString.copyFrom(model.toArray()), Integer.MAX_VALUE);
  }

  /** Refuses a request whose answer a device with a larger context might not end in time. */
  void requireAuditable(
      ModelDirectory.Loaded model, DeviceOffer offer, RequestRelay.Submission submission) {
    int limit = contextTokens(model.listed().id());
    InferenceRequest request = submission.request().message();
    // Every agent that sells a checkpoint keeps the limit itself.
    if (request.sealed()
        || !model.codec().countsExactly()
        || offer.contextTokens(model.listed().manifest()) <= limit) {
      return;
    }
    Usage most =
        model
            .codec()
            .usageMax(
                new Call(
                    Payload.parse(submission.payload()).body(),
                    Bytes32.ZERO,
                    request.rules(),
                    Call.Serving.of(submission.session().consumer())));
    if (most.inputTokens() + most.outputTokens() > limit) {
      throw new RequestRefused(
          400,
          RequestRefused.TOO_LONG,
          "messages",
          "This model's maximum context length is %d tokens, but the messages have %d and the answer may have %d. Shorten them, or lower max_tokens."
              .formatted(limit, most.inputTokens(), most.outputTokens()));
    }
  }
}
