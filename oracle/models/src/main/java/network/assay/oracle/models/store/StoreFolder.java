package network.assay.oracle.models.store;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.inference.Surcharge;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.support.AtomicWriter;
import network.assay.oracle.inference.files.DiskSpace;
import network.assay.oracle.inference.files.FileHashes;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.verify.attest.Hashes;

/** The layout of the model store on disk. A file gets its name only when it is complete. */
record StoreFolder(Path root) {
  /** Work in an empty scratch folder. */
  interface Job<T> {
    T run(Path scratch) throws IOException;
  }

  /**
   * The model with the files of these roles, if they are intact and known to come from its source.
   */
  Optional<LocalModel> find(Manifest manifest, Set<String> roles) throws IOException {
    if (!Files.exists(originMarker(manifest))) {
      return Optional.empty();
    }
    Map<String, Path> paths = new HashMap<>();
    for (String role : roles) {
      Path path = path(manifest.file(role));
      if (!FileHashes.matches(path, manifest.file(role))) {
        return Optional.empty();
      }
      paths.put(role, path);
    }
    return Optional.of(new LocalModel(manifest, paths));
  }

  /**
   * Records that the manifest's source yields its files and settings. Hashes alone do not show
   * that: a manifest could name a large model as its source and list the files of a small one in
   * this store.
   */
  void confirmOrigin(Manifest manifest) throws IOException {
    if (!Files.exists(originMarker(manifest))) {
      AtomicWriter.CACHE.write(originMarker(manifest), new byte[1]);
    }
  }

  /** Records that the source may carry its hub name. */
  void confirmPublished(Manifest manifest) throws IOException {
    AtomicWriter.CACHE.write(publishedMarker(manifest), new byte[0]);
  }

  /** Release 0.2.0 wrote empty origin markers. Its stored models open without the hub. */
  boolean isPublished(Manifest manifest) throws IOException {
    Path origin = originMarker(manifest);
    return Files.exists(publishedMarker(manifest))
        || (Files.exists(origin) && Files.size(origin) == 0);
  }

  private Path publishedMarker(Manifest manifest) {
    return Path.of(originMarker(manifest) + ".published");
  }

  private Path originMarker(Manifest manifest) {
    Manifest conversion =
        manifest.named("").calibrated(Map.of(), Map.of()).withSurcharge(Surcharge.NONE);
    return root.resolve("origins").resolve(Hashes.sha256Hex(ManifestJson.write(conversion)));
  }

  Path path(ModelFile file) {
    return root.resolve("sha256").resolve(file.sha256());
  }

  /** Stores a file. It is moved if it is in the scratch folder, and otherwise copied. */
  Path add(Path file, ModelFile description, Path scratch) throws IOException {
    Path stored = path(description);
    if (!FileHashes.matches(stored, description)) {
      Path finished = file.toRealPath();
      if (!finished.startsWith(scratch.toRealPath())) {
        DiskSpace.require(scratch, description.bytes());
        finished = scratch.resolve("copy");
        try (OutputStream out = Files.newOutputStream(finished)) {
          Files.copy(file, out);
        }
      }
      AtomicWriter.CACHE.publish(finished, stored);
    }
    return stored;
  }

  /** Runs one job for a key at a time, across processes. Removes what a killed job left behind. */
  <T> T exclusively(String key, Job<T> job) throws IOException {
    Path scratch = root.resolve("tmp").resolve(key);
    return CacheFiles.locked(
        root.resolve("locks").resolve(key),
        () -> {
          CacheFiles.deleteTree(scratch);
          try {
            return job.run(Files.createDirectories(scratch));
          } finally {
            CacheFiles.deleteTree(scratch);
          }
        });
  }

  /** The manifest that an earlier import saved under the key, unless it is damaged. */
  Optional<Manifest> imported(String key) throws IOException {
    try {
      return Optional.of(ManifestJson.parse(Files.readAllBytes(importFile(key))));
    } catch (NoSuchFileException | ModelException absent) {
      return Optional.empty();
    }
  }

  void saveImport(String key, Manifest manifest) throws IOException {
    AtomicWriter.CACHE.write(importFile(key), ManifestJson.write(manifest));
  }

  private Path importFile(String key) {
    return root.resolve("imports").resolve(key + ".json");
  }

  ModelException failed(IOException e) {
    return new ModelException(
        "Cannot put the model into the store " + root + " (ASSAY_MODELS): " + e, e);
  }
}
