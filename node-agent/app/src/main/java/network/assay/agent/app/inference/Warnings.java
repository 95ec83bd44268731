package network.assay.agent.app.inference;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import network.assay.agent.execute.PortException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.inference.internal.PrecisionWarning;
import network.assay.contracts.protocol.inference.internal.WarningRules;
import network.assay.contracts.wire.FailedAudits;
import network.assay.contracts.wire.SignedWarning;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The committee's warnings against this provider. The oracles keep them, so they also reach a
 * restarted agent and the provider's other devices. Thread-safe.
 */
final class Warnings {
  private static final Logger LOG = LoggerFactory.getLogger(Warnings.class);

  /** With a request's skew, this stays within {@link WarningRules#GRACE_S}. */
  private static final long VALID_MS = 100_000;

  private static final int PER_ORACLE_MAX = 256;

  private final Context context;
  private final Map<Bytes32, PrecisionWarning> byModel = new ConcurrentHashMap<>();
  private volatile long knownUntilMs = Long.MIN_VALUE;

  Warnings(Context context) {
    this.context = context;
  }

  /**
   * Asks every oracle, and returns whether 2f+1 have answered. A penalty needs f+1 honest oracles
   * that hold the warning, so one of those is then among them.
   */
  boolean askOracles() {
    long startMs = context.monotonicMs();
    Committee committee = context.market().committee(context.view().epoch());
    List<FailedAudits> answers =
        committee.keys().stream()
            .gather(Gatherers.mapConcurrent(committee.n(), oracle -> ask(committee, oracle)))
            .flatMap(Optional::stream)
            .toList();
    answers.stream()
        .flatMap(answer -> answer.getWarningsList().stream().limit(PER_ORACLE_MAX))
        .forEach(this::consider);
    boolean complete = answers.size() >= committee.quorum();
    if (complete) {
      knownUntilMs = startMs + VALID_MS;
    }
    return complete;
  }

  private Optional<FailedAudits> ask(Committee committee, Address oracle) {
    try {
      return Optional.of(context.oracles().failures(committee, oracle, context.device()));
    } catch (PortException e) {
      LOG.debug("Failed to list an oracle's warnings: {}", e.getMessage());
      return Optional.of(FailedAudits.getDefaultInstance())
          .filter(_ -> AuditOracles.isUnimplemented(e));
    }
  }

  private void consider(SignedWarning signed) {
    try {
      PrecisionWarning warning = PrecisionWarning.fromWords(signed.getWarning().toByteArray());
      if (isNews(warning)
          && hasQuorum(warning, signed)
          && byModel.put(warning.model(), warning) == null) {
        LOG.warn("Model {}: {} {}", warning.model(), cause(warning), remedy());
      }
    } catch (ProtocolException e) {
      LOG.debug("An oracle sent a malformed warning: {}", e.getMessage());
    }
  }

  /** Oracles may hold warnings that expire at slightly different times. The last one counts. */
  private boolean isNews(PrecisionWarning warning) {
    return warning.provider().equals(context.market().provider())
        && isCurrent(warning)
        && find(warning.model()).filter(known -> known.untilS() >= warning.untilS()).isEmpty();
  }

  private boolean hasQuorum(PrecisionWarning warning, SignedWarning signed) {
    Committee committee = context.market().committee(warning.epoch());
    Stream<byte[]> signatures = signed.getSignaturesList().stream().map(ByteString::toByteArray);
    return warning.signers(committee, context.domain(), signatures).size() >= committee.quorum();
  }

  /** It is kept a little longer, because an oracle's view of the chain may be behind. */
  private boolean isCurrent(PrecisionWarning warning) {
    return warning.isCurrent(context.view().timeS() - WarningRules.GRACE_S, context.view().epoch());
  }

  Optional<PrecisionWarning> find(Bytes32 model) {
    return Optional.ofNullable(
        byModel.computeIfPresent(model, (_, known) -> isCurrent(known) ? known : null));
  }

  /** Whether enough oracles have answered recently to rule out an unknown warning. */
  boolean areKnown() {
    return context.monotonicMs() <= knownUntilMs;
  }

  static String cause(PrecisionWarning warning) {
    return ("The oracles have warned this provider, because sampled answers were less precise than the tier \"full\" promises."
            + " Until %s, further ones at that tier cost the full penalty.")
        .formatted(Instant.ofEpochSecond(warning.untilS()));
  }

  static String remedy() {
    return "Run the engine with BF16 weights and cache on all of the provider's devices.";
  }
}
