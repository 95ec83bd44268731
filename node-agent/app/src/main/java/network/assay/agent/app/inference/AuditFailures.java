package network.assay.agent.app.inference;

import java.math.BigInteger;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import network.assay.agent.app.inference.journal.ServedResponse;
import network.assay.agent.execute.PortException;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.protocol.inference.AuditFailure;
import network.assay.contracts.protocol.inference.InferenceWindow;
import network.assay.contracts.wire.FailedAudit;
import network.assay.contracts.wire.FailedAudits;
import network.assay.oracle.inference.workload.Assessment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the provider about failed audits. The oracles know the reason at once. The chain shows the
 * exact cost, but only after the response's window is committed. Thread-safe.
 */
final class AuditFailures {
  private static final Logger LOG = LoggerFactory.getLogger(AuditFailures.class);
  private static final Duration REPORTED_FOR = Duration.ofHours(1);
  private static final Pattern REASON = Pattern.compile("[A-Z_]{1,40}");
  private static final int PER_ORACLE_MAX = 32;

  private record Notice(String text, long atMs) {}

  private final Context context;
  private final PrecisionGuard guard;
  private final Warnings warnings;
  private final Consumer<Bytes32> onModel;

  /**
   * Each oracle's reasons by request. Oracles list only their latest, and audit at different times.
   */
  private final Map<Address, Map<Bytes32, String>> reports = new HashMap<>();

  private final Map<Bytes32, String> reasons = BoundedMap.fifo(InferenceWindow.COUNT_MAX);
  private final Map<Market.Forfeit, Boolean> forfeits = BoundedMap.fifo(InferenceWindow.COUNT_MAX);
  private long count;
  private BigInteger forfeited = BigInteger.ZERO;
  private Optional<Notice> latest = Optional.empty();

  /** {@code onModel} receives the model of each response that the oracles rejected. */
  AuditFailures(
      Context context, PrecisionGuard guard, Warnings warnings, Consumer<Bytes32> onModel) {
    this.guard = guard;
    this.warnings = warnings;
    this.context = context;
    this.onModel = onModel;
  }

  /** Asks every oracle, and believes what f+1 of them report. */
  void askOracles() {
    Committee committee = context.market().committee(context.view().epoch());
    List<FailedAudits> answers =
        committee.keys().stream()
            .gather(Gatherers.mapConcurrent(committee.n(), oracle -> ask(committee, oracle)))
            .toList();
    warnings.read(committee, answers);
  }

  private FailedAudits ask(Committee committee, Address oracle) {
    try {
      FailedAudits answer = context.oracles().failures(committee, oracle, context.device());
      answer.getFailuresList().stream()
          .limit(PER_ORACLE_MAX)
          .filter(failure ->
              failure.getRequest().size() == Bytes32.SIZE
                  && REASON.matcher(failure.getReason()).matches())
          .forEach(failure -> reported(committee, oracle, failure));
      return answer;
    } catch (PortException e) {
      LOG.debug("Failed to list an oracle's failed audits: {}", e.getMessage());
      return FailedAudits.getDefaultInstance();
    }
  }

  private synchronized void reported(Committee committee, Address oracle, FailedAudit failure) {
    Bytes32 request = Bytes32.of(failure.getRequest().toByteArray());
    reports.keySet().retainAll(committee.keys());
    reports
        .computeIfAbsent(oracle, _ -> BoundedMap.fifo(InferenceWindow.COUNT_MAX))
        .put(request, failure.getReason());
    List<String> given =
        reports.values().stream().flatMap(each -> Stream.ofNullable(each.get(request))).toList();
    if (given.size() > committee.f()) {
      rejected(request, mostCommon(given));
    }
  }

  private static String mostCommon(List<String> given) {
    return given.stream()
        .max(Comparator.comparingInt(reason -> Collections.frequency(given, reason)))
        .orElseThrow();
  }

  private synchronized void rejected(Bytes32 request, String reason) {
    Optional<ServedResponse> served =
        reasons.containsKey(request) ? Optional.empty() : context.journal().unpaid(request);
    if (served.isPresent()) {
      guard.failed(served.get());
      remember(request, reason);
      onModel.accept(served.get().session().model());
      announce(request, explain(request, reason, Units.dollars(served.get().response().amount())));
    }
  }

  private String explain(Bytes32 request, String reason, String price) {
    return reason.equals(Assessment.LESS_PRECISE) && context.params().clears()
        ? ("The response to %s was less precise than the tier \"full\" promises. That refunds its price of %s."
                + " Half of such answers cost a penalty too.")
            .formatted(request, price)
        : "The response to %s failed its audit with %s. That costs its price of %s, and a penalty of at least half as much."
            .formatted(request, reason, price);
  }

  /** Reports a window's failures on chain. The chain does not say which were only less precise. */
  void forfeited(Bytes32 model, List<Market.Forfeit> onChain) {
    if (!onChain.stream().allMatch(this::hasReason)) {
      askOracles();
    }
    onChain.forEach(forfeit -> forfeited(model, forfeit));
  }

  private synchronized boolean hasReason(Market.Forfeit forfeit) {
    return reasons.containsKey(forfeit.request());
  }

  private synchronized void forfeited(Bytes32 model, Market.Forfeit forfeit) {
    if (forfeits.put(forfeit, true) != null) {
      return;
    }
    if (!reasons.containsKey(forfeit.request())) {
      remember(forfeit.request(), describe(forfeit.kind()));
      if (forfeit.kind() != AuditFailure.UNJUDGED) {
        context.journal().unpaid(forfeit.request()).ifPresent(guard::failed);
        onModel.accept(model);
      }
    }
    forfeited = forfeited.add(forfeit.total());
    announce(
        forfeit.request(),
        "The failed audit of %s (%s) cost %s."
            .formatted(
                forfeit.request(), reasons.get(forfeit.request()), Units.dollars(forfeit.total())));
  }

  private static String describe(int kind) {
    return switch (kind) {
      case AuditFailure.UNJUDGED -> "it was less precise, or the oracles could not judge it";
      case AuditFailure.CONTRADICTION -> "the device signed two responses";
      case AuditFailure.INVALID -> "it failed the exact checks";
      default -> "it failed its re-run, or was not opened in time";
    };
  }

  private void remember(Bytes32 request, String reason) {
    reasons.put(request, reason);
    count++;
  }

  /** An honest engine gives a less precise answer now and then, so health does not report one. */
  private void announce(Bytes32 request, String text) {
    LOG.warn("{}", text);
    if (!Assessment.LESS_PRECISE.equals(reasons.get(request)) || !context.params().clears()) {
      latest = Optional.of(new Notice(text, context.monotonicMs()));
    }
  }

  /** The latest failure, if it is at most an hour old. */
  synchronized Optional<String> problem() {
    return latest
        .filter(notice -> context.monotonicMs() - notice.atMs() <= REPORTED_FOR.toMillis())
        .map(Notice::text);
  }

  synchronized long count() {
    return count;
  }

  synchronized BigInteger forfeited() {
    return forfeited;
  }
}
