package network.assay.agent.app;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import network.assay.agent.app.host.Failure;
import network.assay.agent.app.host.GpuPlan;
import network.assay.agent.app.host.GpuUse;
import network.assay.agent.app.host.LlamaGpus;
import network.assay.agent.app.host.ModelGpus;
import network.assay.agent.app.host.Probe;
import network.assay.agent.app.host.TestedGpus;
import network.assay.agent.app.host.TestedHost;
import network.assay.agent.app.inference.InferenceConfig;
import network.assay.agent.app.inference.ModelSelection;
import network.assay.agent.execute.Gpu;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.Containers;
import network.assay.agent.execute.container.GpuPool;
import network.assay.agent.runtime.container.SelfTest;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.oracle.inference.manifest.ModelException;

/** The sandbox together with its self-test, for a running agent and for {@code agent check}. */
record ContainerHost(Containers containers, TestedHost tests) implements AutoCloseable {
  /**
   * Runs no test yet.
   *
   * @param state the sandbox's state folder
   * @param selection the listed models that the agent sells; empty if that is unknown
   * @param lent the UUIDs of the GPUs that jobs have now
   * @param onDemand those of the GPUs that models on demand have now
   */
  static ContainerHost of(
      AgentSettings settings,
      Containers opened,
      Path state,
      Gpu gpu,
      Supplier<Optional<ModelSelection>> selection,
      Supplier<Set<String>> lent,
      Supplier<Set<String>> onDemand) {
    Probe probe = new SelfTest(opened.sandbox(), state)::failure;
    // A cluster chooses a pod's GPUs, so no particular one can be tested or withheld.
    boolean inCluster = settings.containers().orElseThrow().kubernetes().isPresent();
    TestedGpus gpus =
        new TestedGpus(
            probe,
            inCluster ? GpuPool.none() : opened.cards(),
            new GpuUse(
                    gpu,
                    inCluster ? Map.of() : reserved(settings, gpu, opened),
                    new ModelGpus(
                        settings.gpuPlan(gpu),
                        settings.fixedModels(),
                        () -> chatEntries(selection),
                        new LlamaGpus(gpu.cards(), System.getenv())::usedBy),
                    matrixCard(settings),
                    lent)
                .ignoring(onDemand),
            Stream.concat(settings.gpuPlan(gpu).unknown().stream(), unnamed(settings, gpu, opened))
                .toList());
    TestedHost tests = new TestedHost(probe, opened.sandbox().optIns(), gpus);
    return new ContainerHost(opened.with(tests), tests);
  }

  /** The GPUs that are meant for containers, but that no CDI file names. */
  private static Stream<Failure> unnamed(AgentSettings settings, Gpu gpu, Containers opened) {
    return gpu.uuids().stream()
        .filter(uuid -> !uuid.isEmpty() && settings.gpuPlan(gpu).isForContainers(uuid))
        .filter(uuid -> !settings.sellsMatricesOn(gpu.uuids().indexOf(uuid)))
        .filter(uuid -> opened.cards().cards().stream().noneMatch(card -> card.uuid().equals(uuid)))
        .map(uuid ->
            new Failure(
                uuid,
                "containers cannot get it; it needs a CDI name of its own, and no MIG mode",
                "run nvidia-ctk cdi generate as docs/provide/sandbox.md shows, or leave it out of containers.gpus"));
  }

  /** Why containers never get a GPU, by its UUID. */
  private static Map<String, String> reserved(AgentSettings settings, Gpu gpu, Containers opened) {
    GpuPlan plan = settings.gpuPlan(gpu);
    Map<String, String> reasons = new HashMap<>();
    for (String uuid : gpu.uuids()) {
      Optional<GpuPool.Card> named =
          opened.cards().cards().stream().filter(card -> card.uuid().equals(uuid)).findFirst();
      if (!plan.isForContainers(uuid)) {
        reasons.put(uuid, "it is not in containers.gpus");
      } else if (settings.sellsMatricesOn(gpu.uuids().indexOf(uuid))) {
        reasons.put(uuid, "it runs matrix jobs (offer.exactWork)");
      } else if (named.isEmpty()) {
        reasons.put(uuid, "it has no CDI name (nvidia-ctk cdi generate)");
      } else {
        ContainerSpec job =
            AgentContainers.largest(ContainerLimits.small())
                .withDevices(List.of(named.get().device()));
        opened.sandbox().refusal(job).ifPresent(why -> reasons.put(uuid, why));
      }
    }
    return reasons;
  }

  private static OptionalInt matrixCard(AgentSettings settings) {
    if (settings.challenges().isPresent()) {
      return OptionalInt.of(settings.challenges().get().card());
    }
    return settings.offer().exactWork() ? OptionalInt.of(0) : OptionalInt.empty();
  }

  private static Optional<List<InferenceConfig.Model>> chatEntries(
      Supplier<Optional<ModelSelection>> selection) {
    try {
      return selection.get().map(ModelSelection::chatEntries);
    } catch (RpcException | ModelException _) {
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    tests.close();
  }
}
