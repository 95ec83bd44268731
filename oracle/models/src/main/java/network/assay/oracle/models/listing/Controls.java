package network.assay.oracle.models.listing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import network.assay.oracle.inference.manifest.AuditMethod;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.hub.Hub;
import network.assay.oracle.verify.attest.Hashes;
import tools.jackson.databind.JsonNode;

/**
 * What a calibration compares besides 4-bit weights and fewer experts.
 *
 * @param isCurrent false to check a listing of release 0.5.0 or earlier by its own rule
 * @param copies the files of published copies, by their names
 */
record Controls(boolean isCurrent, Map<String, Supplier<Map<String, Path>>> copies) {

  /** Refuses an unusable copy before any weights are downloaded. */
  static Controls of(
      Hub hub, PublishedFiles model, ListingOptions options, Consumer<String> progress) {
    Map<String, Supplier<Map<String, Path>>> copies = new LinkedHashMap<>();
    for (String source : options.controls()) {
      PublishedFiles copy = PublishedFiles.of(hub, source, progress);
      if (copy.version().equals(model.version()) || !shape(copy).equals(shape(model))) {
        throw new ModelException(
            "The control "
                + source
                + " must have other weights than the model, and the same architecture, depth and vocabulary.");
      }
      copies.put(nameOf(copy), () -> copy.download(hub, progress));
    }
    return new Controls(true, copies);
  }

  /** The name also keys the calibration's cache, so it changes with a folder's content. */
  private static String nameOf(PublishedFiles copy) {
    return copy.folder().isPresent()
        ? "the local copy "
            + HexFormat.of().formatHex(Hashes.sha256(copy.version().getBytes(UTF_8)), 0, 4)
        : "%.80s@%.8s".formatted(copy.name(), copy.version());
  }

  private static List<JsonNode> shape(PublishedFiles files) {
    JsonNode config = files.json("config.json");
    return List.of(
        config.path("model_type"),
        config.path("num_hidden_layers"),
        config.at("/text_config/num_hidden_layers"),
        files.json(PublishedFiles.TOKENIZER).at("/model/vocab"));
  }

  Controls toCheck(Manifest listed) {
    return new Controls(listed.calibration().containsKey(AuditMethod.CHECKS_PRECISION), copies);
  }

  /** The further controls that are made from the checkpoint's own weights. */
  List<EngineSetup> edited(CalibrationRuns runs) {
    return Stream.of(EngineSetup.FOUR_BIT_EXPERTS, EngineSetup.FEWER_LAYERS)
        .filter(setup -> isCurrent && runs.isChangedBy(setup))
        .toList();
  }

  /** A copy runs on vLLM, which reads more formats than the reference server. */
  List<CalibrationRuns.Run> evaluateCopies(
      CalibrationRuns runs, List<CalibrationRuns.Trace> answers) {
    return copies.entrySet().stream()
        .map(copy ->
            runs.withFiles(copy.getValue())
                .evaluate(
                    new EngineSetup(copy.getKey(), List.of(), Optional.empty(), false), answers))
        .toList();
  }
}
