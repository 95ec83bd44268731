package network.assay.oracle.models.embeddings.convert;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;

/**
 * The manifest settings of an embedding model.
 *
 * @param dimensions the width of a delivered vector
 * @param vocabulary one more than the largest token id
 * @param steps applied in order to the pooled vector
 * @param prompt put before every text; usually empty
 */
public record Settings(
    int dimensions,
    int vocabulary,
    List<Pooling> pooling,
    List<Step> steps,
    boolean lowercase,
    String prompt) {
  /** The role of the file that holds the tensors of an ONNX graph, where they are separate. */
  public static final String TENSORS = "tensors";

  private static final int DIMENSIONS_MAX = 65_536;

  /** A step after pooling. The dense steps read the file of {@link #denseRole}. */
  public enum Step {
    DENSE,
    DENSE_TANH,
    NORMALIZE
  }

  public Settings {
    if (dimensions < 1 || dimensions > DIMENSIONS_MAX || vocabulary < 1 || pooling.isEmpty()) {
      throw new ModelException(
          "An embedding model needs a vocabulary, a pooling mode and 1 to %d dimensions."
              .formatted(DIMENSIONS_MAX));
    }
    pooling = List.copyOf(pooling);
    steps = List.copyOf(steps);
  }

  public static Settings of(Manifest manifest) {
    Map<String, String> values = manifest.settings();
    try {
      return new Settings(
          Integer.parseInt(manifest.setting("dimensions")),
          Integer.parseInt(manifest.setting("vocabulary")),
          split(manifest.setting("pooling")).map(Pooling::valueOf).toList(),
          split(values.getOrDefault("steps", "")).map(Step::valueOf).toList(),
          Boolean.parseBoolean(values.get("lowercase")),
          values.getOrDefault("prompt", ""));
    } catch (IllegalArgumentException e) {
      throw new ModelException(
          "The manifest of " + manifest.name() + " has settings that this version cannot read.", e);
    }
  }

  /** The role of the safetensors file of the step with this index. */
  public static String denseRole(int step) {
    return "dense" + step;
  }

  Map<String, String> toMap() {
    Map<String, String> values = new TreeMap<>();
    values.put("dimensions", Integer.toString(dimensions));
    values.put("vocabulary", Integer.toString(vocabulary));
    values.put("pooling", join(pooling));
    values.put("steps", join(steps));
    values.put("lowercase", Boolean.toString(lowercase));
    values.put("prompt", prompt);
    values.values().removeIf(String::isEmpty);
    return values;
  }

  private static Stream<String> split(String names) {
    return Arrays.stream(names.toUpperCase(Locale.ROOT).split(",", -1))
        .filter(name -> !name.isEmpty());
  }

  private static String join(List<? extends Enum<?>> values) {
    return values.stream()
        .map(Enum::name)
        .collect(Collectors.joining(","))
        .toLowerCase(Locale.ROOT);
  }
}
