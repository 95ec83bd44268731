package network.assay.oracle.node.inference.audit;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.wire.AuditState;
import network.assay.contracts.wire.ResponseOpening;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.inference.market.AuditContext;
import network.assay.oracle.node.inference.market.Claim;
import network.assay.oracle.node.inference.market.MarketView;
import network.assay.oracle.node.inference.market.Opening;
import network.assay.oracle.node.inference.market.Openings;
import network.assay.oracle.node.inference.rerun.RerunQueue;
import network.assay.oracle.node.inference.rerun.Reruns;
import network.assay.oracle.node.store.OpeningStore.Held;
import network.assay.oracle.verify.Finding;

/** Takes openings from devices and complaints from anybody. Thread-safe. */
public final class OpeningIntake {
  /** What is stored per provider for responses outside this oracle's samples. */
  private static final long UNACKNOWLEDGED_BYTES_MAX = 256L << 20;

  /** Complaints that wait must leave room in the ingress for openings. */
  private static final int COMPLAINTS_MAX = 8;

  private final AuditContext context;
  private final Openings openings;
  private final Reruns reruns;
  private final FollowedWindows windows;

  /** Complaints are anonymous, so their checks get one core at most. */
  private final Object complaintChecks = new Object();

  private final Semaphore complaints = new Semaphore(COMPLAINTS_MAX);

  public OpeningIntake(
      AuditContext context, Openings openings, Reruns reruns, FollowedWindows windows) {
    this.reruns = reruns;
    this.context = context;
    this.openings = openings;
    this.windows = windows;
  }

  /** Stores the opening of a response that this oracle audits, or that a demand selects. */
  public void open(ResponseOpening message) {
    Bytes32 window = Wire.bytes32(message.getWindow());
    Claim claim = Claim.parse(context.domain(), message.getEntry());
    Opening opening = Opening.bind(claim, message);
    Optional<Bytes32> selected = windows.find(window).map(own -> own.selected().get(claim.id()));
    if (selected.filter(claim.response().leaf()::equals).isPresent()) {
      openings.keep(opening, window);
      return;
    }
    authenticate(claim);
    requireDemand(window, claim);
    Optional<Bytes32> acknowledged = windows.acknowledgedIn(claim);
    if (acknowledged.isEmpty()) {
      requireRoom(opening);
    }
    // The caller's window is unproven. It must not decide when a known response is deleted.
    openings.keep(opening, acknowledged.orElse(window));
  }

  private void requireDemand(Bytes32 window, Claim claim) {
    MarketView view = context.view();
    InferenceState.Window state = view.window(window);
    if (view.isOver(window, state)) {
      throw Refusal.invalid("WINDOW_RELEASED", "The window's audits are over.");
    }
    if (state.phase() == InferenceState.Phase.OPEN) {
      for (InferenceState.Demand demand : view.demands(window)) {
        if (view.maySelect(window, state, demand.seed(), claim)) {
          return;
        }
      }
    }
    throw Refusal.notNow(
        "NOT_SELECTED", "Neither a revealed seed nor a demand selects this response.");
  }

  /** Starts a requested audit at once, and returns its result when there is one. */
  public AuditState audit(ResponseOpening message) {
    Claim claim = Claim.parse(context.domain(), message.getEntry());
    InferenceParams params = context.market().params();
    // Without clearance, a provider could use these re-runs to delay its audits until it is paid.
    if (!context.view().rules().waitsForAudits()) {
      throw Refusal.invalid(
          "NOT_SUPPORTED", "This market audits a response only after its commit.");
    }
    new WindowRules(context.domain(), params, context.surcharge(claim.session().model()))
        .checkRequested(claim);
    context.requireFit(claim);
    if (openings.find(claim.response().leaf()).isEmpty()) {
      Opening opening = Opening.bind(claim, message);
      if (context
              .market()
              .session(claim.request().session())
              .balance()
              .compareTo(claim.response().total().max(BigInteger.ONE))
          < 0) {
        throw Refusal.notNow("SESSION_EXHAUSTED", "The session cannot pay for this audit.");
      }
      requireRoom(opening);
      openings.keep(opening, Bytes32.ZERO);
    }
    reruns.request(List.of(claim), each -> RerunQueue.Entry.early(each.response()));
    return openings.result(claim.response());
  }

  /** Stores a response that its device signed and that fails the exact checks. */
  public void complain(ResponseOpening message) {
    Claim claim = Claim.parse(context.domain(), message.getEntry());
    if (claim.request().sealed()) {
      throw Refusal.invalid("SEALED", "Sealed responses are not audited.");
    }
    authenticate(claim);
    Opening opening = Opening.bind(claim, message);
    RequestCodec codec = context.auditor(claim.session().model()).codec();
    switch (check(codec, opening)) {
      case Finding.Accepted _ ->
          throw Refusal.invalid("CHECKS_PASS", "The response passes the exact checks.");
      case Finding.Inconclusive _ ->
          throw Refusal.unavailable(
              "CHECKS_UNDECIDED", "This oracle could not run the exact checks.");
      case Finding.Rejected _ -> keepComplaint(opening);
    }
  }

  private Finding check(RequestCodec codec, Opening opening) {
    if (!complaints.tryAcquire()) {
      throw Refusal.busy("TOO_MANY_COMPLAINTS", "This oracle is checking too many complaints.");
    }
    try {
      synchronized (complaintChecks) {
        return opening.check(codec);
      }
    } finally {
      complaints.release();
    }
  }

  private void keepComplaint(Opening opening) {
    if (windows.acknowledgedIn(opening.claim()).isEmpty()) {
      requireRoom(opening);
    }
    openings.keepComplaint(opening);
    // Looked up after the write, so that a window that arrives meanwhile finds the complaint
    // itself.
    windows
        .acknowledgedIn(opening.claim())
        .flatMap(windows::find)
        .ifPresent(FollowedWindow::onComplaint);
  }

  /** A session on chain shows that the device's provider was bonded when the session opened. */
  private void authenticate(Claim claim) {
    claim.requireDeviceSignature(context.domain());
    long _ = context.view().epoch(claim.request().session());
  }

  /**
   * Samples grow with a provider's sales, and must leave room for its trials and requested audits.
   */
  private boolean isOwnSample(Held held) {
    return windows
        .find(held.window())
        .map(own -> own.selected().get(held.request()))
        .filter(held.leaf()::equals)
        .isPresent();
  }

  private void requireRoom(Opening opening) {
    Claim claim = opening.claim();
    Address provider = context.view().provider(claim.session().device());
    long bytes =
        openings.all().stream()
            .filter(held -> held.provider().equals(provider) && !isOwnSample(held))
            .mapToLong(Held::bytes)
            .sum();
    if (openings.find(claim.response().leaf()).isEmpty()
        && bytes + opening.message().getSerializedSize() > UNACKNOWLEDGED_BYTES_MAX) {
      throw Refusal.busy(
          "TOO_MANY_OPENINGS", "This oracle holds too many openings of this provider.");
    }
  }
}
