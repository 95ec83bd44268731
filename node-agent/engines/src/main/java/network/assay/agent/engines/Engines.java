package network.assay.agent.engines;

import network.assay.agent.engines.chat.ChatEngine;
import network.assay.agent.engines.chat.Qualification;
import network.assay.agent.engines.chat.QualifiedEngine;
import network.assay.agent.engines.llama.LlamaBackend;
import network.assay.agent.engines.onnx.EmbeddingEngine;
import network.assay.agent.engines.vllm.VllmBackend;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.models.Workloads;
import network.assay.oracle.models.chat.ChatWorkload;
import network.assay.oracle.models.embeddings.EmbeddingsWorkload;

/** Opens the engine for a model. A new chat engine is one {@link ChatBackend}, chosen here. */
public final class Engines {
  private Engines() {}

  /** An engine to sell from. A chat engine is ready only while its qualification holds. */
  public static Engine qualified(LocalModel model, EngineOptions options) {
    Engine engine = open(model, options);
    return engine instanceof ChatEngine chat
        ? new QualifiedEngine(
            chat,
            () -> Qualification.run(model, chat, options.threads(), Qualification.SHORT).refusal())
        : engine;
  }

  /** An engine whose answers nobody has audited yet. */
  public static Engine open(LocalModel model, EngineOptions options) {
    return Workloads.of(model.manifest()) instanceof ChatWorkload
        ? chat(model, options)
        : EmbeddingsWorkload.open(
            model,
            options.threads(),
            (codec, encoder) -> new EmbeddingEngine(codec, encoder, options.slots()));
  }

  public static ChatEngine chat(LocalModel model, EngineOptions options) {
    return new ChatEngine(
        model,
        codec ->
            options.chat().vllm().isPresent()
                ? new VllmBackend(model.manifest(), codec, options)
                : new LlamaBackend(model, codec, options));
  }
}
