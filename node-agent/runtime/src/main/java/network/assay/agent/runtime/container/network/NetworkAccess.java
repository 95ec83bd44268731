package network.assay.agent.runtime.container.network;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.NetworkRule;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.container.host.OptIns;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.proxy.EgressPlan;
import network.assay.agent.runtime.proxy.EgressPolicy;
import network.assay.agent.runtime.proxy.EgressProxy;
import network.assay.agent.runtime.proxy.ServedPorts;
import network.assay.agent.runtime.proxy.ServicePort;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.contracts.support.AtomicWriter;
import org.jspecify.annotations.Nullable;

/**
 * Manages a run's network access: outbound connections to the hosts that its specification lists,
 * and inbound connections to the ports that it serves. Both are closed unless requested.
 */
public final class NetworkAccess implements AutoCloseable {
  private final NetworkRule rule;
  private final Optional<EgressPolicy> policy;
  private final SortedMap<Integer, Integer> serve;
  private final Optional<OpenNetwork> open;
  private final Optional<Overlay> overlay;
  private final Optional<Integer> servicePort;
  private final long serviceBytesPerS;
  private @Nullable EgressProxy proxy;
  private @Nullable ServedPorts served;
  private volatile @Nullable ServicePort service;

  /**
   * Prepares the run's network access without opening it.
   *
   * @param policy the policy for outbound connections, or empty if the provider allows none
   */
  public NetworkAccess(ContainerSpec spec, Optional<EgressPolicy> policy, ContainerHome home) {
    RunFolder folder = RunFolder.of(home.runs(), spec.run());
    this.overlay = spec.cluster().map(terms -> new Overlay(folder, spec, terms));
    this.open =
        home.optIns()
            .network()
            .filter(_ -> spec.options().has(ContainerFeature.OPEN_NETWORK))
            .map(rules -> new OpenNetwork(folder, rules, overlay.isPresent()));
    this.rule = spec.network();
    this.serve = spec.serve();
    this.policy = policy;
    this.servicePort =
        Optional.of(spec.env())
            .filter(_ -> spec.options().has(ContainerFeature.HTTP_SERVICE))
            .map(env -> ServiceTerms.of(env).port());
    this.serviceBytesPerS =
        home.optIns().network().map(OptIns.Network::bytesPerS).orElse(Long.MAX_VALUE);
  }

  public Optional<String> refusal() {
    return rule instanceof NetworkRule.Egress && policy.isEmpty()
        ? Optional.of("This provider allows only network none (containers.egress in agent.json).")
        : Optional.empty();
  }

  /** Writes the container's hosts file, if it may make outbound connections. */
  public void lay(RunFolder folder) throws IOException {
    if (rule instanceof NetworkRule.Egress egress) {
      AtomicWriter.STATE.write(folder.hosts(), EgressPlan.of(egress).hosts());
    }
  }

  /** Opens network access in the network namespace of the container's first process. */
  public void open(long pid) throws SandboxException, IOException, InterruptedException {
    if (open.isPresent()) {
      open.get().open(pid);
    }
    if (overlay.isPresent()) {
      overlay.get().open(pid);
    }
    listen(pid);
  }

  private void listen(long pid) throws IOException, InterruptedException {
    if (rule instanceof NetworkRule.Egress egress) {
      proxy = EgressProxy.open(egress, policy.orElseThrow(), pid);
    }
    if (!serve.isEmpty()) {
      served = ServedPorts.open(serve, pid);
    }
    if (servicePort.isPresent()) {
      service = new ServicePort(pid, servicePort.get(), serviceBytesPerS);
    }
  }

  /** Returns the service's port if the run is a started {@code http-service} rental. */
  public Optional<ServicePort> service() {
    return Optional.ofNullable(service);
  }

  public Optional<Overlay> overlay() {
    return overlay;
  }

  /** Restores network access after an agent restart, if the container is still running. */
  public void reopen(OptionalLong pid) throws InterruptedException {
    try {
      if (pid.isPresent() && refusal().isEmpty()) {
        open.ifPresent(OpenNetwork::follow);
        overlay.ifPresent(network -> network.reopen(pid.getAsLong()));
        listen(pid.getAsLong());
      }
    } catch (IOException e) {
      // Ignore the failure: the container has probably exited. Otherwise it runs without network.
    }
  }

  /** Appends the outbound connections that failed to a run's end message. */
  public String told(String detail) {
    EgressProxy known = proxy;
    String complaint = known == null ? "" : known.complaint();
    return complaint.isEmpty() ? detail : detail + "; " + complaint;
  }

  public List<String> limitsHit() throws SandboxException, IOException, InterruptedException {
    return open.isPresent() ? open.get().limitsHit() : List.of();
  }

  @Override
  public void close() {
    open.ifPresent(OpenNetwork::close);
    service().ifPresent(ServicePort::close);
    EgressProxy known = proxy;
    if (known != null) {
      known.close();
    }
    ServedPorts ports = served;
    if (ports != null) {
      ports.close();
    }
  }
}
