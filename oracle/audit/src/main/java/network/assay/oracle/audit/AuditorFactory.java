package network.assay.oracle.audit;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import network.assay.oracle.audit.chat.ChatAuditor;
import network.assay.oracle.audit.chat.CheckpointAuditor;
import network.assay.oracle.audit.embeddings.EmbeddingAuditor;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.ModelKind;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.models.Workloads;
import network.assay.oracle.models.embeddings.EmbeddingsWorkload;
import network.assay.oracle.models.llama.RerunOptions;
import network.assay.oracle.models.reference.ReferenceOptions;
import network.assay.oracle.models.reference.ReferenceServer;
import network.assay.oracle.models.store.ModelStore;
import network.assay.oracle.models.vllm.VllmProcess;

/** Opens the auditor for a kind of model. Each method returns when the model has run once. */
public final class AuditorFactory {
  /** What an oracle runs its models on. */
  public interface Engines {
    /** Opens a copy of a model for each of the oracle's workers. */
    Auditor onWorkers(Function<RerunOptions, Auditor> copy);

    /** The server that the operator named for a model that needs its own engine. */
    Optional<ChatServing.Vllm> serverOf(Manifest manifest);

    /** For the reference server that the oracle starts for any other such model. */
    ReferenceOptions reference();

    Consumer<String> progress();
  }

  private AuditorFactory() {}

  public static Auditor open(LocalModel model, Engines engines) {
    Manifest manifest = model.manifest();
    return manifest.modelKind().needsOwnEngine()
        ? checkpoint(model, engines)
        : engines.onWorkers(options -> open(model, options));
  }

  private static Auditor checkpoint(LocalModel model, Engines engines) {
    Manifest manifest = model.manifest();
    Optional<ChatServing.Vllm> attached = engines.serverOf(manifest);
    if (attached.isPresent()) {
      return new CheckpointAuditor(model, attached.get(), engines.progress());
    }
    ReferenceServer own =
        ModelStore.defaults()
            .startReference(
                manifest, engines.reference(), VllmProcess.ANY_PORT, engines.progress());
    try {
      return new CheckpointAuditor(model, own, engines.progress());
    } catch (RuntimeException e) {
      own.close();
      throw e;
    }
  }

  /** Opens one copy of a model that Assay runs itself. */
  public static Auditor open(LocalModel model, RerunOptions options) {
    return switch (ModelKind.of(Workloads.of(model.manifest()).kind())) {
      case SEALED_CHECKPOINT, SEALED_VISION_CHECKPOINT ->
          throw new ModelException(
              model.manifest().name() + " is sold sealed only, so no oracle runs it.");
      case CHAT -> chat(model, options);
      case EMBEDDINGS, RERANK -> encoder(model, options);
      case CHECKPOINT, VISION_CHECKPOINT, UNKNOWN ->
          throw new ModelException(model.manifest().name() + " needs its own engine.");
    };
  }

  private static Auditor chat(LocalModel model, RerunOptions options) {
    ChatAuditor.prepare(model);
    return new ChatAuditor(model, options);
  }

  private static Auditor encoder(LocalModel model, RerunOptions options) {
    double band = model.manifest().band(Manifest.DISTANCE);
    EmbeddingsWorkload.requireSoundBand(model);
    return EmbeddingsWorkload.open(
        model, options.threads(), (codec, encoder) -> new EmbeddingAuditor(codec, encoder, band));
  }
}
