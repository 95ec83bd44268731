package network.assay.agent.engines;

import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import network.assay.agent.engines.chat.ChatBackend;
import network.assay.agent.engines.chat.ChatEngine;
import network.assay.agent.engines.chat.Qualification;
import network.assay.agent.engines.chat.QualifiedEngine;
import network.assay.agent.engines.llama.LlamaBackend;
import network.assay.agent.engines.onnx.EmbeddingEngine;
import network.assay.agent.engines.vllm.CheckpointBackend;
import network.assay.agent.engines.vllm.VllmBackend;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.inference.files.FileHashes;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.inference.manifest.ModelKind;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.models.Workloads;
import network.assay.oracle.models.checkpoint.RenderingCodec;
import network.assay.oracle.models.checkpoint.ServeCommand;
import network.assay.oracle.models.embeddings.EmbeddingsWorkload;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the engine for a model. A new chat engine is one {@link ChatBackend}, chosen here. */
public final class Engines {
  private static final Logger LOG = LoggerFactory.getLogger(Engines.class);
  private static final Duration RENDER_TIMEOUT = Duration.ofMinutes(1);

  private Engines() {}

  /** An engine to sell from. A chat engine is ready only while its qualification holds. */
  public static Engine qualified(LocalModel model, EngineOptions options) {
    Engine engine = open(model, options);
    if (!(engine instanceof ChatEngine chat)) {
      return engine;
    }
    // Only the first qualification is skipped. One after a crash or a failed audit still runs.
    AtomicBoolean skips = new AtomicBoolean(hasQualified(chat, options));
    return new QualifiedEngine(
        chat,
        () ->
            skips.getAndSet(false)
                ? Optional.empty()
                : damage(model).or(() -> qualify(model, chat, options)));
  }

  private static boolean hasQualified(ChatEngine engine, EngineOptions options) {
    return options.qualified().isPresent()
        && options
            .qualified()
            .equals(
                engine
                    .profile()
                    .map(profile ->
                        new EngineOptions.Qualified(engine.hardware(), profile.sampler())));
  }

  /** Returns the cause of a refusal. A checkpoint's engine may qualify only for a lower tier. */
  private static Optional<String> qualify(
      LocalModel model, ChatEngine engine, EngineOptions options) {
    if (model.manifest().modelKind().isSealedOnly()) {
      return Qualification.withoutReference(engine);
    }
    Qualification result = Qualification.run(model, engine, options.threads(), Qualification.SHORT);
    if (result.refusal().isEmpty() && result.ratio().isPresent()) {
      engine.sellAt(InferenceTier.ofLabel(result.tier()).orElseThrow());
      LOG.info(
          "The engine of {} has a ratio of {}, and qualifies for the tier {}.",
          result.model(),
          String.format(Locale.ROOT, "%.2f", result.ratio().get()),
          result.tier());
    }
    return result.refusal();
  }

  /** The engine and its reference read the same files, so a comparison would not show damage. */
  private static Optional<String> damage(LocalModel model) {
    for (var file : model.paths().entrySet()) {
      ModelFile listed = model.manifest().files().get(file.getKey());
      try {
        if (listed != null && !FileHashes.matches(file.getValue(), listed)) {
          return Optional.of(
              "The file %s is damaged. Delete it, then drain and restart the agent to fetch it again."
                  .formatted(file.getValue()));
        }
      } catch (IOException e) {
        throw new ModelException("The file " + file.getValue() + " cannot be read.", e);
      }
    }
    return Optional.empty();
  }

  /** An engine whose answers nobody has audited yet. */
  public static Engine open(LocalModel model, EngineOptions options) {
    return kindOf(model).isChat()
        ? chat(model, options)
        : EmbeddingsWorkload.open(
            model,
            options.threads(),
            (codec, encoder) -> new EmbeddingEngine(codec, encoder, options.slots()));
  }

  /** Throws if this version cannot run the model's kind. */
  private static ModelKind kindOf(LocalModel model) {
    return ModelKind.of(Workloads.of(model.manifest()).kind());
  }

  private static ChatEngine checkpoint(LocalModel model, EngineOptions options) {
    Manifest manifest = model.manifest();
    String start = "Start it with: " + ServeCommand.forProvider(manifest);
    ChatServing.Vllm server =
        options
            .chat()
            .vllm()
            .orElseThrow(() ->
                new ModelException(
                    "A checkpoint needs a vLLM server. Give its URL as vllm.url, or to agent init as --vllm. "
                        + start));
    RenderingCodec rendering =
        new RenderingCodec(
            model,
            server.renderer(),
            RENDER_TIMEOUT,
            LOG::info,
            RenderingCodec.Tokenising.ONLY_NEW);
    try {
      return new ChatEngine(rendering, codec -> new CheckpointBackend(manifest, codec, options));
    } catch (ModelException e) {
      throw new ModelException(e.getMessage() + " " + start, e);
    }
  }

  public static ChatEngine chat(LocalModel model, EngineOptions options) {
    if (model.manifest().modelKind().needsOwnEngine()) {
      return checkpoint(model, options);
    }
    return new ChatEngine(
        model,
        codec ->
            options.chat().vllm().isPresent()
                ? new VllmBackend(model.manifest(), codec, options)
                : new LlamaBackend(model, codec, options));
  }
}
