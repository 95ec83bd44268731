package network.assay.agent.runtime.container.kubernetes;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import network.assay.agent.execute.container.SandboxException;

/** The calls to the API server, all within the configured namespace. */
final class Cluster implements AutoCloseable {
  private static final long KUBECONFIG_BYTES_MAX = 1 << 20;
  private static final int RETRIES_MAX = 3;

  private final KubernetesClient client;

  private Cluster(KubernetesClient client) {
    this.client = client;
  }

  static Cluster connect(KubernetesSettings settings) throws SandboxException {
    Config config = config(settings.kubeconfig());
    config.setNamespace(settings.namespace());
    config.setRequestRetryBackoffLimit(RETRIES_MAX);
    var builder = new KubernetesClientBuilder().withHttpClientFactory(new JdkHttpClientFactory());
    return new Cluster(call("connect", () -> builder.withConfig(config).build()));
  }

  /** Reads only this file. Where it names no server, the library would guess one. */
  static Config config(Path file) throws SandboxException {
    if (!Files.isRegularFile(file) || file.toFile().length() > KUBECONFIG_BYTES_MAX) {
      throw new SandboxException("The kubeconfig " + file + " is not a file of at most 1 MiB.");
    }
    Config config;
    try {
      config = Config.fromKubeconfig(file.toFile());
    } catch (RuntimeException _) {
      // The parser's message may quote a token.
      throw new SandboxException(file + " is not a valid kubeconfig.");
    }
    String server = config.getMasterUrl();
    if (server == null
        || !server.matches("https?://.+")
        || server.equals(Config.empty().getMasterUrl())) {
      throw new SandboxException(
          "The kubeconfig " + file + " has no current context with a server's URL.");
    }
    return config;
  }

  Node node(String name) throws SandboxException {
    return call("read the node", () -> Optional.ofNullable(client.nodes().withName(name).get()))
        .orElseThrow(() -> new SandboxException("The cluster has no node " + name + "."));
  }

  void apply(NetworkPolicy policy) throws SandboxException {
    NetworkPolicy _ =
        call(
            "apply the network policy",
            () -> client.resource(policy).fieldManager("assay").forceConflicts().serverSideApply());
  }

  /** The pod as the cluster would admit it. Nothing is created. */
  Pod dryRun(Pod pod) throws SandboxException {
    return call("admit a job's pod", () -> client.resource(pod).dryRun().create());
  }

  Pod create(Pod pod) throws SandboxException {
    return call("create a pod", () -> client.resource(pod).create());
  }

  Optional<Pod> pod(String name) throws SandboxException {
    return call("read a pod", () -> Optional.ofNullable(client.pods().withName(name).get()));
  }

  List<Pod> pods(String label, String value) throws SandboxException {
    return call("list pods", () -> client.pods().withLabel(label, value).list().getItems());
  }

  void delete(String name) throws SandboxException {
    List<?> _ = call("delete a pod", () -> client.pods().withName(name).delete());
  }

  private static <T> T call(String action, Supplier<T> request) throws SandboxException {
    try {
      return request.get();
    } catch (KubernetesClientException e) {
      String reason =
          e.getStatus() != null
              ? e.getStatus().getMessage()
              : String.valueOf(e.getCause() == null ? e.getMessage() : e.getCause());
      throw new SandboxException("Kubernetes failed to " + action + ": " + reason, e);
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
