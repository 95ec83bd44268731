package network.assay.oracle.node.inference.audit;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.inference.Enclave;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.InferenceWindow;
import network.assay.contracts.protocol.inference.Surcharge;
import network.assay.contracts.protocol.inference.Windows;
import network.assay.contracts.wire.WindowEntry;
import network.assay.oracle.inference.intake.ResponseIntake;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.inference.market.Claim;
import network.assay.oracle.node.inference.market.MarketRules;

/** The checks of a proposed window that need neither chain nor store. */
record WindowRules(Eip712Domain domain, InferenceParams params, Surcharge surcharge) {
  /**
   * Returns the window's claims in order, or throws a refusal.
   *
   * @param enclave the accepted enclave of an attested window
   */
  List<Claim> check(InferenceWindow window, List<WindowEntry> entries, Optional<Enclave> enclave) {
    if (entries.size() > InferenceWindow.COUNT_MAX) {
      throw Refusal.invalid(
          "TOO_LONG", "A window has at most " + InferenceWindow.COUNT_MAX + " responses.");
    }
    List<Claim> claims = entries.stream().map(entry -> Claim.parse(domain, entry)).toList();
    List<InferenceResponse> responses = claims.stream().map(Claim::response).toList();
    InferenceWindow plain =
        Windows.of(
            window.device(), window.model(), window.epoch(), window.attestation(), responses);
    if (!window.equals(plain)
        && !(MarketRules.of(params).waitsForAudits() && window.equals(plain.sampledByBlock()))) {
      throw Refusal.invalid("WRONG_WINDOW", "The window does not follow from its responses.");
    }
    Map<Bytes32, BigInteger> charged = new HashMap<>();
    for (Claim claim : claims) {
      checkTerms(window, claim);
      checkTerms(claim);
      BigInteger sum =
          charged.merge(claim.request().session(), claim.response().total(), BigInteger::add);
      require(
          sum.compareTo(claim.session().budget()) <= 0,
          "OVER_BUDGET",
          claim,
          "exceeds its session's budget");
      checkSignatures(claim, enclave);
    }
    return claims;
  }

  /** The checks of a requested audit that has no window yet. */
  void checkRequested(Claim claim) {
    require(
        claim.request().auditRequested() && !claim.request().sealed(),
        "NOT_REQUESTED",
        claim,
        "has no requested audit");
    checkTerms(claim);
    checkSignatures(claim, Optional.empty());
  }

  private static void checkTerms(InferenceWindow window, Claim claim) {
    InferenceSession session = claim.session();
    require(
        session.device().equals(window.device()) && session.model().equals(window.model()),
        "WRONG_SESSION",
        claim,
        "belongs to a session for another device or model");
    if (claim.request().sealed()) {
      require(
          !window.attestation().equals(Bytes32.ZERO) && !claim.request().auditRequested(),
          "WRONG_SEALING",
          claim,
          "is sealed, which needs an attested window and excludes a requested audit");
    }
  }

  private void checkTerms(Claim claim) {
    claim.require(
        ResponseIntake.checkTerms(
            claim.session(), claim.request(), claim.response(), params, surcharge));
  }

  private void checkSignatures(Claim claim, Optional<Enclave> enclave) {
    WindowEntry entry = claim.entry();
    Claim.requireSignature(
        claim.id(), entry.getRequest().getSignature(), claim.session().signer(), "request");
    claim.requireDeviceSignature(domain);
    enclave.ifPresent(keys ->
        Claim.requireSignature(
            claim.response().digest(domain),
            entry.getEnclaveSignature(),
            keys.signer(),
            "attested response"));
  }

  private static void require(boolean holds, String reason, Claim claim, String problem) {
    if (!holds) {
      throw claim.refusal(new ResponseIntake.Fault(reason, problem));
    }
  }
}
