package network.assay.agent.app;

import java.util.List;
import java.util.Optional;
import network.assay.agent.app.cards.SharedGpus;
import network.assay.agent.app.fault.GuardedEngine;
import network.assay.agent.app.fault.MachineHealth;
import network.assay.agent.app.host.LlamaGpus;
import network.assay.agent.app.host.LocalServer;
import network.assay.agent.app.inference.EngineOpener;
import network.assay.agent.execute.Gpu;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineOptions;

/** Opens each model's engine on its own GPUs, and ties its sale to their health. */
record PlacedEngines(
    EngineOpener engines,
    AgentSettings settings,
    Gpu gpu,
    MachineHealth health,
    Optional<SharedGpus> shared)
    implements EngineOpener {
  @Override
  public Engine open(LocalModel model, EngineOptions options) {
    ChatServing chat = settings.gpuPlan(gpu).assign(options.chat());
    Engine engine = engines.open(model, options.with(chat));
    if (health.uuids().isEmpty()) {
      return engine;
    }
    try {
      List<String> cards =
          model.manifest().modelKind().isChat() ? ofChat(model, chat) : ofEmbeddings(engine);
      return new GuardedEngine(engine, () -> health.faultAmong(cards));
    } catch (ModelException e) {
      engine.close();
      throw e;
    }
  }

  /** In doubt, these are all GPUs that the engine could use. */
  private List<String> ofChat(LocalModel model, ChatServing chat) {
    if (chat.vllm().isEmpty()) {
      return new LlamaGpus(gpu.cards(), System.getenv()).usedBy(chat);
    }
    LocalServer server = new LocalServer(chat.vllm().get().url());
    if (chat.gpus().isEmpty() && !LocalServer.of(settings.fixedModels()).contains(server)) {
      // It is remote, or the ledger of cards has just placed it.
      Bytes32 id = ManifestJson.id(model.manifest());
      return shared.map(gpus -> gpus.ask((ledger, _) -> ledger.cardsOf(id))).orElse(List.of());
    }
    return settings.gpuPlan(gpu).ofServer(chat.gpus());
  }

  private List<String> ofEmbeddings(Engine engine) {
    return engine.hardware().startsWith("CPU") ? List.of() : health.uuids();
  }
}
