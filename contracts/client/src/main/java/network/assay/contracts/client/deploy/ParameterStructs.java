package network.assay.contracts.client.deploy;

import network.assay.contracts.bindings.abi.Structs;
import network.assay.contracts.client.assay.CourtParams;
import network.assay.contracts.client.assay.DrawParams;
import network.assay.contracts.client.assay.FundParams;
import network.assay.contracts.client.assay.Governors;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.assay.OracleParams;
import network.assay.contracts.client.assay.RateParams;
import network.assay.contracts.protocol.Address;

/** A plan's parameters as the structs that constructors take, with the unit of each member. */
final class ParameterStructs {
  private ParameterStructs() {}

  static Structs.JobBookParams market(Arguments all, MarketParams p) {
    Arguments a = all.struct("params");
    return new Structs.JobBookParams(
        a.add("lockBps", p.lockBps(), "1/10,000 of the price, stake locked at Accept"),
        a.add("slashBps", p.slashBps(), "1/10,000 of the price, stake taken for FRAUD"),
        a.add("penaltyBps", p.penaltyBps(), "1/10,000 of the price, taken when time ran out"),
        a.add("feeBps", p.feeBps(), "1/10,000 of the provider's pay"),
        a.add(
            "challengeWindowS", p.challengeWindowS(), "seconds from report to finality, at least"),
        a.add("challengeWindowMaxS", p.challengeWindowMaxS(), "seconds, at most"),
        a.add(
            "challengeValue",
            p.challengeValue(),
            "token base units up to which the least window holds"),
        a.add("bucketS", p.bucketS(), "seconds, grain of finality"),
        a.add("reportExtensionS", p.reportExtensionS(), "seconds, once"),
        a.add("retryGraceS", p.retryGraceS(), "seconds"),
        a.add("windowMinS", p.windowMinS(), "seconds, least window of an order"),
        a.add("windowMaxS", p.windowMaxS(), "seconds, greatest window of an order"),
        a.add("orderWindowMaxS", p.orderWindowMaxS(), "seconds from funding to its deadline"),
        a.add("attemptsMaxMax", p.attemptsMaxMax(), "attempts"),
        a.add("compensationCap", p.compensationCap(), "token base units for one job"));
  }

  static Structs.RateBookParams metered(Arguments all, RateParams p) {
    Arguments a = all.struct("params");
    return new Structs.RateBookParams(
        a.add("feeBps", p.feeBps(), "1/10,000 of what a voucher pays"),
        a.add("noticeS", p.noticeS(), "seconds from a consumer's stop to its effect"),
        a.add(
            "closeWindowS",
            p.closeWindowS(),
            "seconds after a job's end in which vouchers and verdicts are taken, at least"),
        a.add("closeWindowMaxS", p.closeWindowMaxS(), "seconds, at most"),
        a.add("closeValue", p.closeValue(), "token base units up to which the least window holds"),
        a.add("windowMinS", p.windowMinS(), "seconds, least time of a job"),
        a.add("windowMaxS", p.windowMaxS(), "seconds, greatest time of a job, top-ups included"),
        a.add(
            "orderWindowMaxS", p.orderWindowMaxS(), "seconds from opening to an order's deadline"));
  }

  static Structs.DisputeCourtParams court(Arguments all, CourtParams p) {
    Arguments a = all.struct("params");
    return new Structs.DisputeCourtParams(
        a.add("answerWindowS", p.answerWindowS(), "seconds for a provider to answer a demand"),
        a.add("voteWindowS", p.voteWindowS(), "seconds for the appeal panel to vote"),
        a.add("graceS", p.graceS(), "seconds beyond both, until a dispute expires"),
        a.add("demandsMax", p.demandsMax(), "demands for openings of one job"),
        a.add("demandBondMin", p.demandBondMin(), "token base units, the first demand's bond"),
        a.add("demandBondBps", p.demandBondBps(), "1/10,000 of the price, if that is more"),
        a.add("challengeBondMin", p.challengeBondMin(), "token base units, a challenge's bond"),
        a.add("challengeBondBps", p.challengeBondBps(), "1/10,000 of the price, if that is more"),
        a.add("forfeitBps", p.forfeitBps(), "1/10,000 of a lost bond that the counterparty gets"),
        a.add("forfeitMax", p.forfeitMax(), "token base units of it, at most"),
        a.add("rewardMax", p.rewardMax(), "token base units out of a slash, for the challenger"),
        a.add("panelDeposit", p.panelDeposit(), "token base units that a named member deposits"),
        a.add("panelPenalty", p.panelPenalty(), "token base units that silence costs any member"));
  }

  static Structs.PanelDrawParams draw(Arguments all, DrawParams p) {
    Arguments a = all.struct("params");
    return new Structs.PanelDrawParams(
        a.add("size", p.size(), "members of a drawn appeal panel"),
        a.add("delayBlocks", p.delayBlocks(), "blocks from a challenge to the one that draws"),
        a.add("ageS", p.ageS(), "seconds for which a candidate had its stake"),
        a.add("randao", p.randao(), "1: the header's RANDAO draws; 0: the block's hash"));
  }

  static Structs.OracleStakeParams oracles(Arguments all, OracleParams p) {
    Arguments a = all.struct("params");
    return new Structs.OracleStakeParams(
        a.add("bondMin", p.bondMin(), "token base units, least stake of a seated oracle's key"),
        a.add("rewardCap", p.rewardCap(), "token base units for the proof of a contradiction"),
        a.add("unbondingDelayS", p.unbondingDelayS(), "seconds until stake may leave"),
        a.add(
            "answersAfterS",
            p.answersAfterS(),
            "seconds from a report until it can no longer be challenged"),
        a.add("bondGraceS", p.bondGraceS(), "seconds for the first committee to stake"),
        a.add("payPeriodS", p.payPeriodS(), "seconds between two payments of oracles"));
  }

  static Structs.InferenceMarketParams inference(Arguments all, InferenceParams p) {
    Arguments a = all.struct("params");
    return new Structs.InferenceMarketParams(
        a.add("bond", p.bond(), "token base units of stake that a provider locks"),
        a.add("holdS", p.holdS(), "seconds that pay waits for audits"),
        a.add("answerS", p.answerS(), "seconds to open responses after a demand"),
        a.add("voteS", p.voteS(), "seconds to wait for a silent oracle"),
        a.add("noticeS", p.noticeS(), "seconds from a session's end to its refund"),
        a.add("sessionMaxS", p.sessionMaxS(), "seconds, longest session"),
        a.add("suspensionS", p.suspensionS(), "seconds that a suspension lasts"),
        a.add("feeBps", p.feeBps(), "1/10,000 of released pay"),
        a.add("auditFactor", p.auditFactor(), "prices of a response that a requested audit costs"));
  }

  static Structs.InferenceMarketFees inferenceFees(Arguments all, InferenceParams.Fees p) {
    Arguments a = all.struct("fees");
    return new Structs.InferenceMarketFees(
        a.add("oracleBps", p.oracleBps(), "1/10,000 of released pay"),
        a.add("coordinatorBps", p.coordinatorBps(), "1/10,000 of released pay"),
        a.add("penaltyMin", p.penaltyMin(), "token base units"));
  }

  static Structs.FeeRouterSplit split(Arguments all, FundParams p) {
    Arguments a = all.struct("split");
    return new Structs.FeeRouterSplit(
        a.add("split.oracleBps", p.oracleBps(), "1/10,000 of fees"),
        a.add("split.insuranceBps", p.insuranceBps(), "1/10,000 of fees"),
        a.add("split.treasuryBps", p.treasuryBps(), "1/10,000 of fees"));
  }

  /** Governance passes these on, and has no view of them. */
  static Structs.GovernanceParams governance(
      Arguments all, Governors p, Address committee, Address rewards) {
    Arguments a = all.withoutViews();
    return new Structs.GovernanceParams(
        a.add("timelockDelayS", p.timelockDelayS(), "seconds that a proposal waits"),
        a.add("rotationDelayS", p.rotationDelayS(), "seconds that a rotation waits"),
        a.add("proposers", p.proposers(), "may propose to the timelock"),
        a.add("rotator", p.rotator(), "may schedule rotations"),
        a.add("emergency", p.emergency(), "may remove an oracle's key and veto rewards at once"),
        a.add("committee", committee),
        a.add("rewards", rewards));
  }
}
