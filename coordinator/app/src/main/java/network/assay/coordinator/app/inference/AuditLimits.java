package network.assay.coordinator.app.inference;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.wire.AuditedModels;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.inference.workload.Usage;

/**
 * What the oracles last said about their audits: context, precision and lag. They certify no
 * response beyond the context of 2f+1, and an agent of release 0.3.0 or older does not know that.
 * Thread-safe.
 */
final class AuditLimits {
  private final OracleAuditClient oracles;
  private final Map<ByteString, Integer> contextTokens = new ConcurrentHashMap<>();
  private volatile Map<Bytes32, AuditedModels> answers = Map.of();

  AuditLimits(OracleAuditClient oracles) {
    this.oracles = oracles;
  }

  /** A model keeps its last limit while too few oracles answer. */
  void refresh() {
    answers = oracles.models();
    int quorum = oracles.quorum();
    Map<ByteString, List<Integer>> stated = new HashMap<>();
    for (AuditedModels answer : answers.values()) {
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

  /** How many members of the committee audit this model now. */
  long auditors(Bytes32 model) {
    ByteString id = ByteString.copyFrom(model.toArray());
    return answers.values().stream().filter(each -> each.getModelsList().contains(id)).count();
  }

  int quorum() {
    return oracles.quorum();
  }

  int contextTokens(Bytes32 model) {
    return contextTokens.getOrDefault(ByteString.copyFrom(model.toArray()), Integer.MAX_VALUE);
  }

  /** Whether 2f+1 oracles penalise less precise answers. Only a checkpoint at full can have any. */
  Optional<Boolean> precisionEnforced(ListedModel model, InferenceTier tier) {
    if (tier != InferenceTier.FULL || !model.manifest().modelKind().isUsedAsPublished()) {
      return Optional.empty();
    }
    long drawing =
        answers.values().stream().filter(each -> drawsPenalties(each, model.id())).count();
    return Optional.of(drawing >= oracles.quorum());
  }

  static boolean drawsPenalties(AuditedModels oracle, Bytes32 model) {
    return oracle.getDrawsPenaltiesList().contains(ByteString.copyFrom(model.toArray()));
  }

  /** Names the oracles whose audits delay pay. Up to f may lie, so only more degrade the health. */
  HealthReading health(long holdS) {
    Map<Bytes32, AuditedModels> known = answers;
    List<String> behind = new ArrayList<>();
    known.forEach((pin, answer) -> {
      long lagS = Integer.toUnsignedLong(answer.getAuditLagS());
      if (lagS > holdS) {
        behind.add("%s by %d s".formatted(oracles.name(pin), lagS));
      }
    });
    if (behind.isEmpty()) {
      return HealthReading.up(
          "none of %d answering oracles reports a backlog".formatted(known.size()));
    }
    String reason =
        "oracles are behind with their audits, which delays pay beyond its hold of %d s: %s"
            .formatted(holdS, String.join(", ", behind));
    int f = oracles.quorum() / 2;
    return behind.size() > f ? HealthReading.degraded(reason) : HealthReading.up(reason);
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
