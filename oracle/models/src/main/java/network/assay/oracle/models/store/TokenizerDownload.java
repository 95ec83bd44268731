package network.assay.oracle.models.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.oracle.inference.files.FileHashes;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.inference.workload.Importer;
import network.assay.oracle.models.gguf.GgufConversion;
import network.assay.oracle.models.hub.Hub;

/** Gets a model's tokenizer file from the hub without its weights. */
record TokenizerDownload(Manifest manifest, Importer importer, Hub hub, Consumer<String> progress) {
  /** The metadata at the start of a GGUF file takes about 10 MB for the largest vocabularies. */
  private static final long GGUF_START_BYTES = 32 << 20;

  /** The file with the manifest's hash, or empty if only a whole conversion can make it. */
  Optional<Path> into(Path scratch) throws IOException {
    Manifest.Source origin = manifest.source();
    ModelFile wanted = manifest.file(Manifest.TOKENIZER);
    ModelSource source = ModelSource.pinned(origin, hub, scratch, progress);
    Optional<Path> file =
        origin.files().stream()
            .filter(published -> published.sha256().equals(wanted.sha256()))
            .findFirst()
            .map(published -> source.fetch().apply(published.path()));
    if (file.isEmpty()) {
      List<String> selected = origin.files().stream().map(ModelFile::path).toList();
      Path staged = scratch.resolve("source");
      source.linkSmallFiles(selected, staged);
      String first = selected.getFirst();
      if (GgufConversion.isGguf(selected)) {
        hub.copyStart(
            origin.repository(), origin.revision(), first, GGUF_START_BYTES, staged.resolve(first));
      }
      file = importer.tokenizer(staged, selected, scratch);
    }
    return file.isPresent() && FileHashes.matches(file.get(), wanted) ? file : Optional.empty();
  }
}
