package network.assay.agent.runtime.container.kubernetes;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Where jobs run as pods. Nothing is taken from the environment or from {@code ~/.kube}.
 *
 * @param kubeconfig its current context names the cluster
 * @param node the name of the node that the agent runs on
 * @param containerdSocket of the node's containerd, which receives the verified images
 * @param runtimeClass for pods with GPUs, where the node's default runtime has no GPU support
 * @param busybox a statically linked BusyBox, which supervises the job inside its pod
 */
public record KubernetesSettings(
    Path kubeconfig,
    String namespace,
    String node,
    Path containerdSocket,
    Optional<String> runtimeClass,
    Optional<Path> busybox) {

  Path busyboxProgram() {
    return busybox.orElse(Path.of("/bin/busybox"));
  }
}
