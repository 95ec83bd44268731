package network.assay.oracle.models.embeddings.convert;

import java.util.Arrays;
import java.util.List;
import network.assay.oracle.inference.manifest.ModelException;
import tools.jackson.databind.JsonNode;

/** Reduces the token vectors of a text to one vector. Several modes concatenate in this order. */
public enum Pooling {
  CLS("cls_token"),
  MAX("max_tokens"),
  MEAN("mean_tokens"),
  MEAN_SQRT_LEN("mean_sqrt_len_tokens"),
  WEIGHTEDMEAN("weightedmean_tokens"),
  LASTTOKEN("lasttoken");

  private final String suffix;

  Pooling(String suffix) {
    this.suffix = suffix;
  }

  /** The modes that a sentence-transformers pooling configuration selects. */
  static List<Pooling> selectedBy(JsonNode config) {
    JsonNode named = config.path("pooling_mode");
    if (named.isString()) {
      return List.of(named(named.stringValue()));
    }
    if (named.isArray()) {
      return named.valueStream().map(mode -> named(mode.stringValue(""))).toList();
    }
    return Arrays.stream(values())
        .filter(mode -> config.path("pooling_mode_" + mode.suffix).booleanValue(mode == MEAN))
        .toList();
  }

  static Pooling named(String name) {
    return Arrays.stream(values())
        .filter(mode -> mode.name().equalsIgnoreCase(name) || mode.suffix.equals(name))
        .findFirst()
        .orElseThrow(
            () -> new ModelException("The pooling mode \"" + name + "\" is not supported."));
  }

  /** Pools one component; {@code values} holds it for each token of the text. */
  public double pool(double[] values) {
    int tokens = values.length;
    return switch (this) {
      case CLS -> values[0];
      case MAX -> Arrays.stream(values).max().orElseThrow();
      case MEAN -> sum(values, 0) / tokens;
      case MEAN_SQRT_LEN -> sum(values, 0) / Math.sqrt(tokens);
      case WEIGHTEDMEAN -> sum(values, 1) / (tokens * (tokens + 1.0) / 2);
      case LASTTOKEN -> values[tokens - 1];
    };
  }

  /** The sum with weights that start at one and grow by {@code step} for each token. */
  private static double sum(double[] values, int step) {
    double sum = 0;
    for (int i = 0; i < values.length; i++) {
      sum += values[i] * (1 + i * step);
    }
    return sum;
  }
}
