package network.assay.coordinator.app.inference;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.inference.AuditRatio;
import network.assay.contracts.protocol.inference.AuditResult;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceReceipt.Audit;
import network.assay.contracts.protocol.inference.InferenceReceipt.AuditState;
import network.assay.contracts.protocol.inference.InferenceReceiptCheck;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.wire.AuditStates;
import network.assay.coordinator.app.inference.CommittedWindow.Selection;
import network.assay.coordinator.app.inference.ReceiptStore.Tracked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Derives the audit states of a batch of receipts from one query to each oracle and from the chain.
 *
 * <p>Up to f oracles may lie. So {@code failed} needs the chain or f+1 signatures, a response's
 * window needs f+1 oracles, and {@code not_sampled} follows from the seeds that the window
 * committed to.
 */
final class AuditRound {
  private static final Logger LOG = LoggerFactory.getLogger(AuditRound.class);

  /**
   * A receipt stays pending for good if the oracles cannot decide it this long after its session.
   */
  private static final long GIVE_UP_S = 7 * 24 * 3_600;

  /** A charge makes its session's receipts due. This interval only covers one that was missed. */
  private static final long RECHECK_S = 3_600;

  private final InferenceChain chain;
  private final Eip712Domain domain;
  private final Function<Bytes32, Optional<CommittedWindow>> windowSource;
  private final long nowS;
  private final Map<Bytes32, Map<Bytes32, Report>> reportsByPin = new HashMap<>();
  private final Map<Bytes32, Optional<CommittedWindow>> windows = new HashMap<>();
  private final Map<Bytes32, Bytes32> windowsByRequest = new HashMap<>();
  private final Map<Long, Committee> committees = new HashMap<>();

  /**
   * The new state of a receipt.
   *
   * @param dueS the earliest chain time at which it is worth asking again; empty if it is final
   */
  record Outcome(Audit audit, Optional<Long> dueS) {}

  /** What one oracle says about one request. */
  private record Report(
      SignedMessage<InferenceResponse> claimed,
      Optional<Bytes32> window,
      boolean selected,
      Optional<SignedMessage<AuditResult>> result,
      Optional<SignedMessage<AuditRatio>> ratio) {}

  AuditRound(
      InferenceChain chain,
      Map<Bytes32, AuditStates> answers,
      Function<Bytes32, Optional<CommittedWindow>> windowSource,
      long nowS) {
    this.chain = chain;
    this.domain = chain.terms().domain();
    this.windowSource = windowSource;
    this.nowS = nowS;
    answers.forEach((pin, states) -> reportsByPin.put(pin, reports(states)));
  }

  private static Map<Bytes32, Report> reports(AuditStates states) {
    Map<Bytes32, Report> byRequest = new HashMap<>();
    for (var state : states.getStatesList()) {
      Optional<Bytes32> window =
          Optional.of(state.getWindow().toByteArray())
              .filter(id -> id.length == Bytes32.SIZE)
              .map(Bytes32::of);
      WireMessages.read(state.getResponse(), InferenceResponse::fromWords)
          .ifPresent(claimed ->
              byRequest.put(
                  claimed.message().request(),
                  new Report(
                      claimed,
                      window,
                      state.getSelected(),
                      state.hasResult()
                          ? WireMessages.read(state.getResult(), AuditResult::fromWords)
                          : Optional.empty(),
                      SignedRatios.read(state))));
    }
    return byRequest;
  }

  Outcome decide(Tracked tracked) {
    Outcome outcome = decideState(tracked);
    Stream<SignedMessage<AuditRatio>> ratios =
        reportsByPin.values().stream()
            .flatMap(reports -> Stream.ofNullable(reports.get(tracked.receipt().id())))
            .flatMap(report -> report.ratio().stream());
    return new Outcome(
        SignedRatios.attach(tracked.receipt(), outcome.audit(), ratios), outcome.dueS());
  }

  private Outcome decideState(Tracked tracked) {
    InferenceReceipt receipt = tracked.receipt();
    Committee committee = committees.computeIfAbsent(tracked.epoch(), chain::committee);
    List<Map<Bytes32, Report>> answered =
        committee.pins().stream()
            .distinct()
            .map(reportsByPin::get)
            .filter(Objects::nonNull)
            .toList();
    List<Report> reports =
        answered.stream().map(each -> each.get(receipt.id())).filter(Objects::nonNull).toList();
    reportContradiction(receipt, reports);
    Optional<Bytes32> window = window(reports, committee.f() + 1);
    if (window.isPresent()) {
      windowsByRequest.put(receipt.id(), window.get());
      return committed(tracked, committedWindow(window.get()).orElseThrow(), reports, committee);
    }
    boolean quorum = answered.size() >= committee.quorum();
    boolean auditedAtOnce =
        chain.terms().params().clears() && receipt.request().message().auditRequested();
    boolean seenCommitted = !receipt.audit().results().isEmpty() && !auditedAtOnce;
    boolean unclaimed =
        tracked.sessionClosed()
            && quorum
            && !seenCommitted
            && named(reports).stream().noneMatch(this::isCommitted);
    if ((unclaimed || tracked.failureLogged()) && chain.failed(receipt.id())) {
      return settled(AuditState.FAILED, receipt.audit().results());
    }
    if (unclaimed) {
      return settled(AuditState.UNCLAIMED, List.of());
    }
    // More than f oracles know a response once it is certified, and its commit is then near.
    long dueS = quorum && reports.size() <= committee.f() ? nowS + RECHECK_S : nowS;
    return new Outcome(
        receipt.audit(), Optional.of(dueS).filter(_ -> nowS < tracked.sessionEndsAt() + GIVE_UP_S));
  }

  private Outcome committed(
      Tracked tracked, CommittedWindow window, List<Report> reports, Committee committee) {
    InferenceReceipt receipt = tracked.receipt();
    if (tracked.sessionClosed()
        && window.onChain().committedAt()
            > tracked.sessionEndsAt() + chain.terms().params().noticeS()) {
      return settled(AuditState.UNCLAIMED, List.of());
    }
    // A device can put countersigned responses into an unattested window, which is sampled more.
    boolean attested =
        receipt.countersignature().isPresent() && reports.stream().noneMatch(Report::selected);
    Selection selection = window.selection(receipt, attested);
    List<SignedMessage<AuditResult>> results =
        selection == Selection.NOT_SELECTED && !tracked.complained()
            ? List.of()
            : results(receipt, reports, committee);
    // An oracle's word is reason to ask too, in case an endpoint has left the event out.
    boolean suspect =
        tracked.complained() || has(results, AuditResult.FAILED) || tracked.failureLogged();
    if (suspect && chain.failed(receipt.id())) {
      return settled(AuditState.FAILED, results);
    }
    return withoutRefund(tracked, window, selection, results, committee);
  }

  private Outcome withoutRefund(
      Tracked tracked,
      CommittedWindow window,
      Selection selection,
      List<SignedMessage<AuditResult>> results,
      Committee committee) {

    boolean requested = tracked.receipt().request().message().auditRequested();
    boolean confirmed = RequestedAudits.isPassed(results, committee);
    boolean disputed = !confirmed && has(results, AuditResult.FAILED);
    boolean awaitsPasses = requested && !confirmed && has(results, AuditResult.PASSED);
    boolean open = tracked.complained() || disputed || awaitsPasses;
    boolean awaitsRerun = selection == Selection.SELECTED && !has(results, AuditResult.PASSED);
    boolean holdOver = (open || awaitsRerun) ? areAuditsOver(window) : window.isHoldOver(nowS);
    if (!holdOver && open) {
      return new Outcome(new Audit(AuditState.PENDING, results), Optional.of(nowS));
    }
    // Oracles ration the gas for small refunds.
    if (RequestedAudits.isFailed(results, committee)) {
      return new Outcome(new Audit(AuditState.FAILED, results, List.of(), true), Optional.empty());
    }
    if (requested && disputed) {
      return settled(AuditState.INCONCLUSIVE, results);
    }
    AuditState state = state(selection, results, holdOver);
    if (holdOver || state == AuditState.NOT_SAMPLED) {
      return settled(state, results);
    }
    long dueS = state == AuditState.PASSED ? window.onChain().holdUntil() + 1 : nowS;
    return new Outcome(new Audit(state, results), Optional.of(dueS));
  }

  /** With clearance, slow re-runs and votes go on after the hold, until the pay is released. */
  private boolean areAuditsOver(CommittedWindow window) {
    return window.isHoldOver(chain.terms().params().clears() ? nowS - GIVE_UP_S : nowS);
  }

  private static AuditState state(
      Selection selection, List<SignedMessage<AuditResult>> results, boolean holdOver) {
    if (!results.isEmpty()) {
      return has(results, AuditResult.PASSED) ? AuditState.PASSED : AuditState.INCONCLUSIVE;
    }
    return switch (selection) {
      case NOT_SELECTED -> AuditState.NOT_SAMPLED;
      case SELECTED -> holdOver ? AuditState.INCONCLUSIVE : AuditState.PENDING;
      case UNKNOWN -> holdOver ? AuditState.NOT_SAMPLED : AuditState.PENDING;
    };
  }

  private static boolean has(List<SignedMessage<AuditResult>> results, int outcome) {
    return results.stream().anyMatch(result -> result.message().outcome() == outcome);
  }

  private static Outcome settled(AuditState state, List<SignedMessage<AuditResult>> results) {
    return new Outcome(new Audit(state, results), Optional.empty());
  }

  /** The committed window that at least this many oracles name. */
  private Optional<Bytes32> window(List<Report> reports, int votesMin) {
    List<Bytes32> named = named(reports);
    return named.stream()
        .distinct()
        .filter(id -> Collections.frequency(named, id) >= votesMin)
        .filter(id -> committedWindow(id).isPresent())
        .findFirst();
  }

  private Optional<CommittedWindow> committedWindow(Bytes32 id) {
    return windows.computeIfAbsent(id, windowSource);
  }

  /** The window of each receipt that this round has found one for. */
  Map<Bytes32, Bytes32> windowsByRequest() {
    return windowsByRequest;
  }

  private static List<Bytes32> named(List<Report> reports) {
    return reports.stream().flatMap(report -> report.window().stream()).toList();
  }

  private boolean isCommitted(Bytes32 window) {
    return chain.window(window).phase() != InferenceState.Phase.NONE;
  }

  /** The stored and the new results about this response, one for each committee member. */
  private List<SignedMessage<AuditResult>> results(
      InferenceReceipt receipt, List<Report> reports, Committee committee) {
    return validResults(
        receipt,
        Stream.concat(
            receipt.audit().results().stream(),
            reports.stream().flatMap(report -> report.result().stream())),
        committee);
  }

  static List<SignedMessage<AuditResult>> validResults(
      InferenceReceipt receipt,
      Stream<SignedMessage<AuditResult>> candidates,
      Committee committee) {
    Bytes32 transcriptHash = receipt.response().message().transcriptHash();
    Map<Address, SignedMessage<AuditResult>> byOracle = new TreeMap<>();
    candidates
        .distinct()
        .filter(result ->
            result.message().request().equals(receipt.id())
                && result.message().transcriptHash().equals(transcriptHash)
                && result.message().outcome() >= AuditResult.PASSED
                && result.message().outcome() <= AuditResult.INCONCLUSIVE)
        .forEach(result ->
            InferenceReceiptCheck.auditor(receipt.domain(), result)
                .filter(committee.keys()::contains)
                .ifPresent(oracle -> byOracle.put(oracle, result)));
    return List.copyOf(byOracle.values());
  }

  private void reportContradiction(InferenceReceipt receipt, List<Report> reports) {
    Address device = receipt.session().device();
    reports.stream()
        .map(Report::claimed)
        .filter(claimed ->
            !claimed.message().equals(receipt.response().message())
                && claimed.isSignedBy(domain, device))
        .findFirst()
        .ifPresent(claimed -> {
          LOG.warn(
              "Device {} claimed another response to request {} than it delivered.",
              device,
              receipt.id());
          chain.contradict(receipt.response(), claimed);
        });
  }
}
