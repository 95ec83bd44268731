package network.assay.oracle.node.inference.audit;

import java.sql.Connection;
import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.InferenceWindow;
import network.assay.contracts.protocol.inference.WindowAck;
import network.assay.contracts.wire.SignedStruct;
import network.assay.contracts.wire.WindowProposal;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.inference.engines.Outage;
import network.assay.oracle.node.inference.engines.SupervisedAuditor;
import network.assay.oracle.node.inference.market.AuditContext;
import network.assay.oracle.node.inference.market.Claim;
import network.assay.oracle.node.store.WindowStore;
import network.assay.oracle.node.store.WindowStore.Acknowledged;

/** Checks proposed windows and acknowledges them. Thread-safe. */
public final class Certifier {
  /**
   * Bounds the storage, polling and demands that one provider can cause without paying for them.
   */
  public static final int UNCOMMITTED_MAX = 256;

  private final AuditContext context;
  private final FollowedWindows windows;
  private final GasRations rations;
  private final Enclaves enclaves;

  public Certifier(
      AuditContext context, FollowedWindows windows, GasRations rations, Enclaves enclaves) {
    this.rations = rations;
    this.context = context;
    this.windows = windows;
    this.enclaves = enclaves;
  }

  /** Returns the signed WindowAck. Its seed and the request ids are durable by then. */
  public SignedStruct certify(WindowProposal proposal) {
    InferenceWindow window = InferenceWindow.fromWords(Wire.words(proposal.getWindow()).words());
    Bytes32 id = window.digest(context.domain());
    Claim.requireSignature(id, proposal.getWindow().getSignature(), window.device(), "window");
    Acknowledged stored =
        windows
            .find(id)
            .map(FollowedWindow::acknowledged)
            .orElseGet(() -> acknowledge(id, window, proposal));
    return Wire.struct(ack(id, stored.seed()), stored.signature());
  }

  private static WindowAck ack(Bytes32 id, Bytes32 seed) {
    return new WindowAck(id, AuditSampling.seedHash(seed));
  }

  private Acknowledged acknowledge(Bytes32 id, InferenceWindow window, WindowProposal proposal) {
    Address provider = admit(window);
    List<Claim> claims =
        new WindowRules(
                context.domain(), context.market().params(), context.surcharge(window.model()))
            .check(
                window, proposal.getEntriesList(), enclaves.accept(window, proposal.getEnclave()));
    SupervisedAuditor auditor = context.auditor(window.model());
    claims.forEach(context::requireFit);
    auditor.outage().ifPresent(outage -> requireServedBefore(outage, claims));
    long chargeableUntilS = checkSessions(window, claims);
    byte[] secret = new byte[Bytes32.SIZE];
    context.platform().random().nextBytes(secret);
    Bytes32 seed = Bytes32.of(secret);
    Signature signature = context.key().sign(ack(id, seed).digest(context.domain()));
    Acknowledged fresh = new Acknowledged(id, provider, seed, signature, chargeableUntilS);
    byte[] encoded =
        WindowProposal.newBuilder()
            .setWindow(Wire.struct(window, Wire.words(proposal.getWindow()).signature()))
            .addAllEntries(claims.stream().map(Claim::entry).toList())
            .build()
            .toByteArray();
    return storeAndFollow(fresh, encoded, claims);
  }

  private Acknowledged storeAndFollow(Acknowledged fresh, byte[] encoded, List<Claim> claims) {
    Bytes32 id = fresh.id();
    Acknowledged stored =
        context
            .store()
            .inTransaction(tx ->
                WindowStore.window(tx, id).orElseGet(() -> insert(tx, fresh, encoded, claims)));
    boolean isNew = stored.seed().equals(fresh.seed());
    // An earlier attempt may have stored the window, and failed before it was followed.
    if (isNew || context.store().inTransaction(tx -> WindowStore.proposal(tx, id)).isPresent()) {
      windows.follow(stored);
    }
    if (isNew) {
      context.metrics().count("inference_windows");
    }
    return stored;
  }

  /**
   * Nothing that was sold during an outage is certified. Earlier sales are, because their sessions
   * could end before the outage does. Their pay is held until their audits have run.
   */
  private static void requireServedBefore(Outage outage, List<Claim> claims) {
    if (claims.stream().map(Claim::request).anyMatch(outage::wasKnownTo)) {
      throw Refusal.unavailable(
          "ENGINE_DOWN", "This oracle cannot audit the model since " + outage.since() + ".");
    }
  }

  /** The checks that cost the same for every window. Returns the device's provider. */
  private Address admit(InferenceWindow window) {
    Address provider = context.view().provider(window.device());
    context.view().requireBond(provider);
    if (!context.isSeated(window.epoch())) {
      throw Refusal.notNow(
          "NOT_SEATED", "This oracle does not sign for epoch " + window.epoch() + ".");
    }
    Auditor _ = context.auditor(window.model());
    // Each window keeps its model loaded, so a provider could otherwise do that for ever.
    if (context.auditors().isRetired(window.model())) {
      throw Refusal.invalid("MODEL_NOT_LOADED", "This oracle no longer certifies that model.");
    }
    // Providers that used up the gas must not stop the others from being paid.
    if (!(rations.hasUsed(provider) ? context.market().hasSpareGas() : context.market().hasGas())) {
      throw Refusal.busy("NO_GAS", "This oracle cannot afford to audit further windows today.");
    }
    if (windows.uncommitted(provider) + rations.demands(provider) >= UNCOMMITTED_MAX) {
      throw Refusal.busy(
          "TOO_MANY_WINDOWS",
          "The provider has "
              + UNCOMMITTED_MAX
              + " windows that are uncommitted, or whose openings were late in the last day.");
    }
    return provider;
  }

  /**
   * Returns the last time at which the window can charge a session. Ended sessions are accepted:
   * the market charges them nothing after their notice, and the other sessions must still pay.
   */
  private long checkSessions(InferenceWindow window, List<Claim> claims) {
    long untilS = 0;
    for (Claim claim : claims) {
      Bytes32 session = claim.request().session();
      if (context.view().epoch(session) != window.epoch()) {
        throw Refusal.invalid(
            "WRONG_EPOCH", "The session " + session + " belongs to another epoch.");
      }
      untilS = Math.max(untilS, claim.chargeableUntilS(context.market().params()));
    }
    if (context.view().nowS() > untilS) {
      throw Refusal.invalid(
          "SESSIONS_EXPIRED", "No session of the window can be charged any more.");
    }
    return untilS;
  }

  private static Acknowledged insert(
      Connection tx, Acknowledged window, byte[] proposal, List<Claim> claims) {
    WindowStore.putWindow(tx, window, proposal);
    for (Claim claim : claims) {
      byte[] response = claim.entry().getResponse().toByteArray();
      if (!WindowStore.putRequest(tx, claim.id(), window.id(), response)) {
        throw Refusal.invalid(
            "REQUEST_REPLAYED", "The request " + claim.id() + " is claimed twice.");
      }
    }
    return window;
  }
}
