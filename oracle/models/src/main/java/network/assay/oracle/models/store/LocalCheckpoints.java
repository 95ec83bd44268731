package network.assay.oracle.models.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import network.assay.contracts.service.CacheFiles;
import network.assay.oracle.inference.files.DiskSpace;
import network.assay.oracle.inference.files.FileHashes;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.models.hub.Hub;
import network.assay.oracle.models.listing.PublishedFiles;

/**
 * Folders with all files of a checkpoint. The store keeps those that are not on the hub, such as
 * tuned ones.
 */
record LocalCheckpoints(StoreFolder store, Hub hub) {
  /** A folder with all files of any checkpoint. Those from the hub stay in the hub's cache. */
  Path folderOf(Manifest manifest, Consumer<String> progress) throws IOException {
    if (manifest.source().repository().isEmpty()) {
      return pull(manifest, Optional.empty(), progress);
    }
    PublishedFiles files = published(manifest, progress);
    Path folder = store.root().resolve("checkpoints").resolve(ManifestJson.id(manifest).hex());
    Map<String, Path> paths = files.download(hub, progress);
    return CacheFiles.locked(Path.of(folder + ".lock"), () -> link(paths, folder));
  }

  private PublishedFiles published(Manifest manifest, Consumer<String> progress)
      throws IOException {
    Manifest.Source source = manifest.source();
    String place =
        source.repository().isEmpty()
            ? pull(manifest, Optional.empty(), progress).toString()
            : source.repository() + "@" + source.revision();
    PublishedFiles files = PublishedFiles.of(hub, place, progress);
    files.requireListedBy(manifest);
    return files;
  }

  /** See {@link ModelStore#copyCheckpoint}. The result has the paths of the small files. */
  LocalModel copy(Manifest manifest, Path target, Consumer<String> progress) throws IOException {
    PublishedFiles files = published(manifest, progress);
    Set<ModelFile> pinned = new LinkedHashSet<>(manifest.source().files());
    pinned.addAll(files.weights());
    CacheFiles.deleteTree(target);
    DiskSpace.require(
        Files.createDirectories(target), pinned.stream().mapToLong(ModelFile::bytes).sum());
    Map<String, Path> cached = files.download(hub, progress);
    Map<String, Path> small = new HashMap<>();
    for (ModelFile file : pinned) {
      progress.accept("Copying and hashing " + file.path());
      Path copy = target.resolve(file.path());
      copyChecked(Objects.requireNonNull(cached.get(file.path())), copy, file);
      if (!PublishedFiles.isWeights(file)) {
        small.put(file.path(), copy);
      }
    }
    small.put(Manifest.TOKENIZER, target.resolve(manifest.file(Manifest.TOKENIZER).path()));
    return new LocalModel(manifest, small);
  }

  /** Copies only the content, so that the source does not choose who may write to the copy. */
  private static void copyChecked(Path source, Path copy, ModelFile file) throws IOException {
    CacheFiles.createParent(copy);
    try (InputStream in = Files.newInputStream(source)) {
      Files.copy(in, copy);
    }
    if (!FileHashes.matches(copy, file)) {
      throw new ModelException(file.path() + " has another hash than the manifest states.");
    }
  }

  /** Another server may be reading the folder, so a link that still works is kept. */
  private static Path link(Map<String, Path> files, Path folder) throws IOException {
    for (Map.Entry<String, Path> file : files.entrySet()) {
      Path link = folder.resolve(file.getKey());
      if (!Files.exists(link)) {
        Files.deleteIfExists(link);
        CacheFiles.createParent(link);
        Files.createSymbolicLink(link, file.getValue().toRealPath());
      }
    }
    return folder;
  }

  /** Stores all files, and returns a folder with them that vLLM can serve. */
  Path pull(Manifest manifest, Optional<Path> copy, Consumer<String> progress) throws IOException {
    Path folder = store.root().resolve("checkpoints").resolve(ManifestJson.id(manifest).hex());
    for (ModelFile file : manifest.source().files()) {
      if (!PublishedFiles.isSmall(file) && !PublishedFiles.isWeights(file)) {
        throw new ModelException(
            "The file " + file.path() + " is not one that a checkpoint may have.");
      }
      Path stored = file(manifest, file, copy, progress);
      Path link = folder.resolve(file.path());
      if (!Files.isSymbolicLink(link)) {
        Files.createSymbolicLink(link, CacheFiles.createParent(link).relativize(stored));
      }
    }
    PublishedFiles.of(hub, folder.toString(), progress).requireListedBy(manifest);
    return folder;
  }

  /** One checked file: from the store, or else from the copy or the mirror. */
  Path file(Manifest manifest, ModelFile file, Optional<Path> copy, Consumer<String> progress)
      throws IOException {
    return store.exclusively(
        file.sha256(),
        scratch -> {
          if (FileHashes.matches(store.path(file), file)) {
            return store.path(file);
          }
          if (copy.isEmpty() && !hub.hasMirror()) {
            throw noSource(ManifestJson.id(manifest).hex());
          }
          Path found =
              copy.isPresent()
                  ? copy.get().resolve(file.path())
                  : hub.mirrored(file, scratch, progress);
          if (!FileHashes.matches(found, file)) {
            throw new ModelException(
                found + " is missing, or has another hash than the manifest states.");
          }
          return store.add(found, file, scratch);
        });
  }

  static ModelException noSource(String model) {
    return new ModelException(
        "%s was added from local files. Set ASSAY_MODEL_MIRROR to a coordinator that has them, or get them from its registrar and run \"./assay models pull %s --from PATH\"."
            .formatted(model, model));
  }
}
