package network.assay.oracle.models.store;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import network.assay.contracts.service.CacheFiles;
import network.assay.oracle.inference.files.FileHashes;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestRules;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.inference.workload.Importer;
import network.assay.oracle.models.hub.Hub;

/**
 * Where a model's published files are: a commit on the hub, a folder or a single file.
 *
 * @param repository empty for local files
 * @param commit empty for local files
 * @param listing relative paths
 * @param fetch finds or downloads a file of the listing
 */
record ModelSource(
    String repository, String commit, List<String> listing, Function<String, Path> fetch) {

  private static final Pattern SETTINGS_FILE = Pattern.compile(".*\\.(json|jinja|txt)");

  /** The hub id in {@code HUB_ID[@REVISION]}; empty if the source is an existing path. */
  static String repository(String source) {
    if (!source.isBlank() && new File(source).exists()) {
      return "";
    }
    String repository = source.split("@", 2)[0];
    if (!ManifestRules.isHubId(repository)) {
      throw new ModelException(
          "\""
              + source
              + "\" is not an existing file or folder, nor a hub id of the form OWNER/NAME[@REVISION].");
    }
    return repository;
  }

  static ModelSource open(String source, Hub hub, Consumer<String> progress) throws IOException {
    String repository = repository(source);
    if (repository.isEmpty()) {
      return local(Path.of(source));
    }
    String[] parts = source.split("@", 2);
    Hub.Snapshot snapshot =
        hub.resolve(repository, parts.length == 2 ? parts[1] : "main", progress);
    return new ModelSource(
        repository,
        snapshot.commit(),
        snapshot.listing(),
        path -> hub.file(repository, snapshot.commit(), path, Long.MAX_VALUE, progress));
  }

  /**
   * The files that a manifest names, on the hub or the mirror. None may be larger than the manifest
   * says.
   */
  static ModelSource pinned(
      Manifest.Source source, Hub hub, Path scratch, Consumer<String> progress) {
    Map<String, Long> sizes =
        source.files().stream().collect(Collectors.toMap(ModelFile::path, ModelFile::bytes));
    return new ModelSource(
        source.repository(),
        source.revision(),
        List.copyOf(sizes.keySet()),
        path ->
            source.repository().isEmpty()
                ? hub.mirrored(
                    source.files().stream()
                        .filter(file -> file.path().equals(path))
                        .findAny()
                        .orElseThrow(),
                    scratch,
                    progress)
                : hub.file(
                    source.repository(),
                    source.revision(),
                    path,
                    sizes.getOrDefault(path, 0L),
                    progress));
  }

  static ModelSource local(Path path) throws IOException {
    Path absolute = path.toAbsolutePath().normalize();
    if (Files.isDirectory(absolute)) {
      return new ModelSource("", "", CacheFiles.list(absolute), absolute::resolve);
    }
    if (!Files.isRegularFile(absolute)) {
      throw new ModelException("There is no file or folder " + path + ".");
    }
    return new ModelSource("", "", List.of(safeName(absolute)), _ -> absolute);
  }

  /** The last part of a path, with only the characters that a manifest allows. */
  static String safeName(Path path) {
    return String.valueOf(path.toAbsolutePath().normalize().getFileName())
        .replaceAll("[^\\w.-]|^\\W", "_");
  }

  /** The files that an importer needs, or none. Its small files are linked into the folder. */
  List<String> select(Importer importer, Optional<String> precision, Path folder)
      throws IOException {
    List<String> selected = importer.select(listing, precision);
    selected.forEach(ModelFile::checkPath);
    linkSmallFiles(selected, folder);
    return selected.isEmpty() ? selected : importer.refine(folder, selected);
  }

  /**
   * Links the selected files into a folder, so that a conversion sees no others and gives the same
   * result on every node. The importer checks the small files before the weights are fetched.
   */
  Manifest.Source stage(
      Importer importer, List<String> selected, Optional<String> precision, Path folder)
      throws IOException {
    selected.forEach(ModelFile::checkPath);
    Files.createDirectories(folder);
    linkSmallFiles(selected, folder);
    importer.check(folder, selected, precision);
    link(selected.stream().filter(SETTINGS_FILE.asMatchPredicate().negate()).toList(), folder);
    List<ModelFile> files = new ArrayList<>();
    for (String path : selected) {
      files.add(FileHashes.describe(path, folder.resolve(path)));
    }
    return new Manifest.Source(repository, commit, files);
  }

  /** Whether the importer would go on to download the weights. */
  boolean isAccepted(Importer importer, Path folder) throws IOException {
    try {
      List<String> selected = select(importer, Optional.empty(), folder.resolve("select"));
      if (!selected.isEmpty()) {
        linkSmallFiles(selected, Files.createDirectories(folder.resolve("source")));
        importer.check(folder.resolve("source"), selected, Optional.empty());
      }
      return !selected.isEmpty();
    } catch (ModelException e) {
      if (e.getCause() instanceof IOException) {
        throw e;
      }
      return false;
    }
  }

  void linkSmallFiles(List<String> selected, Path folder) throws IOException {
    link(selected.stream().filter(SETTINGS_FILE.asMatchPredicate()).toList(), folder);
  }

  private void link(List<String> paths, Path folder) throws IOException {
    for (String path : paths) {
      CacheFiles.createParent(folder.resolve(path));
      Files.createSymbolicLink(folder.resolve(path), fetch.apply(path));
    }
  }
}
