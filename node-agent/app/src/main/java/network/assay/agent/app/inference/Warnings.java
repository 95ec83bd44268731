package network.assay.agent.app.inference;

import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.inference.internal.PrecisionWarning;
import network.assay.contracts.wire.FailedAudits;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The warnings of oracles of release 0.5.0, after which they penalise every less precise answer.
 * Such a penalty needs f+1 honest oracles that hold the warning, so the agent believes f+1.
 * Thread-safe.
 */
final class Warnings {
  private static final Logger LOG = LoggerFactory.getLogger(Warnings.class);
  private static final int PER_ORACLE_MAX = 256;

  /** An oracle's view of the chain may be behind. */
  private static final long GRACE_S = 300;

  private final Context context;
  private final OracleCoverage coverage;
  private final Map<Bytes32, Long> untilS = new ConcurrentHashMap<>();

  Warnings(Context context, OracleCoverage coverage) {
    this.context = context;
    this.coverage = coverage;
  }

  /** Takes one answer of each oracle. */
  void read(Committee committee, Collection<FailedAudits> answers) {
    List<Map<Bytes32, Long>> stated = answers.stream().map(this::expiries).toList();
    for (Bytes32 model :
        stated.stream().flatMap(each -> each.keySet().stream()).distinct().toList()) {
      stated.stream()
          .flatMap(each -> Stream.ofNullable(each.get(model)))
          .sorted(Comparator.reverseOrder())
          .skip(committee.f())
          .findFirst()
          .ifPresent(expiry -> untilS.merge(model, expiry, Math::max));
    }
  }

  private Map<Bytes32, Long> expiries(FailedAudits answer) {
    try {
      return answer.getWarningsList().stream()
          .limit(PER_ORACLE_MAX)
          .map(signed -> PrecisionWarning.fromWords(signed.getWarning().toByteArray()))
          .filter(warning -> warning.provider().equals(context.market().provider()))
          .filter(warning ->
              warning.isCurrent(context.view().timeS() - GRACE_S, context.view().epoch()))
          .collect(Collectors.toMap(PrecisionWarning::model, PrecisionWarning::untilS, Math::max));
    } catch (ProtocolException e) {
      LOG.debug("An oracle sent a malformed warning: {}", e.getMessage());
      return Map.of();
    }
  }

  /** Describes the warning that keeps a model from {@code full}. */
  Optional<String> find(Bytes32 model) {
    return Optional.ofNullable(untilS.get(model))
        .filter(
            expiry -> context.view().timeS() - GRACE_S < expiry && !coverage.drawsPenalties(model))
        .map(expiry ->
            ("The oracles have warned this provider for less precise answers. The tier \"full\" returns at %s,"
                    + " or once they are updated. Run the engine with BF16 weights and cache.")
                .formatted(Instant.ofEpochSecond(expiry)));
  }
}
