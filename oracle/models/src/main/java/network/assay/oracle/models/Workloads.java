package network.assay.oracle.models;

import java.util.List;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.ModelKind;
import network.assay.oracle.inference.workload.Workload;
import network.assay.oracle.models.chat.ChatWorkload;
import network.assay.oracle.models.checkpoint.CheckpointWorkload;
import network.assay.oracle.models.embeddings.EmbeddingsWorkload;
import network.assay.oracle.models.embeddings.RerankWorkload;

/** The kinds of model, in the order in which an import tries them. */
public final class Workloads {
  private static final List<Workload> ALL =
      List.of(
          new EmbeddingsWorkload(),
          new RerankWorkload(),
          new ChatWorkload(),
          new CheckpointWorkload(false),
          new CheckpointWorkload(true),
          new CheckpointWorkload(ModelKind.SEALED_CHECKPOINT),
          new CheckpointWorkload(ModelKind.SEALED_VISION_CHECKPOINT));

  private Workloads() {}

  public static List<Workload> all() {
    return ALL;
  }

  public static Workload of(Manifest manifest) {
    return of(manifest, ALL);
  }

  /** The one among the candidates that runs the model. */
  public static Workload of(Manifest manifest, List<Workload> candidates) {
    return candidates.stream()
        .filter(workload -> workload.kind().equals(manifest.kind()))
        .findFirst()
        .orElseThrow(() ->
            new ModelException(
                "The model "
                    + manifest.name()
                    + " is of kind \""
                    + manifest.kind()
                    + "\", which this version cannot run."));
  }
}
