package network.assay.oracle.models.chat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Importer;
import network.assay.oracle.models.gguf.GgufConversion;
import network.assay.oracle.models.gguf.GgufMetadata;
import network.assay.oracle.models.llama.RerunOptions;

/**
 * Imports a chat model as GGUF. Unquantised weights become a reference for any engine. With a
 * chosen precision, or quantised weights, the manifest has the form of release 0.2.0.
 */
final class ChatImporter implements Importer {
  @Override
  public List<String> select(List<String> listing, Optional<String> precision) {
    return GgufConversion.select(listing, precision);
  }

  @Override
  public int version() {
    return 3;
  }

  @Override
  public void check(Path source, List<String> selected, Optional<String> precision) {
    GgufConversion.check(source, selected, precision);
  }

  @Override
  public Converted convert(
      Path source,
      List<String> selected,
      Optional<String> precision,
      Path target,
      Consumer<String> progress) {
    Converted model = GgufConversion.convert(source, selected, precision, target, progress);
    boolean isReference = precision.isEmpty() && GgufConversion.isUnquantized(model.precision());
    return new Converted(
        model.precision(),
        Math.min(
            model.contextTokens(),
            isReference ? ChatCodec.CONTEXT_TOKENS_MAX : ChatCodec.UNVERSIONED_CONTEXT_TOKENS_MAX),
        model.files(),
        isReference ? referenceSettings(model) : Map.of());
  }

  private static Map<String, String> referenceSettings(Converted model) {
    try {
      Path tokenizer = Objects.requireNonNull(model.files().get(Manifest.TOKENIZER));
      GgufMetadata metadata = GgufMetadata.read(tokenizer);
      String ends =
          Vocabulary.of(metadata).turnEnds().stream()
              .map(String::valueOf)
              .collect(Collectors.joining(" "));
      Map<String, String> settings =
          new HashMap<>(Map.of(Manifest.REFERENCE, "1", ChatCodec.END_TOKENS, ends));
      metadata
          .string("tokenizer.chat_template")
          .flatMap(TraceMarkers::settingFor)
          .ifPresent(markers -> settings.put(TraceMarkers.SETTING, markers));
      return settings;
    } catch (IOException e) {
      throw new ModelException("The tokenizer file cannot be read: " + e, e);
    }
  }

  @Override
  public Optional<Path> tokenizer(Path source, List<String> selected, Path target) {
    return Optional.of(GgufConversion.tokenizer(source, selected, target));
  }

  @Override
  public Manifest calibrate(LocalModel model, Consumer<String> progress) {
    progress.accept("Calibrating: comparing the weights with a 4-bit copy");
    double unit =
        BandUnit.of(model, RerunOptions.cpu(Runtime.getRuntime().availableProcessors() / 2));
    double band = BandUnit.band(unit, InferenceTier.FULL);
    return model
        .manifest()
        .calibrated(
            model.manifest().hasReference()
                ? Map.of(Manifest.DISTANCE, unit)
                : Map.of(Manifest.DISTANCE, band, BandUnit.MARGIN, band),
            Map.of("cheaper", "a 4-bit copy has a mean distance of " + unit));
  }
}
