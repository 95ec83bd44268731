package network.assay.agent.app;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Supplier;
import network.assay.agent.app.host.GpuUse;
import network.assay.agent.app.host.Probe;
import network.assay.agent.app.host.TestedGpus;
import network.assay.agent.app.host.TestedHost;
import network.assay.agent.execute.Gpu;
import network.assay.agent.execute.container.Containers;
import network.assay.agent.execute.container.GpuPool;
import network.assay.agent.runtime.container.SelfTest;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.oracle.inference.manifest.ModelException;

/** The sandbox together with its self-test, for a running agent and for {@code agent check}. */
record ContainerHost(Containers containers, TestedHost tests) implements AutoCloseable {
  /**
   * Runs no test yet.
   *
   * @param state the sandbox's state folder
   * @param reserved see {@link GpuPlan#reserved}
   * @param lent the UUIDs of the GPUs that jobs have now
   */
  static ContainerHost of(
      AgentSettings settings,
      Containers opened,
      Path state,
      Gpu gpu,
      Map<String, String> reserved,
      Supplier<Set<String>> lent) {
    Probe probe = new SelfTest(opened.sandbox(), state)::failure;
    // A cluster chooses a pod's GPUs, so no particular one can be tested or withheld.
    boolean inCluster = settings.containers().orElseThrow().kubernetes().isPresent();
    TestedGpus gpus =
        new TestedGpus(
            probe,
            inCluster ? GpuPool.none() : opened.cards(),
            new GpuUse(
                gpu,
                inCluster ? Map.of() : withUnnamed(reserved, gpu, opened.cards()),
                matrixCard(settings),
                lent),
            settings.gpuPlan(gpu).unknown());
    TestedHost tests = new TestedHost(probe, opened.sandbox().optIns(), gpus);
    return new ContainerHost(opened.with(tests), tests);
  }

  private static Map<String, String> withUnnamed(
      Map<String, String> reserved, Gpu gpu, GpuPool named) {
    Map<String, String> reasons = new HashMap<>(reserved);
    for (String uuid : gpu.uuids()) {
      if (named.cards().stream().noneMatch(card -> card.uuid().equals(uuid))) {
        reasons.putIfAbsent(
            uuid, "it had no CDI name when the agent started (nvidia-ctk cdi generate)");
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

  /** The GPUs that containers never get. A model of unknown kind counts as a chat model. */
  static Map<String, String> reserved(
      AgentSettings settings, Gpu gpu, Supplier<List<ListedModel>> listed) {
    return settings
        .gpuPlan(gpu)
        .reserved(
            settings.inference().map(section -> section.resolve().models()).orElse(List.of()),
            name -> mayBeChat(name, listed));
  }

  private static boolean mayBeChat(String name, Supplier<List<ListedModel>> listed) {
    try {
      return ModelCatalog.resolve(listed.get(), name)
          .map(model -> model.manifest().modelKind().isChat())
          .orElse(true);
    } catch (RpcException | ModelException _) {
      return true;
    }
  }

  @Override
  public void close() {
    tests.close();
  }
}
