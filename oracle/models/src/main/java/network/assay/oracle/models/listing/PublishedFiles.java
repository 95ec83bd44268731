package network.assay.oracle.models.listing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import network.assay.contracts.service.CacheFiles;
import network.assay.oracle.inference.files.FileHashes;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestRules;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.models.hub.Hub;
import network.assay.oracle.verify.attest.Hashes;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A checkpoint's files at one commit of the hub, or in a folder.
 *
 * @param repository empty for a folder, as is the commit
 * @param small everything that a renderer reads, by relative path
 * @param weights with the hashes that the hub states, so that none has to be downloaded
 * @param folder where the weights are, if not on the hub
 */
public record PublishedFiles(
    String repository,
    String commit,
    Map<String, Path> small,
    List<ModelFile> weights,
    Optional<Path> folder) {
  static final String CONFIG = "config.json";
  static final String TOKENIZER = "tokenizer.json";

  /** Where older versions of NVIDIA's ModelOpt describe their quantisation. */
  private static final String QUANTIZATION = "hf_quant_config.json";

  /** The weights' index is not among them: it can be large, and only an engine reads it. */
  private static final Pattern SMALL =
      Pattern.compile(
          "(config|generation_config|tokenizer|tokenizer_config|special_tokens_map|added_tokens|chat_template|(video_)?preprocessor_config|processor_config)\\.json|(additional_chat_templates/)?[\\w.-]+\\.jinja");

  /** Mistral's repositories hold their weights a second time, in that publisher's own format. */
  private static final Pattern SHARD = Pattern.compile("(?!consolidated)[\\w.+-]+\\.safetensors");

  private static final String INDEX = "model.safetensors.index.json";
  private static final long SMALL_BYTES_MAX = 64 << 20;

  /**
   * Reads a folder, or downloads the small files of {@code HUB_ID[@REVISION]} and looks up its
   * weights.
   */
  public static PublishedFiles of(Hub hub, String source, Consumer<String> progress) {
    return find(hub, source, progress)
        .orElseThrow(() ->
            new ModelException(
                source
                    + " is not a checkpoint that can be listed. It needs safetensors weights, config.json and tokenizer.json. A repository's own code is never run, so a tokenizer that needs it, such as Kimi's tiktoken.model, is not supported."));
  }

  static Optional<PublishedFiles> find(Hub hub, String source, Consumer<String> progress) {
    if (new File(source).isDirectory()) {
      return inFolder(Path.of(source).toAbsolutePath().normalize());
    }
    String[] parts = source.split("@", 2);
    String repository = parts[0];
    if (!ManifestRules.isHubId(repository) || new File(source).exists()) {
      throw new ModelException(
          "A checkpoint is listed from a folder, or from the model hub as OWNER/NAME[@REVISION]. "
              + source
              + " is neither.");
    }
    Hub.Snapshot snapshot =
        hub.resolve(repository, parts.length == 2 ? parts[1] : "main", progress);
    List<String> listing = snapshot.listing();
    if (!hasPublishedWeights(listing)) {
      return Optional.empty();
    }
    Map<String, Path> small =
        smallFiles(
            listing,
            path -> hub.file(repository, snapshot.commit(), path, SMALL_BYTES_MAX, progress));
    return Optional.of(
        new PublishedFiles(
            repository,
            snapshot.commit(),
            small,
            weightPaths(listing)
                .gather(
                    Gatherers.mapConcurrent(
                        8, path -> hub.describe(repository, snapshot.commit(), path, progress)))
                .toList(),
            Optional.empty()));
  }

  private static Optional<PublishedFiles> inFolder(Path folder) {
    try {
      List<String> listing = CacheFiles.list(folder).stream().sorted().toList();
      if (!hasPublishedWeights(listing)) {
        return Optional.empty();
      }
      Map<String, Path> small = smallFiles(listing, folder::resolve);
      List<ModelFile> weights = new ArrayList<>();
      for (String path : weightPaths(listing).toList()) {
        weights.add(FileHashes.describe(path, folder.resolve(path)));
      }
      return Optional.of(new PublishedFiles("", "", small, weights, Optional.of(folder)));
    } catch (IOException e) {
      throw new ModelException("The folder " + folder + " cannot be read: " + e, e);
    }
  }

  private static Map<String, Path> smallFiles(List<String> listing, Function<String, Path> fetch) {
    Map<String, Path> small = new TreeMap<>();
    listing.stream()
        .filter(SMALL.asMatchPredicate())
        .forEach(path -> small.put(path, fetch.apply(path)));
    // vLLM prefers config.json, and existing listings of repositories with both pin only that.
    if (listing.contains(QUANTIZATION) && !new ModelConfig(json(small, CONFIG)).isQuantized()) {
      small.put(QUANTIZATION, fetch.apply(QUANTIZATION));
    }
    return small;
  }

  private static boolean hasPublishedWeights(List<String> listing) {
    return listing.stream().anyMatch(SHARD.asMatchPredicate())
        && listing.containsAll(List.of(CONFIG, TOKENIZER));
  }

  private static Stream<String> weightPaths(List<String> listing) {
    return Stream.concat(
        listing.stream().filter(SHARD.asMatchPredicate()), listing.stream().filter(INDEX::equals));
  }

  public static boolean isWeights(ModelFile file) {
    return SHARD.matcher(file.path()).matches() || file.path().equals(INDEX);
  }

  /**
   * A folder's name is left out, so that a calibration holds no path. Its lister names the model.
   */
  String name() {
    return folder.isPresent() ? "checkpoint" : repository;
  }

  /** Changes with the files' content. */
  String version() {
    return folder.isPresent() ? source().toString() : commit;
  }

  /** Whether a manifest may name this file as a source. Such files are data, and never code. */
  public static boolean isSmall(ModelFile file) {
    return (SMALL.matcher(file.path()).matches() || file.path().equals(QUANTIZATION))
        && file.bytes() <= SMALL_BYTES_MAX;
  }

  /** Without a commit that lists the weights, the manifest must name them too. */
  Manifest.Source source() {
    Stream<ModelFile> unlisted = folder.isPresent() ? weights.stream() : Stream.of();
    return new Manifest.Source(
        repository,
        commit,
        Stream.concat(small.keySet().stream().map(this::describe), unlisted).toList());
  }

  /**
   * A manifest is too small for hundreds of files, so it pins their list, in the format of
   * sha256sum.
   */
  Map<String, ModelFile> roles() {
    byte[] list =
        weights.stream()
            .map(file -> file.sha256() + "  " + file.path() + "\n")
            .collect(Collectors.joining())
            .getBytes(UTF_8);
    return Map.of(
        Manifest.WEIGHTS,
        new ModelFile("weights.sha256", Hashes.sha256Hex(list), list.length),
        Manifest.TOKENIZER,
        describe(TOKENIZER));
  }

  /** Fails unless the manifest pins exactly these files. */
  public void requireListedBy(Manifest manifest) {
    if (!manifest.source().equals(source()) || !manifest.files().equals(roles())) {
      throw new ModelException(
          "The manifest does not pin the files "
              + folder
                  .map(path -> "in " + path)
                  .orElse("that " + repository + " publishes at commit " + commit)
              + ".");
    }
  }

  long weightBytes() {
    return weights.stream().mapToLong(ModelFile::bytes).sum();
  }

  /** All files by relative path. The hub's cache keeps them, and checks their hashes. */
  public Map<String, Path> download(Hub hub, Consumer<String> progress) {
    Map<String, Path> all = new TreeMap<>(small);
    weights.forEach(file ->
        all.put(
            file.path(),
            folder
                .map(path -> path.resolve(file.path()))
                .orElseGet(
                    () -> hub.file(repository, commit, file.path(), file.bytes(), progress))));
    return all;
  }

  public ModelConfig config() {
    return small.containsKey(QUANTIZATION)
        ? new ModelConfig(json(CONFIG), json(QUANTIZATION))
        : new ModelConfig(json(CONFIG));
  }

  /** A missing node if there is no such file. */
  JsonNode json(String path) {
    return json(small, path);
  }

  private static JsonNode json(Map<String, Path> small, String path) {
    try {
      return small.containsKey(path)
          ? JsonMapper.shared().readTree(small.get(path))
          : JsonMapper.shared().missingNode();
    } catch (JacksonException e) {
      throw new ModelException("The checkpoint's " + path + " is not valid JSON.", e);
    }
  }

  /** The text of every chat template. */
  String templates() {
    StringBuilder text = new StringBuilder();
    for (Map.Entry<String, Path> file : small.entrySet()) {
      try {
        text.append(file.getKey().endsWith(".jinja") ? Files.readString(file.getValue()) : "");
      } catch (IOException e) {
        throw new ModelException("The chat template cannot be read: " + e, e);
      }
    }
    Stream.of("tokenizer_config.json", "chat_template.json", "processor_config.json")
        .map(path -> json(path).path("chat_template"))
        .forEach(template ->
            text.append(template.isString() ? template.asString() : template.toString()));
    return text.toString();
  }

  private ModelFile describe(String path) {
    try {
      return FileHashes.describe(path, Objects.requireNonNull(small.get(path)));
    } catch (IOException e) {
      throw new ModelException("The file " + path + " cannot be read: " + e, e);
    }
  }
}
