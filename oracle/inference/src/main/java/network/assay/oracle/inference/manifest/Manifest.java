package network.assay.oracle.inference.manifest;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import network.assay.contracts.protocol.inference.Surcharge;

/**
 * Everything that nodes must agree on to serve and audit a model.
 *
 * @param name the hub id, or a name that the registrar chose for local files
 * @param kind the workload, such as {@code chat} or {@code embeddings}
 * @param precision such as {@code Q8_0} or {@code fp32}
 * @param contextTokens the most tokens of one conversation or one text
 * @param files what the engines load, by role; {@link #WEIGHTS} and {@link #TOKENIZER} are required
 * @param settings defined by the workload
 * @param bands tolerances by check, set by calibration; the one named {@link #DISTANCE} is required
 * @param calibration how the bands were measured, for people
 */
public record Manifest(
    String name,
    String kind,
    String precision,
    int contextTokens,
    Source source,
    Map<String, ModelFile> files,
    Map<String, String> settings,
    Map<String, Double> bands,
    Map<String, String> calibration) {
  public static final String WEIGHTS = "weights";

  /** The only file that a role needs to parse requests and count tokens. */
  public static final String TOKENIZER = "tokenizer";

  public static final String DISTANCE = "distance";

  /** The setting that marks a chat model's weights as the unquantised reference for any engine. */
  public static final String REFERENCE = "reference";

  /** The setting with the model's {@link Surcharge}. */
  public static final String SURCHARGE_PERCENT = "surchargePercent";

  /** The entry of a checkpoint's calibration that says which cheaper models its band rules out. */
  public static final String RULES_OUT = "rulesOut";

  /**
   * The files that were converted.
   *
   * @param repository hub id; empty for local files
   * @param revision commit hash; empty for local files
   */
  public record Source(String repository, String revision, List<ModelFile> files) {
    public Source {
      files = List.copyOf(files);
    }
  }

  public Manifest {
    files = sorted(files);
    settings = sorted(settings);
    bands = sorted(bands);
    calibration = sorted(calibration);
  }

  /** This manifest with the results of a calibration. */
  public Manifest calibrated(Map<String, Double> measuredBands, Map<String, String> method) {
    return new Manifest(
        name, kind, precision, contextTokens, source, files, settings, measuredBands, method);
  }

  public ModelKind modelKind() {
    return ModelKind.of(kind);
  }

  /** This manifest under another name. */
  public Manifest named(String newName) {
    return new Manifest(
        newName, kind, precision, contextTokens, source, files, settings, bands, calibration);
  }

  /** This checkpoint as one for text that is sold only with sealed prompts. */
  public Manifest sealedOnly() {
    String sealed = ModelKind.SEALED_CHECKPOINT.id();
    return new Manifest(
        name, sealed, precision, contextTokens, source, files, settings, Map.of(), calibration);
  }

  /** The same for a checkpoint that reads images, and keeps reading them. */
  public Manifest sealedOnlyWithImages() {
    String sealed = ModelKind.SEALED_VISION_CHECKPOINT.id();
    return new Manifest(
        name, sealed, precision, contextTokens, source, files, settings, Map.of(), calibration);
  }

  /** This manifest with further settings. */
  public Manifest withSettings(Map<String, String> more) {
    Map<String, String> all = new TreeMap<>(settings);
    all.putAll(more);
    return withOnlySettings(all);
  }

  private Manifest withOnlySettings(Map<String, String> all) {
    return new Manifest(
        name, kind, precision, contextTokens, source, files, all, bands, calibration);
  }

  /** The surcharge is the lister's choice. All other settings follow from the model's files. */
  public Manifest withSurcharge(Surcharge surcharge) {
    Map<String, String> all = new TreeMap<>(settings);
    all.compute(
        SURCHARGE_PERCENT,
        (_, _) -> surcharge.isNone() ? null : Integer.toString(surcharge.percent()));
    return withOnlySettings(all);
  }

  public Surcharge surcharge() {
    return new Surcharge(Integer.parseInt(settings.getOrDefault(SURCHARGE_PERCENT, "0")));
  }

  /** This manifest with a shorter context, for local runs that need less memory. */
  public Manifest withContextTokens(int tokens) {
    return new Manifest(name, kind, precision, tokens, source, files, settings, bands, calibration);
  }

  /** If true, the band {@link #DISTANCE} is that of 4-bit weights, and each tier takes a share. */
  public boolean hasReference() {
    return settings.containsKey(REFERENCE);
  }

  public ModelFile file(String role) {
    return required(files, role);
  }

  public String setting(String key) {
    return required(settings, key);
  }

  public double band(String check) {
    return required(bands, check);
  }

  private <T> T required(Map<String, T> values, String key) {
    T value = values.get(key);
    if (value == null) {
      throw new ModelException("The manifest of " + name + " has no \"" + key + "\".");
    }
    return value;
  }

  private static <T> Map<String, T> sorted(Map<String, T> values) {
    return Collections.unmodifiableMap(new TreeMap<>(values));
  }
}
