package network.assay.agent.runtime.container.kubernetes;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSystemInfo;
import io.fabric8.kubernetes.api.model.Quantity;
import java.math.BigDecimal;
import java.util.Optional;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.ContainerSpec;

/**
 * What a node can run, as it was when the agent started.
 *
 * @param knownGpus how many GPUs the agent can identify
 */
record ClusterNode(Node node, int knownGpus) {

  String describe() {
    NodeSystemInfo info = node.getStatus().getNodeInfo();
    return "kubernetes " + info.getKubeletVersion() + " on node " + name();
  }

  /** Why no job can run there. The boot id tells whether the node is this machine. */
  Optional<String> unfit(String bootId) {
    NodeSystemInfo info = node.getStatus().getNodeInfo();
    if (!bootId.equals(info.getBootID())) {
      return Optional.of(
          "Node %s is another machine. Run the agent on the node itself: Kubernetes cannot limit a pod's files or processes."
              .formatted(name()));
    }
    return info.getContainerRuntimeVersion().startsWith("containerd://")
        ? Optional.empty()
        : Optional.of(
            "Node %s runs %s, but the agent can load images only into containerd."
                .formatted(name(), info.getContainerRuntimeVersion()));
  }

  Optional<String> refusal(ContainerSpec spec) {
    ContainerLimits limits = spec.limits();
    return lacks("millicores", limits.cpuMillis(), allocatable("cpu").movePointRight(3))
        .or(() -> lacks("bytes of memory", limits.memoryBytes(), allocatable("memory")))
        .or(() -> spec.devices().isEmpty() ? Optional.empty() : gpuRefusal(spec));
  }

  private Optional<String> gpuRefusal(ContainerSpec spec) {
    for (String device : spec.devices()) {
      if (!device.replace("k8s.device-plugin.", "").startsWith(JobPods.GPU + "=")
          || device.matches(".*=(all|MIG-.*|\\d+:\\d+)")) {
        return Optional.of("A pod can request only whole NVIDIA GPUs, not " + device + ".");
      }
    }
    BigDecimal gpus = allocatable(JobPods.GPU);
    return gpus.longValue() > knownGpus
        ? Optional.of(
            "Node %s announces %s GPUs, but only %s are known. Turn off GPU sharing, or update the CDI file."
                .formatted(name(), gpus.longValue(), knownGpus))
        : lacks(JobPods.GPU, spec.devices().size(), gpus);
  }

  private Optional<String> lacks(String unit, long wanted, BigDecimal available) {
    return wanted <= available.longValue()
        ? Optional.empty()
        : Optional.of(
            "Node %s can allocate %s %s, not %s."
                .formatted(name(), available.longValue(), unit, wanted));
  }

  private BigDecimal allocatable(String resource) {
    Quantity quantity = node.getStatus().getAllocatable().get(resource);
    return quantity == null ? BigDecimal.ZERO : quantity.getNumericalAmount();
  }

  private String name() {
    return node.getMetadata().getName();
  }
}
