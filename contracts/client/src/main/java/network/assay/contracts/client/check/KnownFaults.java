package network.assay.contracts.client.check;

import java.math.BigInteger;
import network.assay.contracts.bindings.abi.AccessManagerAbi;
import network.assay.contracts.bindings.abi.Call;
import network.assay.contracts.bindings.abi.DisputeCourtAbi;
import network.assay.contracts.bindings.abi.RateMarketAbi;
import network.assay.contracts.bindings.abi.RewardDistributorAbi;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CheckResult;
import network.assay.contracts.client.assay.ContractReader;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.deploy.UpgradeProposals;
import network.assay.contracts.protocol.Address;

/**
 * Names the faults of released contracts, and what an upgrade leaves of them. A fixed fault is
 * recognised on the chain, by a view that only the fixed contract has. They are notes, because such
 * a deployment still works as it was released.
 */
final class KnownFaults {
  private static final String FIX =
      " To fix it, run: assay deploy --network FILE --upgrade ADDRESS_BOOK --plan";

  private final AssayContracts contracts;
  private final Deployment at;
  private final ContractReader reader;
  private final Findings findings;

  KnownFaults(AssayContracts contracts, ContractReader reader, Findings findings) {
    this.contracts = contracts;
    this.at = contracts.deployment();
    this.reader = reader;
    this.findings = findings;
  }

  void run() {
    findings.guarded(
        "known faults",
        () -> {
          market();
          at.find("RateMarket").ifPresent(this::meteredMarket);
          at.find("DisputeCourt").ifPresent(this::court);
          at.find("RewardDistributor").ifPresent(this::veto);
          at.find("InferenceMarket").ifPresent(this::inferenceMarket);
          if (at.isUpgraded()) {
            leftByUpgrade();
          }
        });
  }

  private void market() {
    MarketParams params = contracts.market().params();
    if (params.liabilityWindowS() > 0) {
      return;
    }
    note(
        "contract version",
        "These contracts predate the liability window and the inference market, as released in"
            + " commit de007ee. Jobs work, with the known faults below.");
    fault(
        "escape from a slash",
        "A provider that is caught can call fail, or delay the verdict past the deadline, and keep"
            + " its stake.");
    fault(
        "short outages are fraud",
        "Oracles must rule before a job's deadline, so an honest provider that is offline until"
            + " then is slashed.");
    if (params.windowMinS() < MarketParams.safeWindowS(at.chainId())) {
      fault(
          "short windows",
          "An order may set windows of %d s, which an honest provider can miss."
              .formatted(params.windowMinS()));
    }
  }

  private void meteredMarket(Address market) {
    if (lacks(market, RateMarketAbi.liableUntil(0))) {
      fault(
          "unbounded top-ups",
          "A consumer can top up a metered job beyond its offer, and lock all of the provider's"
              + " free stake at no cost.");
      fault(
          "escape from a metered slash",
          "A provider can redeem vouchers or close a metered job before a FRAUD verdict, and keep"
              + " its stake.");
    }
  }

  private void court(Address court) {
    if (lacks(court, DisputeCourtAbi.challengeOf(0, 0))) {
      fault(
          "free challenges unseat the panel",
          "If the panel is silent, a groundless challenge costs nothing and unseats its members,"
              + " which ends all appeals.");
      fault(
          "an open case blocks appeals",
          "An accomplice can open a case first, and nobody else can challenge while it is open.");
      fault(
          "an undrawn panel costs the bond",
          "If the panel is not drawn in time, an honest challenger loses its bond.");
    }
  }

  private void veto(Address rewards) {
    String veto = RewardDistributorAbi.VetoCall.TYPE.selector();
    Call<Long> role = AccessManagerAbi.getTargetFunctionRole(rewards, veto);
    if (reader.read(at.place("AccessManager"), role) == 0) {
      fault(
          "late reward veto",
          "Only the timelock can veto a reward root, which may be claimable before that passes.");
    }
  }

  /** Every version of this contract has the fault. */
  private void inferenceMarket(Address market) {
    note(
        "known fault (inference self-refund)",
        "On the inference market "
            + market
            + ", a provider can refund itself from other consumers' held pay, even if every audit"
            + " fails. There is no fix yet. Do not sell inference for real money; see"
            + " docs/trust/THREATS.md.");
  }

  private void leftByUpgrade() {
    note(
        "drawn panels",
        "An upgraded court cannot penalise a drawn member that does not vote, because the kept"
            + " OracleStake obeys only the old PanelDraw.");
    note(
        "insurance cover",
        "The kept InsurancePool covers only jobs of the old markets. A premium for another job can"
            + " be taken back.");
    BigInteger held =
        UpgradeProposals.OLD_MARKETS.stream()
            .map(name -> contracts.money().ledger(at.place(Deployment.PREVIOUS + name)))
            .reduce(BigInteger.ZERO, BigInteger::add);
    findings.add(
        held.signum() == 0
            ? new CheckResult.Accepted("old markets", "all jobs have ended and are paid out")
            : new CheckResult.Noted(
                "old markets",
                "They hold %s token units for jobs in flight or unclaimed funds.".formatted(held)));
  }

  private boolean lacks(Address contract, Call<?> view) {
    return reader.readIfPresent(contract, view).isEmpty();
  }

  private void fault(String name, String description) {
    note("known fault (" + name + ")", description + FIX);
  }

  private void note(String check, String text) {
    findings.add(new CheckResult.Noted(check, text));
  }
}
