package network.assay.agent.app.program;

import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.contracts.protocol.program.UnitTask;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.models.hub.Hub;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Derives the manifest of the fine-tuning program for one base model, from a run of that model. */
public record LoraManifests(UnitRunner runner, Hub hub) {
  private static final Pattern MODEL_FILE =
      Pattern.compile(
          "(generation_|tokenizer_)?config\\.json|tokenizer\\.(json|model)|special_tokens_map\\.json|chat_template\\.jinja|model[\\w-]*\\.safetensors(\\.index\\.json)?");

  private static final long GIB = 1L << 30;
  private static final int MEASURING_S = 3_600;

  /** A band is at least this multiple of the largest honest distance. */
  private static final double BAND_MARGIN = 1.5;

  /**
   * Judging a unit takes up to four runs of it, and an oracle may be half as fast as this machine.
   */
  private static final int UNITS_PER_RERUN = 8;

  /** A provider may be slower too, and its job must still end in time. */
  private static final int JOB_TIME_MARGIN = 3;

  /** What {@code main.py measure} reports. */
  record Measured(
      long checkpointBytes,
      double tokensPerSecond,
      long memoryBytes,
      boolean tools,
      List<Map<String, Double>> honest,
      Map<String, Double> skipped) {}

  /** The files of {@code HUB_ID[@REVISION]}. */
  public Manifest.Source source(String model, Consumer<String> progress) {
    String[] parts = model.split("@", 2);
    Hub.Snapshot snapshot = hub.resolve(parts[0], parts.length == 2 ? parts[1] : "main", progress);
    List<ModelFile> files =
        snapshot.listing().stream()
            .filter(MODEL_FILE.asMatchPredicate())
            .map(path -> hub.describe(parts[0], snapshot.commit(), path, progress))
            .toList();
    if (files.stream().noneMatch(file -> file.path().endsWith(".safetensors"))) {
      throw new ModelException(
          parts[0] + " has no weights in safetensors files, so it cannot be fine-tuned.");
    }
    return new Manifest.Source(parts[0], snapshot.commit(), files);
  }

  /** The files of a listed model. Those that its listing names must have the listed hashes. */
  public Manifest.Source source(Manifest listed, Consumer<String> progress) {
    if (listed.source().repository().isEmpty()) {
      throw new ModelException(
          listed.name() + " was listed from local files. A base model must be on the model hub.");
    }
    Manifest.Source source =
        source(listed.source().repository() + "@" + listed.source().revision(), progress);
    for (ModelFile file : listed.source().files()) {
      if (source.files().stream()
          .anyMatch(found -> found.path().equals(file.path()) && !found.equals(file))) {
        throw new ModelException(
            "The hub's %s differs from the listing of %s.".formatted(file.path(), listed.name()));
      }
    }
    return source;
  }

  /**
   * Trains the model for a few units, and sets the limits and bands from what it saw.
   *
   * @param image the manifest that {@code build.sh} wrote, whose limits and bands are the lowest
   *     that a model gets
   */
  public ProgramManifest measure(ProgramManifest image, Manifest.Source source)
      throws IOException, InterruptedException {
    long weightsBytes = source.files().stream().mapToLong(ModelFile::bytes).sum();
    Measured guess =
        new Measured(
            Math.max(image.unitBytesMax(), weightsBytes / 8),
            1,
            3 * weightsBytes + 4 * GIB,
            false,
            List.of(),
            Map.of());
    ProgramManifest draft = manifest(image, source, guess, MEASURING_S);
    JsonNode report =
        runner.report(
            draft,
            "measure",
            new UnitTask(draft.job(0, 1), 0, new TreeMap<>()),
            _ -> InputStream.nullInputStream());
    if (report.has("error")) {
      throw new ModelException(
          "%s could not be trained: %s"
              .formatted(source.repository(), report.path("error").asString()));
    }
    return checked(image, source, JsonMapper.shared().treeToValue(report, Measured.class));
  }

  static ProgramManifest checked(ProgramManifest image, Manifest.Source source, Measured found) {
    ProgramManifest program = manifest(image, source, found, image.rerunS());
    if (found.skipped.entrySet().stream()
        .noneMatch(distance ->
            distance.getValue() > program.bands().getOrDefault(distance.getKey(), 0.0))) {
      throw new ModelException(
          "Re-runs of %s are too noisy to detect a skipped step: it lies %s away, and the bands would be %s."
              .formatted(source.repository(), found.skipped, program.bands()));
    }
    return program;
  }

  private static ProgramManifest manifest(
      ProgramManifest image, Manifest.Source source, Measured found, int rerunS) {
    SortedMap<String, ProgramManifest.MountedFile> files = new TreeMap<>();
    source
        .files()
        .forEach(file ->
            files.put(file.path(), new ProgramManifest.MountedFile(file.sha256(), file.bytes())));
    return new ProgramManifest(
        ProgramManifest.FORMAT_WITH_MODEL,
        "lora:" + source.repository(),
        image.image(),
        image.imageName(),
        image.command(),
        image.mode(),
        image.unitsMax(),
        Math.ceilDiv(found.checkpointBytes * 101 / 100, 1_000_000) * 1_000_000,
        image.inputBytesMax(),
        image.gpus(),
        limits(image.limits(), found),
        rerunS,
        image.feePerOracle(),
        bands(image, found),
        about(image, source, found),
        files);
  }

  private static ContainerJob.Limits limits(ContainerJob.Limits least, Measured found) {
    long memoryBytes =
        Math.max(least.memoryBytes(), Math.ceilDiv(found.memoryBytes * 5 / 4, GIB) * GIB);
    // The measuring run keeps one checkpoint in /tmp.
    long diskBytes = Math.max(least.diskBytes(), 2 * found.checkpointBytes);
    return new ContainerJob.Limits(
        least.cpuMillis(),
        memoryBytes,
        least.pidsMax(),
        diskBytes,
        least.filesMax(),
        least.timeMs(),
        least.logBytesMax());
  }

  private static SortedMap<String, Double> bands(ProgramManifest image, Measured found) {
    SortedMap<String, Double> bands = new TreeMap<>(image.bands());
    found.honest.forEach(unit ->
        unit.forEach((name, distance) ->
            bands.merge(name, (double) Math.round(100 * BAND_MARGIN * distance) / 100, Math::max)));
    return bands;
  }

  private static SortedMap<String, String> about(
      ProgramManifest image, Manifest.Source source, Measured found) {
    SortedMap<String, String> about = new TreeMap<>(image.about());
    about.put("model", source.repository());
    about.put("revision", source.revision());
    about.put("tools", found.tools ? "yes" : "no");
    about.put("tokensPerUnit", rounded(found.tokensPerSecond * image.rerunS() / UNITS_PER_RERUN));
    about.put(
        "tokensPerJob",
        rounded(
            found.tokensPerSecond * (double) image.limits().timeMs() / 1_000 / JOB_TIME_MARGIN));
    return about;
  }

  /** Two digits are all that a timing supports. */
  private static String rounded(double tokens) {
    return BigDecimal.valueOf((long) tokens)
        .round(new MathContext(2, RoundingMode.DOWN))
        .toBigInteger()
        .toString();
  }
}
