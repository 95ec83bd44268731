package network.assay.contracts.client.governance.internal;

import java.time.Duration;
import network.assay.contracts.client.governance.Units;

/** The time that users have to react to a proposal. */
public record TimelockDelay(long seconds) {
  public boolean isShort() {
    return seconds < Duration.ofDays(1).toSeconds();
  }

  public String text() {
    return "Governance proposals wait %s in the timelock.".formatted(Units.duration(seconds))
        + (isShort() ? " That is short: the team can change the rules before you can react." : "");
  }
}
