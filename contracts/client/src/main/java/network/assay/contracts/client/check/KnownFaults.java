package network.assay.contracts.client.check;

import java.math.BigInteger;
import java.time.Instant;
import network.assay.contracts.bindings.abi.AccessManagerAbi;
import network.assay.contracts.bindings.abi.Call;
import network.assay.contracts.bindings.abi.DisputeCourtAbi;
import network.assay.contracts.bindings.abi.InferenceMarketAbi;
import network.assay.contracts.bindings.abi.NetworkReportsAbi;
import network.assay.contracts.bindings.abi.RateMarketAbi;
import network.assay.contracts.bindings.abi.RewardDistributorAbi;
import network.assay.contracts.bindings.abi.TokenVaultAbi;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CheckResult;
import network.assay.contracts.client.assay.ContractReader;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.FundParams;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.deploy.UpgradeProposals;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.rpc.RpcNode;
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
          at.find("RewardDistributor").ifPresent(this::selfDealing);
          at.find("NetworkReports").ifPresent(this::reports);
          at.find(InferenceCalls.CONTRACT).ifPresent(market -> inferenceMarket(market, FIX));
          at.find(InferenceCalls.PREVIOUS).ifPresent(this::replacedInferenceMarket);
          if (at.find(AnswerCalls.SECOND_CONTRACT).isEmpty()) {
            at.find(AnswerCalls.CONTRACT).ifPresent(this::onlyAnswerRouter);
          }
          at.find("SignedWithdrawals").ifPresentOrElse(this::withdrawals, this::noWithdrawals);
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

  private void selfDealing(Address rewards) {
    FundParams.selfDealing(
            contracts.fees().oracleBps(), reader.read(rewards, RewardDistributorAbi.emissionBps()))
        .ifPresent(problem ->
            note(
                "known fault (a committee gains from its own orders)",
                problem + " Propose a lower share for the oracles."));
  }

  private void reports(Address reports) {
    if (lacks(reports, NetworkReportsAbi.lastHourOf(1))) {
      note(
          "known fault (a replaced committee still reports)",
          "A replaced committee can post feeds and reward roots until its overlap ends. If you replace one that you distrust, remove f+1 of its keys.");
    }
  }

  private void inferenceMarket(Address market, String remedy) {
    if (lacks(market, InferenceMarketAbi.fees())) {
      note(
          "known fault (inference self-refund)",
          "On the inference market "
              + market
              + ", a provider can refund itself from other consumers' held pay, or delay audits until it is paid; see docs/reference/older-releases.md."
              + remedy);
    } else if (lacks(market, InferenceMarketAbi.bondOf(Address.ZERO))) {
      note(
          "known fault (inference debt)",
          "On the inference market "
              + market
              + ", a provider can withdraw four fifths of its bond while it is in debt, and take the coordinator's fee after a sale; see docs/reference/older-releases.md."
              + remedy);
    }
  }

  private void replacedInferenceMarket(Address market) {
    BigInteger held = contracts.money().ledger(market);
    if (!contracts.money().isRetired(market)) {
      inferenceMarket(market, " Once its providers have moved, propose retire-inference.");
    } else if (held.signum() > 0) {
      inferenceMarket(market, " It is retired, and still holds " + Units.dollars(held) + ".");
    }
  }

  private void onlyAnswerRouter(Address router) {
    fault(
        "lost callbacks",
        "On the answer router %s, whoever delivers an answer can make its callback fail, and it is never repeated."
            .formatted(router));
    fault(
        "order of choices",
        "For the answer router %s, oracles read the choices in one order, so another order can give another DECIDED answer."
            .formatted(router));
  }

  private void noWithdrawals() {
    note("withdrawals", "Consumers need ETH to withdraw their change." + FIX);
  }

  private void withdrawals(Address module) {
    long fromS = reader.read(at.vault(), TokenVaultAbi.moduleOf(module)).activeFrom();
    if (fromS > contracts.rpc().read("the head", RpcNode::head).timestampS()) {
      note(
          "withdrawals",
          "They need ETH until the vault's module delay ends, at %s."
              .formatted(Instant.ofEpochSecond(fromS)));
    }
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
                "They hold %s for jobs in flight or unclaimed funds."
                    .formatted(Units.dollars(held))));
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
