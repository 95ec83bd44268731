package network.assay.contracts.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.Governors;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.chains.ChainPreset;

/** Values that the contracts accept, but that put honest parties at risk on a public chain. */
final class PlanWarnings {
  private PlanWarnings() {}

  static List<String> of(long chainId, DeploymentPlan plan) {
    List<String> warnings = new ArrayList<>();
    long safeS = MarketParams.safeWindowS(chainId);
    if (safeS == 0) {
      return warnings;
    }
    if (ChainPreset.of(chainId).isEmpty()) {
      warnings.add(
          "This chain has no preset, so its finality is not checked. Every window must outlast it.");
    }
    windowsOf(plan)
        .forEach((key, seconds) -> {
          if (seconds < safeS) {
            warnings.add(
                key
                    + " is "
                    + seconds
                    + " seconds. With 12-second blocks an honest party can miss so short a deadline. Use at least "
                    + safeS
                    + ".");
          }
        });
    Governors who = plan.governors();
    if (who.emergency().isZero() && plan.funds().rootDelayS() <= who.timelockDelayS()) {
      warnings.add(
          "Nobody can veto a reward root in time. Name an account in governance.emergency, or make funds.rootDelayS longer than governance.timelockDelayS.");
    }
    return warnings;
  }

  private static Map<String, Long> windowsOf(DeploymentPlan plan) {
    return new TreeMap<>(
        Map.of(
            "market.windowMinS", plan.params().windowMinS(),
            "market.challengeWindowS", plan.params().challengeWindowS(),
            "market.reportExtensionS", plan.params().reportExtensionS(),
            "market.liabilityWindowS", plan.params().liabilityWindowS(),
            "metered.noticeS", plan.rate().noticeS(),
            "metered.closeWindowS", plan.rate().closeWindowS()));
  }
}
