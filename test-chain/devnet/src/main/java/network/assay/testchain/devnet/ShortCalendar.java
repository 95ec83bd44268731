package network.assay.testchain.devnet;

import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.TelemetryParams;

/**
 * Shortened telemetry slots and hours, reward weeks and veto windows, so that a user of a
 * development network sees reports and rewards without waiting.
 */
public record ShortCalendar(long slotS, long hourS, long weekS, long vetoS) {
  public static final ShortCalendar SECONDS = new ShortCalendar(5, 15, 30, 2);
  public static final ShortCalendar MINUTES = new ShortCalendar(10, 60, 180, 10);

  DeploymentPlan applyTo(DeploymentPlan plan) {
    return plan.withTelemetry(new TelemetryParams(slotS, hourS))
        .withFunds(plan.funds().withRewardTimes(weekS, vetoS));
  }
}
