package network.assay.oracle.models.gguf;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import network.assay.oracle.inference.manifest.ModelException;
import tools.jackson.databind.JsonNode;

/** The config.json of a model of the Llama family. */
final class LlamaConfig {
  private static final Map<String, String> ARCHITECTURES =
      Map.of("llama", "llama", "mistral", "llama", "qwen2", "qwen2", "qwen3", "qwen3");
  private static final int SIZE_MAX = 1 << 21;
  private static final int CONTEXT_TOKENS_MAX = 1 << 24;

  private final JsonNode config;
  private final String architecture;

  LlamaConfig(JsonNode config) {
    this.config = config;
    String type = config.path("model_type").stringValue("unknown");
    architecture =
        Optional.ofNullable(ARCHITECTURES.get(type))
            .orElseThrow(() ->
                GgufConversion.unsupported(
                    "the architecture \"" + type + "\" (only llama, mistral, qwen2 and qwen3)"));
    if (config.hasNonNull("quantization_config")) {
      throw GgufConversion.unsupported("weights that are already quantised");
    }
    if (!config.path("hidden_act").stringValue("silu").equals("silu")) {
      throw GgufConversion.unsupported("the activation " + config.path("hidden_act"));
    }
  }

  /** llama.cpp rotates adjacent pairs for its llama architecture, and two halves for the others. */
  boolean interleavesRope() {
    return architecture.equals("llama");
  }

  boolean tiesEmbeddings() {
    return config.path("tie_word_embeddings").booleanValue(false);
  }

  /** A required positive integer. */
  int size(String field) {
    return size(config, field, SIZE_MAX);
  }

  private static int size(JsonNode parent, String field, int max) {
    int size = parent.path(field).intValue(0);
    if (size < 1 || size > max) {
      throw new ModelException(
          "In the model's config.json, %s must be an integer from 1 to %d.".formatted(field, max));
    }
    return size;
  }

  private static double positive(JsonNode parent, String field) {
    double value = parent.path(field).doubleValue(0);
    if (value <= 0 || !Float.isFinite((float) value)) {
      throw new ModelException(
          "In the model's config.json, " + field + " must be a positive number.");
    }
    return value;
  }

  int keyValueHeads() {
    return size(
        config.hasNonNull("num_key_value_heads") ? "num_key_value_heads" : "num_attention_heads");
  }

  int headSize() {
    int size =
        config.hasNonNull("head_dim")
            ? size("head_dim")
            : size("hidden_size") / size("num_attention_heads");
    if (size == 0 || size % 2 != 0) {
      throw new ModelException(
          "In the model's config.json, the size of an attention head must be even.");
    }
    return size;
  }

  /** llama.cpp has no sliding window for these architectures, so the window limits the context. */
  private int contextTokens() {
    int trained = size(config, "max_position_embeddings", CONTEXT_TOKENS_MAX);
    boolean slides =
        config.hasNonNull("sliding_window")
            && config.path("use_sliding_window").booleanValue(interleavesRope());
    return slides ? Math.min(trained, size(config, "sliding_window", CONTEXT_TOKENS_MAX)) : trained;
  }

  GgufMetadata metadata() {
    String prefix = architecture + ".";
    GgufMetadata out =
        new GgufMetadata()
            .putString("general.architecture", architecture)
            .putInteger(prefix + "vocab_size", size("vocab_size"))
            .putInteger(prefix + "context_length", contextTokens())
            .putInteger(prefix + "embedding_length", size("hidden_size"))
            .putInteger(prefix + "block_count", size("num_hidden_layers"))
            .putInteger(prefix + "feed_forward_length", size("intermediate_size"))
            .putInteger(prefix + "attention.head_count", size("num_attention_heads"))
            .putInteger(prefix + "attention.head_count_kv", keyValueHeads())
            .putInteger(prefix + "attention.key_length", headSize())
            .putInteger(prefix + "attention.value_length", headSize())
            .putFloat(prefix + "attention.layer_norm_rms_epsilon", positive(config, "rms_norm_eps"))
            .putInteger(prefix + "rope.dimension_count", headSize())
            .putFloat(prefix + "rope.freq_base", ropeBase());
    putRopeScaling(out, prefix + "rope.scaling.");
    return out;
  }

  private void putRopeScaling(GgufMetadata out, String prefix) {
    String type = ropeType();
    if (!Set.of("default", "llama3", "linear", "yarn").contains(type)) {
      throw GgufConversion.unsupported("the RoPE scaling \"" + type + "\"");
    }
    if (type.equals("linear") || type.equals("yarn")) {
      out.putString(prefix + "type", type).putFloat(prefix + "factor", positive(rope(), "factor"));
    }
    if (type.equals("yarn")) {
      if (Stream.of("attention_factor", "beta_fast", "beta_slow", "mscale")
          .anyMatch(rope()::hasNonNull)) {
        throw GgufConversion.unsupported("YaRN scaling with custom parameters");
      }
      out.putInteger(prefix + "original_context_length", originalContextTokens());
    }
  }

  /** Transformers 5 writes {@code rope_parameters}; earlier versions write {@code rope_scaling}. */
  private JsonNode rope() {
    return config.path(config.hasNonNull("rope_scaling") ? "rope_scaling" : "rope_parameters");
  }

  private String ropeType() {
    return rope().path("rope_type").stringValue(rope().path("type").stringValue("default"));
  }

  private double ropeBase() {
    return Stream.of(rope(), config)
        .filter(parent -> parent.hasNonNull("rope_theta"))
        .map(parent -> positive(parent, "rope_theta"))
        .findFirst()
        .orElse(10_000.0);
  }

  private int originalContextTokens() {
    return size(rope(), "original_max_position_embeddings", CONTEXT_TOKENS_MAX);
  }

  /** Llama 3's scaling, as a divisor for each rotation frequency. */
  Optional<float[]> ropeFactors() {
    if (!ropeType().equals("llama3")) {
      return Optional.empty();
    }
    double factor = positive(rope(), "factor");
    double low = positive(rope(), "low_freq_factor");
    double high = positive(rope(), "high_freq_factor");
    float[] factors = new float[headSize() / 2];
    for (int i = 0; i < factors.length; i++) {
      double wavelength = 2 * Math.PI * StrictMath.pow(ropeBase(), 2.0 * i / headSize());
      double unscaled =
          Math.clamp((originalContextTokens() / wavelength - low) / (high - low), 0, 1);
      factors[i] = (float) (1 / ((1 - unscaled) / factor + unscaled));
    }
    return Optional.of(factors);
  }
}
