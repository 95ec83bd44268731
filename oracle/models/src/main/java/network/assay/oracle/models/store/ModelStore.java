package network.assay.oracle.models.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import network.assay.contracts.protocol.inference.Surcharge;
import network.assay.contracts.service.CacheFiles;
import network.assay.oracle.inference.files.DiskSpace;
import network.assay.oracle.inference.files.FileHashes;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.inference.workload.Importer;
import network.assay.oracle.inference.workload.Workload;
import network.assay.oracle.models.Workloads;
import network.assay.oracle.models.chat.ChatWorkload;
import network.assay.oracle.models.hub.Hub;
import network.assay.oracle.models.listing.CheckpointListing;
import network.assay.oracle.models.listing.PublishedFiles;
import network.assay.oracle.models.reference.ReferenceOptions;
import network.assay.oracle.models.reference.ReferenceServer;

/**
 * The model files on this machine, each stored under its SHA-256. Missing or damaged files are
 * rebuilt from the manifest's source. Threads and processes may share a store.
 */
public final class ModelStore {
  private static final ModelStore STANDARD =
      new ModelStore(
          CacheFiles.variable(System.getenv(), "ASSAY_MODELS")
              .map(Path::of)
              .orElse(CacheFiles.cacheHome(System.getenv()).resolve("assay/models")));

  private final StoreFolder folder;
  private final Hub hub;
  private final List<Workload> workloads;

  /** Why a model's source does not yield its files. Callers retry, and a rebuild takes minutes. */
  private final Map<Manifest, String> mismatches = new ConcurrentHashMap<>();

  public ModelStore(Path root, Hub hub, List<Workload> workloads) {
    this.folder = new StoreFolder(root.toAbsolutePath());
    this.hub = hub;
    this.workloads = List.copyOf(workloads);
  }

  /** A store in the given folder, with the hub settings of this process. */
  public ModelStore(Path root) {
    this(root, new Hub(System.getenv()), Workloads.all());
  }

  /** The store in {@code ASSAY_MODELS}, by default {@code ~/.cache/assay/models}. */
  public static ModelStore defaults() {
    return STANDARD;
  }

  /** All files of a model, with every hash checked. May take minutes the first time. */
  public LocalModel load(Manifest manifest, Consumer<String> progress) {
    if (manifest.modelKind().isUsedAsPublished()) {
      List<ModelFile> small =
          manifest.source().files().stream()
              .filter(file -> !PublishedFiles.isWeights(file))
              .toList();
      return loadSmallFiles(manifest, small, progress);
    }
    try {
      requirePublished(manifest);
    } catch (IOException e) {
      throw folder.failed(e);
    }
    return load(
        manifest, manifest.files().keySet(), scratch -> download(manifest, scratch, progress));
  }

  /** Only the tokenizer file. Whether the source yields the weights is left to the oracles. */
  public LocalModel loadTokenizer(Manifest manifest, Consumer<String> progress) {
    ModelFile file = manifest.file(Manifest.TOKENIZER);
    if (manifest.modelKind().isUsedAsPublished()) {
      return loadSmallFiles(manifest, List.of(file), progress);
    }
    try {
      if (folder.exclusively(
          file.sha256(),
          scratch ->
              FileHashes.matches(folder.path(file), file)
                  || downloadTokenizer(manifest, scratch, progress))) {
        return new LocalModel(manifest, Map.of(Manifest.TOKENIZER, folder.path(file)));
      }
    } catch (IOException e) {
      throw folder.failed(e);
    }
    return load(
        manifest, Set.of(Manifest.TOKENIZER), scratch -> download(manifest, scratch, progress));
  }

  /**
   * Like {@link #load}, but from a local copy instead of the hub.
   *
   * @param copy the model's source, or a folder with its converted files under any names. The
   *     operator vouches for the origin of converted files.
   */
  public LocalModel loadFrom(Manifest manifest, Path copy, Consumer<String> progress) {
    return load(
        manifest,
        manifest.files().keySet(),
        scratch -> {
          folder.confirmPublished(manifest);
          ModelSource local = ModelSource.local(copy);
          Map<String, Path> converted = locate(manifest.files(), local);
          if (converted.size() == manifest.files().size()) {
            return converted;
          }
          Map<String, ModelFile> wanted = new HashMap<>();
          manifest.source().files().forEach(file -> wanted.put(file.path(), file));
          Map<String, Path> found = locate(wanted, local);
          ModelSource source =
              new ModelSource(
                  "",
                  "",
                  List.copyOf(wanted.keySet()),
                  path ->
                      Optional.ofNullable(found.get(path))
                          .orElseThrow(() ->
                              new ModelException(
                                  "No file in %s has the hash of %s in the manifest of %s."
                                      .formatted(copy, path, manifest.name()))));
          return rebuild(manifest, source, scratch, progress);
        });
  }

  /**
   * A checkpoint's weights stay with its engine. Its other files are found by their paths in the
   * repository.
   */
  private LocalModel loadSmallFiles(
      Manifest manifest, List<ModelFile> files, Consumer<String> progress) {
    Map<String, Path> paths = new HashMap<>();
    try {
      for (ModelFile file : files) {
        if (!PublishedFiles.isSmall(file)) {
          throw mismatch(
              manifest, "Its source file " + file.path() + " is not one that a renderer reads.");
        }
        Path path =
            manifest.source().repository().isEmpty()
                ? new LocalCheckpoints(folder, hub).file(manifest, file, Optional.empty(), progress)
                : hub.file(
                    manifest.source().repository(),
                    manifest.source().revision(),
                    file.path(),
                    file.bytes(),
                    progress);
        if (!FileHashes.matches(path, file)) {
          throw mismatch(manifest, "The source files have other hashes than the manifest states.");
        }
        paths.put(file.path(), path);
        if (file.equals(manifest.file(Manifest.TOKENIZER))) {
          paths.put(Manifest.TOKENIZER, path);
        }
      }
    } catch (IOException e) {
      throw folder.failed(e);
    }
    return new LocalModel(manifest, paths);
  }

  /**
   * Stores a checkpoint that is not on the hub, and returns the folder for its vLLM.
   *
   * @param copy a folder with its files; without one, they come from the mirror
   */
  public Path pullCheckpoint(Manifest manifest, Optional<Path> copy, Consumer<String> progress) {
    try {
      return new LocalCheckpoints(folder, hub).pull(manifest, copy, progress);
    } catch (IOException e) {
      throw folder.failed(e);
    }
  }

  /**
   * Copies all files of a checkpoint into an emptied folder, and hashes the copies. Whoever can
   * write to this store or to the hub's cache then has no influence on them.
   */
  public LocalModel copyCheckpoint(Manifest manifest, Path target, Consumer<String> progress) {
    try {
      return new LocalCheckpoints(folder, hub).copy(manifest, target, progress);
    } catch (IOException e) {
      throw new ModelException("Cannot copy the checkpoint to " + target + ": " + e, e);
    }
  }

  /** Fetches and checks a checkpoint's weights, and starts a reference server on them. */
  public ReferenceServer startReference(
      Manifest manifest, ReferenceOptions options, int port, Consumer<String> progress) {
    ReferenceServer.requireText(manifest);
    try {
      return new ReferenceServer(
          new LocalCheckpoints(folder, hub).folderOf(manifest, progress), options, port, progress);
    } catch (IOException e) {
      throw folder.failed(e);
    }
  }

  /** Lists checkpoints, and keeps their calibrations in this store. */
  public CheckpointListing checkpoints() {
    return new CheckpointListing(hub, folder.root().resolve("calibrations"));
  }

  private boolean downloadTokenizer(Manifest manifest, Path scratch, Consumer<String> progress)
      throws IOException {
    if (manifest.source().repository().isEmpty()) {
      return false;
    }
    Optional<Path> file =
        new TokenizerDownload(manifest, Workloads.of(manifest, workloads).importer(), hub, progress)
            .into(scratch);
    if (file.isPresent()) {
      Path _ = folder.add(file.get(), manifest.file(Manifest.TOKENIZER), scratch);
    }
    return file.isPresent();
  }

  /** A hub name stands for what the repository's owner published, with no file left out. */
  private void requirePublished(Manifest manifest) throws IOException {
    Manifest.Source source = manifest.source();
    if (!manifest.name().equals(source.repository()) || folder.isPublished(manifest)) {
      return;
    }
    if (!hub.isPublished(source.repository(), source.revision())) {
      throw mismatch(
          manifest,
          "Its commit is not on the repository's main branch, nor a branch or tag. List it under another name with --name.");
    }
    if (manifest.hasReference()
        || source.files().stream()
            .anyMatch(file ->
                file.path().endsWith(".safetensors")
                    && manifest.kind().equals(ChatWorkload.KIND))) {
      List<String> listing = hub.resolve(source.repository(), source.revision(), _ -> {}).listing();
      if (!Workloads.of(manifest, workloads)
          .importer()
          .select(listing, chosenPrecision(manifest))
          .equals(source.files().stream().map(ModelFile::path).toList())) {
        throw mismatch(
            manifest,
            "Its source files are not those that the repository publishes for the model.");
      }
    }
    folder.confirmPublished(manifest);
  }

  private static Optional<String> chosenPrecision(Manifest manifest) {
    return Optional.of(manifest.precision()).filter(_ -> !manifest.hasReference());
  }

  /** Finds files by their content. */
  private static Map<String, Path> locate(Map<String, ModelFile> wanted, ModelSource source)
      throws IOException {
    Map<String, Path> found = new HashMap<>();
    for (Path candidate : source.listing().stream().map(source.fetch()).toList()) {
      for (Map.Entry<String, ModelFile> file : wanted.entrySet()) {
        if (FileHashes.matches(candidate, file.getValue())) {
          found.put(file.getKey(), candidate);
        }
      }
    }
    return found;
  }

  private LocalModel load(
      Manifest manifest, Set<String> roles, StoreFolder.Job<Map<String, Path>> obtain) {
    try {
      Optional<LocalModel> present = folder.find(manifest, roles);
      if (present.isPresent()) {
        return present.get();
      }
      return folder.exclusively(
          manifest.file(Manifest.WEIGHTS).sha256(),
          scratch -> {
            if (folder.find(manifest, roles).isEmpty()) {
              for (Map.Entry<String, Path> file : obtain.run(scratch).entrySet()) {
                Path _ = folder.add(file.getValue(), manifest.file(file.getKey()), scratch);
              }
              folder.confirmOrigin(manifest);
            }
            return folder
                .find(manifest, roles)
                .orElseThrow(() -> new IOException("a file changed while it was copied"));
          });
    } catch (IOException e) {
      throw folder.failed(e);
    }
  }

  private Map<String, Path> download(Manifest manifest, Path scratch, Consumer<String> progress)
      throws IOException {
    if (manifest.source().repository().isEmpty() && !hub.hasMirror()) {
      throw LocalCheckpoints.noSource(manifest.name());
    }
    if (mismatches.containsKey(manifest)) {
      throw new ModelException(mismatches.get(manifest));
    }
    return rebuild(
        manifest, ModelSource.pinned(manifest.source(), hub, scratch, progress), scratch, progress);
  }

  private Map<String, Path> rebuild(
      Manifest manifest, ModelSource source, Path scratch, Consumer<String> progress)
      throws IOException {
    Importer importer = Workloads.of(manifest, workloads).importer();
    Optional<String> precision = chosenPrecision(manifest);
    List<String> selected = manifest.source().files().stream().map(ModelFile::path).toList();
    if (selected.isEmpty()
        || !Set.copyOf(importer.select(selected, precision)).equals(Set.copyOf(selected))) {
      throw mismatch(manifest, "Its source files are not those of a model of its kind.");
    }
    Path staged = scratch.resolve("source");
    if (!source
        .stage(importer, selected, precision, staged)
        .files()
        .equals(manifest.source().files())) {
      throw mismatch(manifest, "The source files have other hashes than the manifest states.");
    }
    DiskSpace.require(
        scratch, manifest.files().values().stream().mapToLong(ModelFile::bytes).sum());
    Path target = Files.createDirectory(scratch.resolve("target"));
    return verified(manifest, importer.convert(staged, selected, precision, target, progress));
  }

  private Map<String, Path> verified(Manifest manifest, Importer.Converted converted)
      throws IOException {
    Map<String, Path> files = converted.files();
    if (!files.keySet().equals(manifest.files().keySet())
        || !converted.precision().equals(manifest.precision())
        || converted.contextTokens() != manifest.contextTokens()
        || !converted.settings().equals(manifest.withSurcharge(Surcharge.NONE).settings())) {
      throw mismatch(
          manifest, "The conversion gives other files or settings than the manifest states.");
    }
    for (Map.Entry<String, Path> file : files.entrySet()) {
      if (!FileHashes.matches(file.getValue(), manifest.file(file.getKey()))) {
        throw mismatch(
            manifest,
            "The converted "
                + file.getKey()
                + " file has another hash than the manifest states. Use the registrar's versions of"
                + " Assay and llama.cpp, or get the converted files and run \"./assay models pull NAME --from FOLDER\".");
      }
    }
    return files;
  }

  private ModelException mismatch(Manifest manifest, String cause) {
    String message = "The model " + manifest.name() + " cannot be rebuilt. " + cause;
    mismatches.put(manifest, message);
    return new ModelException(message);
  }

  StoreFolder folder() {
    return folder;
  }

  Hub hub() {
    return hub;
  }

  /** The workloads that convert a model. */
  List<Workload> workloads() {
    return workloads.stream().filter(Workload::converts).toList();
  }
}
