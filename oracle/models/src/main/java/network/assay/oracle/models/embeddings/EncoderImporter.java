package network.assay.oracle.models.embeddings;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.workload.Importer;
import network.assay.oracle.models.embeddings.convert.EmbeddingConverter;
import network.assay.oracle.models.embeddings.convert.EncoderKind;

/** Imports an embedding model or a reranker. */
record EncoderImporter(EncoderKind kind) implements Importer {
  @Override
  public List<String> select(List<String> listing, Optional<String> precision) {
    return EmbeddingConverter.select(listing);
  }

  @Override
  public List<String> refine(Path source, List<String> selected) {
    return EncoderKind.of(source, selected) == kind
        ? EmbeddingConverter.refine(source, selected)
        : List.of();
  }

  @Override
  public void check(Path source, List<String> selected, Optional<String> precision) {
    EmbeddingConverter.check(kind, source, selected, precision);
  }

  @Override
  public Converted convert(
      Path source,
      List<String> selected,
      Optional<String> precision,
      Path target,
      Consumer<String> progress) {
    progress.accept("Converting the model to ONNX");
    return EmbeddingConverter.convert(kind, source, selected, precision, target);
  }

  @Override
  public Manifest calibrate(LocalModel model, Consumer<String> progress) {
    return Calibration.run(model, progress);
  }
}
