package network.assay.agent.app.host;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.ContainerFeature;

/** Runs one test container. */
@FunctionalInterface
public interface Probe {
  /** Why a container with these features and CDI devices failed; empty if it worked. */
  Optional<String> failure(Set<ContainerFeature> features, List<String> devices)
      throws InterruptedException;
}
