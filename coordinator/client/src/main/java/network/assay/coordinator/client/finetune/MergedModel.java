package network.assay.coordinator.client.finetune;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.service.CacheFiles;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.models.chat.BandUnit;
import network.assay.oracle.models.hub.Hub;
import network.assay.oracle.models.listing.BaseDistance;
import network.assay.oracle.models.listing.CheckpointListing;
import network.assay.oracle.models.listing.ListingOptions;
import network.assay.oracle.models.listing.PublishedFiles;
import network.assay.oracle.models.llama.RerunOptions;
import network.assay.oracle.models.store.ModelImport;
import network.assay.oracle.models.store.ModelStore;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A base model with an adapter merged into it, calibrated for audits.
 *
 * @param band the tolerance of its audits, in logits
 */
record MergedModel(Manifest manifest, BaseDistance distance, double band) {
  private static final int EXAMPLES_COMPARED = 8;
  private static final int COMPARED_CHARS_MAX = 600;

  /** Writes the merged files to {@code folder}, and converts them to GGUF. */
  static MergedModel converted(
      FineTuning tuning, Path adapter, Path folder, Consumer<String> progress) throws IOException {
    ModelImport models = new ModelImport(ModelStore.defaults());
    LocalModel base = models.run(tuning.base(), Optional.empty(), progress);
    Manifest.Source source = base.manifest().source();
    Hub hub = new Hub(System.getenv());
    Map<String, Path> files = new TreeMap<>();
    for (ModelFile file : source.files()) {
      files.put(
          file.path(),
          hub.file(source.repository(), source.revision(), file.path(), file.bytes(), progress));
    }
    merge(files, adapter, folder, progress);
    LocalModel tuned = models.run(folder.toString(), Optional.empty(), progress);
    progress.accept("Comparing the tuned model with its base");
    var distance =
        new BaseDistance(
            BandUnit.between(base, tuned, exchanges(tuning.train()), RerunOptions.cpu(0)),
            BandUnit.between(base, tuned, RerunOptions.cpu(0)));
    return new MergedModel(
        tuned.manifest(),
        distance,
        BandUnit.band(tuned.manifest().band(Manifest.DISTANCE), InferenceTier.FULL));
  }

  /** Writes the merged files to {@code folder}, and calibrates them with vLLM as they are. */
  static MergedModel checkpoint(
      FineTuning tuning,
      Path adapter,
      Path folder,
      ListingOptions options,
      Consumer<String> progress)
      throws IOException {
    CheckpointListing listing = ModelStore.defaults().checkpoints();
    PublishedFiles base = PublishedFiles.of(listing.hub(), tuning.base(), progress);
    merge(base.download(listing.hub(), progress), adapter, folder, progress);
    Manifest manifest = listing.calibrate(folder.toString(), options, progress).manifest();
    progress.accept("Comparing the tuned model with its base");
    List<String> questions = exchanges(tuning.train()).stream().map(List::getFirst).toList();
    return new MergedModel(
        manifest,
        listing.compare(folder.toString(), base, questions, options, progress),
        manifest.band(Manifest.DISTANCE));
  }

  /** The last question and answer of the first examples. */
  private static List<List<String>> exchanges(List<String> lines) {
    return lines.stream()
        .limit(EXAMPLES_COMPARED)
        .map(JsonMapper.shared()::readTree)
        .map(MergedModel::exchange)
        .toList();
  }

  private static List<String> exchange(JsonNode example) {
    JsonNode messages = example.path("messages");
    String question = messages.path(messages.size() - 2).path("content").asString("");
    JsonNode last = messages.path(messages.size() - 1);
    String answer = example.path("text").asString(last.path("content").asString(""));
    return Stream.of(
            question.isBlank() ? "Write a text." : question,
            answer.isBlank() ? last.path("tool_calls").toString() + "." : answer)
        .map(text ->
            text.substring(
                0,
                text.offsetByCodePoints(
                    0, Math.min(COMPARED_CHARS_MAX, text.codePointCount(0, text.length())))))
        .toList();
  }

  private static void merge(
      Map<String, Path> base, Path adapter, Path merged, Consumer<String> progress)
      throws IOException {
    progress.accept("Merging the adapter");
    Predicate<String> isWeights = name -> name.endsWith(".safetensors");
    Adapter.requireFits(
        adapter,
        base.entrySet().stream()
            .filter(file -> isWeights.test(file.getKey()))
            .map(Map.Entry::getValue)
            .toList());
    CacheFiles.deleteTree(merged);
    for (Map.Entry<String, Path> file : base.entrySet()) {
      Path to = merged.resolve(file.getKey());
      CacheFiles.createParent(to);
      if (isWeights.test(file.getKey())) {
        Adapter.merge(adapter, file.getValue(), to);
      } else {
        Files.copy(file.getValue(), to);
      }
    }
  }
}
