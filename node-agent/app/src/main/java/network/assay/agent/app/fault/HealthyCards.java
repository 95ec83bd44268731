package network.assay.agent.app.fault;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import network.assay.agent.execute.Gpu;
import network.assay.agent.execute.container.Availability;
import network.assay.agent.execute.container.GpuPool;
import network.assay.agent.gpu.NoGpu;
import network.assay.contracts.protocol.ContainerFeature;

/**
 * Keeps containers from the GPUs that have failed or need maintenance.
 *
 * @param uuids the driver's GPUs when the agent started
 * @param lent the GPUs that jobs have now
 * @param onKubernetes the device plug-in then chooses the GPUs, so none can be withheld alone
 */
public record HealthyCards(
    Availability tested,
    GpuFaults faults,
    List<String> uuids,
    Supplier<Set<String>> lent,
    boolean onKubernetes)
    implements Availability {
  /** After a boot, the driver may only be late, so this fault ends by itself. */
  private static final String NO_DRIVER = "the driver listed no GPU when the agent started";

  /** Also records the jobs' GPUs that vanished while the agent was down. */
  public static HealthyCards atStart(
      Availability tested,
      GpuFaults faults,
      Gpu gpu,
      Supplier<Set<String>> lent,
      boolean onKubernetes) {
    List<String> uuids = gpu.uuids();
    boolean isListReliable = gpu instanceof NoGpu none ? !none.isDriverUpdated() : !uuids.isEmpty();
    if (isListReliable && !onKubernetes) {
      List<String> gone = lent.get().stream().filter(uuid -> !uuids.contains(uuid)).toList();
      faults.lose(gone, uuids.isEmpty() ? NO_DRIVER : "the driver no longer lists the GPU");
    }
    faults.forget(fault -> fault.detail().equals(NO_DRIVER) && uuids.contains(fault.gpu()));
    return new HealthyCards(tested, faults, uuids, lent, onKubernetes);
  }

  @Override
  public Optional<String> withheld(String uuid) {
    if (onKubernetes) {
      return faults.isActive()
          ? Optional.of("a GPU of this node has failed")
          : tested.withheld(uuid);
    }
    // A job's GPU stays in the offer, or the coordinator would subtract a healthy one for that job.
    return faults
        .fault(uuid)
        .or(() -> faults.warnings(uuid).stream().findFirst().map(GpuWarning::detail))
        .filter(_ -> !lent.get().contains(uuid))
        .or(() -> tested.withheld(uuid));
  }

  @Override
  public Optional<String> gpuFault(String uuid) {
    return onKubernetes ? Optional.empty() : faults.fault(uuid);
  }

  @Override
  public boolean hasMemoryFault(String uuid) {
    return faults.of(uuid).anyMatch(GpuFault::persists);
  }

  @Override
  public void awaitGpuCheck() throws InterruptedException {
    if (!uuids.isEmpty()) {
      faults.awaitNextCheck();
    }
  }

  @Override
  public boolean offersContainers() {
    return tested.offersContainers();
  }

  @Override
  public boolean offers(ContainerFeature feature) {
    return tested.offers(feature);
  }

  @Override
  public List<String> failures() {
    return tested.failures();
  }

  @Override
  public void suspect(List<GpuPool.Card> cards) {
    tested.suspect(cards);
  }

  @Override
  public void awaitFirstTest() throws InterruptedException {
    tested.awaitFirstTest();
  }
}
