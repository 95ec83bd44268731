package network.assay.coordinator.app.agents;

import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobIds;
import network.assay.coordinator.app.orders.Agents;
import network.assay.coordinator.app.store.ChangeNotifier;

/**
 * The agents of all replicas. A metered job cannot open without its device's Accept, so every
 * replica hears of it, and the one that has the agent asks.
 */
public record ReplicaAgents(AssignmentHub hub, ChangeNotifier notifier) implements Agents {
  static final String TOPIC = "ask";

  @Override
  public boolean isConnected(Address device) {
    return hub.isConnected(device);
  }

  @Override
  public boolean reachesMetered(Address device) {
    return true;
  }

  @Override
  public void ask(long jobId) {
    if (JobIds.isMetered(jobId)) {
      notifier.publish(TOPIC, List.of(Long.toString(jobId)));
    } else {
      hub.ask(jobId);
    }
  }
}
