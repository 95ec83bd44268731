package network.assay.oracle.node.inference.clearance;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntPredicate;
import network.assay.contracts.client.assay.ClearingCalls;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.inference.AuditReport;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.ClearanceRule;
import network.assay.contracts.protocol.inference.Cleared;
import network.assay.contracts.protocol.inference.WindowUsage;
import network.assay.contracts.wire.SignedStruct;
import network.assay.contracts.wire.WindowReports;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.evidence.SignedWords;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.inference.market.AuditContext;
import network.assay.oracle.node.inference.market.MarketView;
import network.assay.oracle.node.inference.market.Messages;

/** Issues this oracle's audit reports, and judges those of others. Thread-safe. */
public final class ClearanceVoter {
  private final AuditContext context;
  private final Function<Bytes32, Optional<AuditReport>> ownReports;

  /**
   * How far the audits of a window have come.
   *
   * @param usage present if the window may be cleared
   * @param demanded all seeds that may be taken over, if a demanded sample is unfinished. Faulty
   *     certifiers may report to some oracles only, and f+1 must take over the same sample.
   */
  record Progress(Optional<WindowUsage> usage, List<Bytes32> demanded) {}

  public ClearanceVoter(AuditContext context, Function<Bytes32, Optional<AuditReport>> ownReports) {
    this.context = context;
    this.ownReports = ownReports;
  }

  public WindowReports report(WindowReports query) {
    return WindowReports.newBuilder()
        .addAllReports(
            Messages.hashes(query.getWindowsList()).stream()
                .flatMap(id -> ownReports.apply(id).stream())
                .map(context::sign)
                .toList())
        .build();
  }

  /** The market checks the order of the windows. */
  public SignedStruct sign(WindowReports request) {
    if (request.getReportsCount() > Cleared.WINDOWS_MAX * Committee.SIZE_MAX) {
      throw Refusal.invalid("TOO_LONG", "There are more reports than certifiers.");
    }
    List<WindowUsage> usages = new ArrayList<>();
    for (Bytes32 id : Messages.hashes(request.getWindowsList())) {
      usages.add(
          progress(id, request.getReportsList())
              .usage()
              .orElseThrow(() ->
                  Refusal.notNow(
                      "AUDITS_UNFINISHED", "The audits of window " + id + " are not finished.")));
    }
    return context.sign(new Cleared(usages));
  }

  Progress progress(Bytes32 id, List<SignedStruct> reports) {
    InferenceState.Window state = context.view().window(id);
    if (state.phase() != InferenceState.Phase.OPEN) {
      return new Progress(Optional.empty(), List.of());
    }
    ClearingCalls.Certifiers certifiers = context.market().certifiers(id);
    Committee committee = context.chain().committee(certifiers.epoch());
    List<Address> keys = certifiers.keys(committee);
    Map<Integer, AuditReport> byPosition = byPosition(id, keys, reports);
    int own = keys.indexOf(context.key().address());
    ownReports.apply(id).ifPresent(report -> byPosition.merge(own, report, AuditReport::merge));
    ClearanceRule rule = new ClearanceRule(committee.f(), byPosition);
    InferenceParams params = context.market().params();
    // An oracle without gas must assume that a silent certifier could not send its demand either.
    IntPredicate mayBeSkipped =
        position ->
            position != own
                && context.market().hasSpareGas()
                && demanded(id, state, position).isEmpty();
    return new Progress(
        rule.decide(
            state.committedAt() + params.holdS(),
            params.voteS(),
            context.view().nowS(),
            mayBeSkipped),
        rule.unfinished().stream().anyMatch(position -> demanded(id, state, position).isPresent())
            ? context.view().demands(id).stream()
                .filter(demand -> mayTakeOver(state, demand))
                .map(InferenceState.Demand::seed)
                .toList()
            : List.of());
  }

  /**
   * A certifier that cannot audit demands early. One that demands late is busy, and keeps its
   * sample until votes are overdue, because a takeover multiplies the work of an overloaded
   * committee.
   */
  private boolean mayTakeOver(InferenceState.Window state, InferenceState.Demand demand) {
    long demandedAtS = demand.answerUntil() - context.market().params().answerS();
    return demandedAtS < context.view().busyDemandAtS(state) || context.view().isVoteOverdue(state);
  }

  private Map<Integer, AuditReport> byPosition(
      Bytes32 id, List<Address> keys, List<SignedStruct> reports) {
    Map<Integer, AuditReport> found = new HashMap<>();
    for (SignedStruct each : reports) {
      SignedWords signed = Wire.words(each);
      AuditReport report = AuditReport.fromWords(signed.words());
      if (report.usage().window().equals(id)) {
        Secp256k1.recover(report.digest(context.domain()), signed.signature())
            .filter(key -> keys.contains(key) && !context.chain().removedKeys().contains(key))
            .ifPresent(key -> found.merge(keys.indexOf(key), report, AuditReport::merge));
      }
    }
    return found;
  }

  private Optional<Bytes32> demanded(Bytes32 id, InferenceState.Window state, int position) {
    MarketView view = context.view();
    return view.demands(id).stream()
        .map(InferenceState.Demand::seed)
        .filter(
            seed -> AuditSampling.seedHash(seed).equals(view.seedHashes(id, state).get(position)))
        .findFirst();
  }
}
