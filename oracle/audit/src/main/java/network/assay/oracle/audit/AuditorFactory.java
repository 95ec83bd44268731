package network.assay.oracle.audit;

import network.assay.oracle.audit.chat.ChatAuditor;
import network.assay.oracle.audit.embeddings.EmbeddingAuditor;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.models.Workloads;
import network.assay.oracle.models.chat.ChatWorkload;
import network.assay.oracle.models.embeddings.EmbeddingsWorkload;
import network.assay.oracle.models.llama.RerunOptions;

/** Opens the auditor for a kind of model. */
public final class AuditorFactory {
  private AuditorFactory() {}

  /** Returns when the model has run once. */
  public static Auditor open(LocalModel model, RerunOptions options) {
    if (Workloads.of(model.manifest()) instanceof ChatWorkload) {
      ChatAuditor.prepare(model);
      return new ChatAuditor(model, options);
    }
    double band = model.manifest().band(Manifest.DISTANCE);
    EmbeddingsWorkload.requireSoundBand(model);
    return EmbeddingsWorkload.open(
        model, options.threads(), (codec, encoder) -> new EmbeddingAuditor(codec, encoder, band));
  }
}
