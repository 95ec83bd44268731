package network.assay.contracts.client.deploy;

import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.bindings.abi.OracleCommitteeAbi;
import network.assay.contracts.bindings.abi.StakeManagerAbi;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.ContractReader;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.assay.RateParams;

/**
 * What the chain and the kept contracts allow the new ones. The periods of those contracts are
 * immutable, and were chosen without a liability window.
 *
 * @param overlapS how long a committee stays valid after its rotation
 * @param unbondingDelayS the shortest time for which a provider's stake stays slashable
 * @param answersAfterS how long an oracle's stake stays slashable after its last report
 * @param safeWindowS the shortest window that an honest provider can meet
 */
record UpgradeLimits(long overlapS, long unbondingDelayS, long answersAfterS, long safeWindowS) {
  static UpgradeLimits read(AssayContracts old, ContractReader reader) {
    Deployment at = old.deployment();
    return new UpgradeLimits(
        reader.read(at.committee(), OracleCommitteeAbi.overlapS()),
        reader.read(at.stake(), StakeManagerAbi.unbondingDelayMinS()),
        old.oracleStake().params().answersAfterS(),
        MarketParams.safeWindowS(at.chainId()));
  }

  /**
   * Narrows the bounds on job windows so that they fit.
   *
   * @throws IllegalArgumentException if the plan cannot be made to fit
   */
  DeploymentPlan fit(DeploymentPlan plan) {
    long questionedS = plan.params().challengeWindowMaxS() + plan.court().disputeS();
    requireAtMost("The longest challenge window and dispute", questionedS, answersAfterS);

    long windowMinS = Math.max(plan.params().windowMinS(), safeWindowS);
    MarketParams market = plan.params().withWindows(windowMinS, marketWindowMaxS(plan, windowMinS));
    RateParams rate = plan.rate().withWindowMax(meteredWindowMaxS(plan));
    return plan.withMarkets(market, rate);
  }

  void requireInferenceFits(DeploymentPlan plan) {
    requireAtMost("The periods of \"inference\"", plan.inference().lifeS(), overlapS);
  }

  private long marketWindowMaxS(DeploymentPlan plan, long windowMinS) {
    MarketParams rest = plan.params().withWindows(0, 0);
    long byOverlapS = (overlapS - rest.overlapS()) / 2;
    long byUnbondingS = (unbondingDelayS - 1 - rest.longestJobS() - plan.court().disputeS()) / 3;
    long allowedS = Math.min(plan.params().windowMaxS(), Math.min(byOverlapS, byUnbondingS));
    requireRoom("market", windowMinS, allowedS);
    return allowedS;
  }

  private long meteredWindowMaxS(DeploymentPlan plan) {
    long afterEndS =
        plan.rate().closeWindowMaxS()
            + plan.params().challengeWindowMaxS()
            + plan.court().disputeS()
            + plan.params().liabilityWindowS();
    requireRoom("metered", plan.rate().windowMinS(), overlapS - afterEndS);
    return Math.min(plan.rate().windowMaxS(), overlapS - afterEndS);
  }

  private static void requireRoom(String market, long windowMinS, long allowedS) {
    if (allowedS < windowMinS) {
      throw new IllegalArgumentException(
          ("The kept committee and stake manager leave %d s for a job's window, but %s.windowMinS"
                  + " is %d s. Shorten market.liabilityWindowS.")
              .formatted(Math.max(0, allowedS), market, windowMinS));
    }
  }

  private static void requireAtMost(String what, long seconds, long allowedS) {
    if (seconds > allowedS) {
      throw new IllegalArgumentException(
          "%s add up to %d s, but the kept contracts allow only %d s. Shorten them."
              .formatted(what, seconds, allowedS));
    }
  }

  /** Describes how a fitted plan differs from the one that was asked for. */
  static List<String> changes(DeploymentPlan asked, DeploymentPlan fitted) {
    List<String> changes = new ArrayList<>();
    long minS = fitted.params().windowMinS();
    if (minS > asked.params().windowMinS()) {
      changes.add(
          "market.windowMinS is raised to %d s, which honest providers can meet.".formatted(minS));
    }
    String shortened = "%s.windowMaxS is shortened from %d to %d s to fit the kept contracts.";
    long marketS = fitted.params().windowMaxS();
    if (marketS < asked.params().windowMaxS()) {
      changes.add(shortened.formatted("market", asked.params().windowMaxS(), marketS));
    }
    long meteredS = fitted.rate().windowMaxS();
    if (meteredS < asked.rate().windowMaxS()) {
      changes.add(shortened.formatted("metered", asked.rate().windowMaxS(), meteredS));
    }
    changes.add("The new court cannot penalise a drawn panel member that does not vote.");
    return changes;
  }
}
