package network.assay.oracle.models.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Importer;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.ResponseFormat;
import network.assay.oracle.inference.workload.Workload;

/** A workload that only imports: its weights are the text of model.bin in upper case. */
final class ToyWorkload implements Workload, Importer {
  final AtomicInteger conversions = new AtomicInteger();
  final AtomicInteger calibrations = new AtomicInteger();
  int version = 1;

  @Override
  public String kind() {
    return "toy";
  }

  @Override
  public Importer importer() {
    return this;
  }

  @Override
  public int version() {
    return version;
  }

  @Override
  public List<String> select(List<String> listing, Optional<String> precision) {
    return listing.contains("model.bin") ? List.of("config.json", "model.bin") : List.of();
  }

  @Override
  public void check(Path source, List<String> selected, Optional<String> precision) {
    if (source.resolve("config.json").toFile().length() > 2) {
      throw new ModelException("Unsupported architecture.");
    }
  }

  @Override
  public Converted convert(
      Path source,
      List<String> selected,
      Optional<String> precision,
      Path target,
      Consumer<String> progress) {
    conversions.incrementAndGet();
    try {
      Path weights =
          Files.writeString(
              target.resolve("weights"),
              Files.readString(source.resolve("model.bin")).toUpperCase(Locale.ROOT));
      return new Converted(
          precision.orElse("fp32"),
          8,
          Map.of(Manifest.WEIGHTS, weights, Manifest.TOKENIZER, source.resolve("config.json")),
          Map.of());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Like a real calibration, gives another result each time. */
  @Override
  public Manifest calibrate(LocalModel model, Consumer<String> progress) {
    return model
        .manifest()
        .calibrated(Map.of(Manifest.DISTANCE, 0.01 * calibrations.incrementAndGet()), Map.of());
  }

  @Override
  public String route() {
    throw new UnsupportedOperationException();
  }

  @Override
  public RequestCodec openCodec(LocalModel model) {
    throw new UnsupportedOperationException();
  }

  @Override
  public ResponseFormat format(byte[] requestBody, ResponseFormat.Header header) {
    throw new UnsupportedOperationException();
  }
}
