package network.assay.coordinator.app.monitoring;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.governance.internal.Pauses;
import network.assay.contracts.client.governance.internal.TimelockDelay;
import network.assay.coordinator.app.chain.Chain;

/**
 * The pauses and the timelock's delay as last read, so that no probe or page waits for the chain.
 */
public final class GovernanceStatus {
  private final Chain chain;
  private final Optional<Supplier<Long>> delayS;
  private volatile Optional<Pauses> pauses = Optional.empty();
  private volatile Optional<TimelockDelay> delay = Optional.empty();

  public GovernanceStatus(Chain chain, AssayContracts contracts) {
    this.chain = chain;
    this.delayS =
        contracts
            .deployment()
            .find("TimelockController")
            .map(at -> contracts.rpc().watch(List.of(at), contracts.governance()::timelockDelayS));
  }

  public void refresh() {
    delay = delayS.map(each -> new TimelockDelay(each.get()));
    pauses = Optional.of(chain.pauses());
  }

  public Optional<Pauses> pauses() {
    return pauses;
  }

  public Optional<TimelockDelay> delay() {
    return delay;
  }

  /** Never DOWN, because refunds and open sessions still need this coordinator. */
  public HealthReading health() {
    return pauses
        .map(known ->
            known
                .notice()
                .map(HealthReading::degraded)
                .orElse(HealthReading.up("no market is paused")))
        .orElse(HealthReading.degraded("not checked yet"));
  }
}
