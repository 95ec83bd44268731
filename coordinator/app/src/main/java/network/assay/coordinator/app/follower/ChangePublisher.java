package network.assay.coordinator.app.follower;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobIds;
import network.assay.coordinator.app.store.ChangeNotifier;

/**
 * Collects the job attempts changed by new blocks and notifies all coordinators after the commit.
 */
public final class ChangePublisher implements JobProjection.Changed {
  private final ChangeNotifier notifier;
  private final Set<String> jobs = new HashSet<>();
  private final Set<String> devices = new HashSet<>();

  public ChangePublisher(ChangeNotifier notifier) {
    this.notifier = notifier;
  }

  @Override
  public synchronized void changed(Set<Long> changedJobs, Set<Address> changedDevices) {
    changedJobs.forEach(job -> jobs.add(JobIds.text(job)));
    changedDevices.forEach(device -> devices.add(device.hex()));
  }

  /** Publishes the collected changes. Call it after the database transaction has committed. */
  public synchronized void committed() {
    notifier.publish("device", List.copyOf(devices));
    notifier.publish("job", List.copyOf(jobs));
    devices.clear();
    jobs.clear();
  }
}
