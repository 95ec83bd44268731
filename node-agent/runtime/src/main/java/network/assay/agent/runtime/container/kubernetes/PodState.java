package network.assay.agent.runtime.container.kubernetes;

import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStateWaiting;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.Optional;

/** Reads the status of a job's pod. */
record PodState(PodStatus status) {

  Optional<String> containerId() {
    return container()
        .map(ContainerStatus::getContainerID)
        .filter(id -> id.matches("containerd://[0-9a-f]{64}"))
        .map(id -> id.substring("containerd://".length()));
  }

  Optional<ContainerStateTerminated> terminated() {
    return state().map(ContainerState::getTerminated);
  }

  boolean hasFailed() {
    return "Failed".equals(status.getPhase());
  }

  /** A job has a deadline, so it does not wait for a full or cordoned node. */
  boolean cannotStart() {
    return hasFailed() || terminated().isPresent() || unschedulable().isPresent();
  }

  String explanation() {
    return Optional.ofNullable(status.getMessage())
        .or(() -> unschedulable().map(PodCondition::getMessage))
        .or(() -> terminated().map(ContainerStateTerminated::getMessage))
        .or(() -> state().map(ContainerState::getWaiting).map(ContainerStateWaiting::getReason))
        .orElse("it is in phase " + status.getPhase());
  }

  private Optional<PodCondition> unschedulable() {
    return status.getConditions().stream()
        .filter(condition -> "Unschedulable".equals(condition.getReason()))
        .findFirst();
  }

  private Optional<ContainerState> state() {
    return container().map(ContainerStatus::getState);
  }

  private Optional<ContainerStatus> container() {
    return status.getContainerStatuses().stream().findFirst();
  }
}
