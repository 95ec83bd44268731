package network.assay.oracle.models.store;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.oracle.inference.files.FileHashes;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.inference.manifest.ManifestRules;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.inference.workload.Importer;
import network.assay.oracle.inference.workload.Workload;
import network.assay.oracle.models.Workloads;
import network.assay.oracle.models.embeddings.RerankWorkload;
import network.assay.oracle.models.listing.ListingOptions;
import network.assay.oracle.verify.attest.Hashes;

/**
 * Downloads, converts and calibrates a model, and puts its files into the store.
 *
 * <p>Calibration is not exactly repeatable, so results are cached: importing a model again gives
 * the same manifest, and with it the same model id.
 */
public final class ModelImport {
  private static final String NO_MODEL =
      " has no model that Assay can run. It needs a GGUF file, or safetensors weights with"
          + " config.json, tokenizer.json and tokenizer_config.json.";

  private final ModelStore store;
  private final StoreFolder folder;

  public ModelImport(ModelStore store) {
    this.store = store;
    this.folder = store.folder();
  }

  /**
   * Imports a model under its hub id, or under the name of its folder or file.
   *
   * @param source {@code HUB_ID[@REVISION]}, a folder or a GGUF file
   * @param precision empty for the workload's default
   */
  public LocalModel run(String source, Optional<String> precision, Consumer<String> progress) {
    return run(source, precision, Optional.empty(), progress);
  }

  /** Imports a model under a name of the registrar's choice. */
  public LocalModel run(
      String source, Optional<String> precision, Optional<String> name, Consumer<String> progress) {
    try {
      String chosen = name(source, name);
      ModelSource opened = ModelSource.open(source, store.hub(), progress);
      String place = opened.repository().isEmpty() ? source : opened.repository();
      String key = key(place, opened.commit(), precision.orElse(""));
      Manifest manifest =
          folder.exclusively(
              key,
              scratch -> {
                // A commit never changes, but local files do.
                Optional<Manifest> cached =
                    opened.commit().isEmpty() ? Optional.empty() : folder.imported(key);
                if (cached.isPresent()
                    && folder.find(cached.get(), cached.get().files().keySet()).isPresent()) {
                  return cached.get();
                }
                Manifest result =
                    calibrate(draft(opened, chosen, precision, scratch, progress), progress);
                folder.saveImport(key, result);
                return result;
              });
      return store.load(validated(manifest.named(chosen)), progress);
    } catch (IOException e) {
      throw folder.failed(e);
    }
  }

  /**
   * Like {@link #run}, but a chat model on the hub that cannot be converted is calibrated as a
   * checkpoint.
   */
  public Manifest runOrCalibrate(
      String source, Optional<String> name, ListingOptions options, Consumer<String> progress) {
    if (!ModelSource.repository(source).isEmpty()
        && !converts(source, progress)
        && store.checkpoints().isChatModel(source, progress)) {
      progress.accept(
          "The model cannot be converted to GGUF, so it is used as its publisher's checkpoint.");
      return store
          .checkpoints()
          .calibrate(source, options, progress)
          .manifest()
          .named(name(source, name));
    }
    return run(source, Optional.empty(), name, progress).manifest();
  }

  /**
   * Whether an importer accepts the model's small files. A failed download throws, and so decides
   * nothing.
   */
  public boolean converts(String source, Consumer<String> progress) {
    try {
      ModelSource opened = ModelSource.open(source, store.hub(), progress);
      return folder.exclusively(
          key(source, "check"),
          scratch -> {
            for (Workload workload : store.workloads()) {
              if (opened.isAccepted(workload.importer(), scratch.resolve(workload.kind()))) {
                return true;
              }
            }
            return false;
          });
    } catch (IOException e) {
      throw folder.failed(e);
    }
  }

  /** The name that an import will give. Fails at once for a malformed source or name. */
  public static String name(String source, Optional<String> chosen) {
    String repository = ModelSource.repository(source);
    String name =
        chosen.orElseGet(() ->
            repository.isEmpty()
                ? ModelSource.safeName(Path.of(source)).replaceFirst("(?i)\\.gguf$", "")
                : repository);
    ManifestRules.checkName(name, repository);
    return name;
  }

  /** File names may fit several workloads. The first that can convert the model gets it. */
  private LocalModel draft(
      ModelSource source,
      String name,
      Optional<String> precision,
      Path scratch,
      Consumer<String> progress)
      throws IOException {
    List<String> failures = new ArrayList<>();
    for (Workload workload : store.workloads()) {
      try {
        Path own = scratch.resolve(workload.kind());
        List<String> selected =
            source.select(workload.importer(), precision, own.resolve("select"));
        if (!selected.isEmpty()) {
          LocalModel draft = convert(workload, source, selected, precision, own, progress);
          return new LocalModel(draft.manifest().named(name), draft.paths());
        }
      } catch (ModelException e) {
        failures.add(String.valueOf(e.getMessage()));
      }
    }
    throw new ModelException(
        failures.isEmpty()
            ? name + NO_MODEL
            : failures.stream().distinct().collect(Collectors.joining("\n")));
  }

  private LocalModel convert(
      Workload workload,
      ModelSource source,
      List<String> selected,
      Optional<String> precision,
      Path scratch,
      Consumer<String> progress)
      throws IOException {
    Importer importer = workload.importer();

    Path staged = scratch.resolve("source");
    Manifest.Source origin = source.stage(importer, selected, precision, staged);
    Path target = Files.createDirectory(scratch.resolve("target"));
    Importer.Converted converted = importer.convert(staged, selected, precision, target, progress);
    Map<String, ModelFile> files = new HashMap<>();
    for (Map.Entry<String, Path> file : converted.files().entrySet()) {
      files.put(
          file.getKey(),
          FileHashes.describe(String.valueOf(file.getValue().getFileName()), file.getValue()));
    }
    Map<String, Path> paths = new HashMap<>();
    for (Map.Entry<String, ModelFile> file : files.entrySet()) {
      paths.put(
          file.getKey(),
          folder.add(
              Objects.requireNonNull(converted.files().get(file.getKey())),
              file.getValue(),
              scratch));
    }
    Manifest draft =
        new Manifest(
            "",
            workload.kind(),
            converted.precision(),
            converted.contextTokens(),
            origin,
            files,
            converted.settings(),
            Map.of(),
            Map.of());
    folder.confirmOrigin(draft);
    return new LocalModel(draft, paths);
  }

  /** Cached by content, so that other spellings of the same import share one calibration. */
  private Manifest calibrate(LocalModel draft, Consumer<String> progress) throws IOException {
    // Rerankers came later. Their importer must not change the key of any other model's
    // calibration.
    Stream<Workload> importers =
        store.workloads().stream()
            .filter(each ->
                !(each instanceof RerankWorkload) || each.kind().equals(draft.manifest().kind()));
    String key = key(importers, ManifestJson.hash(draft.manifest().named("")).hex());
    return folder.exclusively(
        key,
        _ -> {
          Optional<Manifest> cached = folder.imported(key);
          if (cached.isPresent()) {
            return cached.get();
          }
          Importer importer = Workloads.of(draft.manifest(), store.workloads()).importer();
          Manifest calibrated = validated(importer.calibrate(draft, progress));
          folder.saveImport(key, calibrated);
          return calibrated;
        });
  }

  private static Manifest validated(Manifest manifest) {
    return ManifestJson.parse(ManifestJson.write(manifest));
  }

  /** A cache key that changes with the parts and with any importer's version. */
  private String key(String... parts) {
    return key(store.workloads().stream(), parts);
  }

  private static String key(Stream<Workload> importers, String... parts) {
    Stream<String> versions =
        importers.map(workload -> workload.kind() + " " + workload.importer().version()).sorted();
    String text = Stream.concat(Stream.of(parts), versions).collect(Collectors.joining("\n"));
    return Hashes.sha256Hex(text.getBytes(StandardCharsets.UTF_8));
  }
}
