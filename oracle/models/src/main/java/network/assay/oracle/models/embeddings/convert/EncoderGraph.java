package network.assay.oracle.models.embeddings.convert;

import static network.assay.oracle.models.embeddings.convert.OnnxWriter.attribute;
import static network.assay.oracle.models.embeddings.convert.OnnxWriter.floatAttribute;
import static network.assay.oracle.models.embeddings.convert.OnnxWriter.listAttribute;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.safetensors.SafeTensors;
import tools.jackson.databind.JsonNode;

/** Writes a BERT-like encoder as ONNX: token ids and a padding mask in, token vectors out. */
final class EncoderGraph {
  private static final String WORDS = "embeddings.word_embeddings.weight";
  private static final String TOKEN_TYPES = "embeddings.token_type_embeddings.weight";
  private static final String RELATIVE_BIAS = "encoder.relative_attention_bias.weight";
  private static final int RELATIVE_BUCKETS = 32;

  /** MPNet puts all longer distances into the bucket of this one. */
  private static final int RELATIVE_DISTANCE_MAX = 128;

  private static final int COPY_FLOATS = 1 << 20;

  private final Architecture architecture;
  private final JsonNode config;
  private final SafeTensors weights;
  private final OnnxWriter onnx;
  private final String prefix;
  private final int width;
  private final int heads;

  EncoderGraph(Architecture architecture, JsonNode config, SafeTensors weights, OnnxWriter onnx) {
    this.architecture = architecture;
    this.config = config;
    this.weights = weights;
    this.onnx = onnx;
    this.prefix = weights.names().contains(WORDS) ? "" : architecture.prefix();
    this.width = Repository.size(config, "hidden_size", "dim");
    this.heads = Repository.size(config, "num_attention_heads", "n_heads");
    if (width % heads != 0) {
      throw new ModelException("The model's width is not a multiple of its attention heads.");
    }
  }

  void write(EncoderKind kind) throws IOException {
    String ids = onnx.input("input_ids");
    String mask = onnx.input("attention_mask");
    String hidden = embeddings(ids, mask, kind);
    String bias = paddingBias(mask);
    if (weights.names().contains(prefix + RELATIVE_BIAS)) {
      bias = onnx.op("Add", bias, relativeBias(ids));
    }
    int layers = Repository.size(config, "num_hidden_layers", "n_layers");
    for (int i = 0; i < layers; i++) {
      String layer = architecture.layer() + i + ".";
      hidden = feedForward(layer, attention(layer, hidden, bias));
    }
    onnx.finish(hidden, "last_hidden_state");
  }

  private String embeddings(String ids, String mask, EncoderKind kind) throws IOException {
    String words = copy(WORDS, Repository.size(config, "vocab_size"), width);
    String sum = onnx.op("Gather", words, ids);
    if (weights.names().contains(prefix + TOKEN_TYPES)) {
      sum = onnx.op("Add", sum, tokenTypes(kind));
    }
    String table =
        copy(
            "embeddings.position_embeddings.weight",
            Repository.size(config, "max_position_embeddings"),
            width);
    sum = onnx.op("Add", sum, onnx.op("Gather", table, positions(ids, mask)));
    return layerNorm("embeddings.LayerNorm", sum);
  }

  /** A single text has only the first type. */
  private String tokenTypes(EncoderKind kind) throws IOException {
    int types = Repository.size(config, "type_vocab_size");
    if (kind == EncoderKind.RERANKER && types > 1) {
      return onnx.op("Gather", copy(TOKEN_TYPES, types, width), onnx.input("token_type_ids"));
    }
    String firstType = onnx.tensor(width);
    onnx.append(weights.floats(checked(TOKEN_TYPES, types, width), 0, width));
    return firstType;
  }

  private String positions(String ids, String mask) {
    String counted = mask;
    if (architecture.paddingId().isPresent()) {
      String isPadding = onnx.op("Equal", ids, onnx.integer(architecture.paddingId().getAsInt()));
      counted = onnx.op("Mul", mask, cast(onnx.op("Not", isPadding), OnnxWriter.INT64));
    }
    String fromOne = onnx.op("Mul", onnx.op("CumSum", counted, onnx.integer(1)), counted);
    return onnx.op("Add", fromOne, onnx.integer(architecture.firstPosition() - 1));
  }

  /** Shape [batch, 1, 1, tokens]: zero for a token, and very negative for padding. */
  private String paddingBias(String mask) {
    String padding = onnx.op("Sub", onnx.real(1), cast(mask, OnnxWriter.FLOAT));
    return onnx.op("Unsqueeze", onnx.op("Mul", padding, onnx.real(-1e30f)), onnx.integers(1, 2));
  }

  /** MPNet's attention bias by distance, with the shape [heads, query, key]. */
  private String relativeBias(String ids) throws IOException {
    String name = checked(RELATIVE_BIAS, RELATIVE_BUCKETS, heads);
    String table = onnx.tensor(2 * RELATIVE_DISTANCE_MAX + 1, heads);
    for (int distance = -RELATIVE_DISTANCE_MAX; distance <= RELATIVE_DISTANCE_MAX; distance++) {
      onnx.append(weights.floats(name, (long) bucket(distance) * heads, heads));
    }
    String tokens = onnx.op("Gather", onnx.op("Shape", ids), onnx.integer(1));
    String keys = onnx.op("Range", onnx.integer(0), tokens, onnx.integer(1));
    String distances = onnx.op("Sub", keys, onnx.op("Unsqueeze", keys, onnx.integers(1)));
    String shifted = onnx.op("Add", distances, onnx.integer(RELATIVE_DISTANCE_MAX));
    String rows =
        onnx.op("Clip", shifted, onnx.integer(0), onnx.integer(2 * RELATIVE_DISTANCE_MAX));
    return transpose(onnx.op("Gather", table, rows), 2, 0, 1);
  }

  /** In each direction, 8 exact buckets and then 8 that each grow by the square root of two. */
  private static int bucket(int keyMinusQuery) {
    int distance = Math.abs(keyMinusQuery);
    int logarithmic = 8 + 31 - Integer.numberOfLeadingZeros(distance * distance / 64);
    return (keyMinusQuery > 0 ? 16 : 0) + (distance < 8 ? distance : Math.min(logarithmic, 15));
  }

  private String attention(String layer, String hidden, String bias) throws IOException {
    List<String> names = architecture.attention();
    int headWidth = width / heads;
    String query = transpose(splitHeads(layer + names.get(0), hidden), 0, 2, 1, 3);
    String key = transpose(splitHeads(layer + names.get(1), hidden), 0, 2, 3, 1);
    String value = transpose(splitHeads(layer + names.get(2), hidden), 0, 2, 1, 3);
    String scores =
        onnx.op("Div", onnx.op("MatMul", query, key), onnx.real((float) Math.sqrt(headWidth)));
    String mixed = onnx.op("MatMul", onnx.op("Softmax", onnx.op("Add", scores, bias)), value);
    String merged = onnx.op("Reshape", transpose(mixed, 0, 2, 1, 3), onnx.integers(0, 0, width));
    String projected = linear(layer + names.get(3), merged, width, width);
    return layerNorm(layer + names.get(4), onnx.op("Add", projected, hidden));
  }

  private String splitHeads(String name, String hidden) throws IOException {
    return onnx.op(
        "Reshape", linear(name, hidden, width, width), onnx.integers(0, 0, heads, width / heads));
  }

  private String feedForward(String layer, String hidden) throws IOException {
    List<String> names = architecture.feedForward();
    int inner = Repository.size(config, "intermediate_size", "hidden_dim");
    String activated = activation(linear(layer + names.get(0), hidden, width, inner));
    String projected = linear(layer + names.get(1), activated, inner, width);
    return layerNorm(layer + names.get(2), onnx.op("Add", projected, hidden));
  }

  private String activation(String input) {
    String name =
        config.path("hidden_act").stringValue(config.path("activation").stringValue("gelu"));
    return switch (name) {
      case "gelu" -> onnx.op("Gelu", input);
      case "gelu_new", "gelu_pytorch_tanh" ->
          onnx.op("Gelu", List.of(attribute("approximate", "tanh")), input);
      case "relu" -> onnx.op("Relu", input);
      default ->
          throw new ModelException("The activation function \"" + name + "\" is not supported.");
    };
  }

  private String linear(String name, String input, int inputs, int outputs) throws IOException {
    float[] rows = weights.floats(checked(name + ".weight", outputs, inputs));
    float[] columns = new float[rows.length];
    for (int output = 0; output < outputs; output++) {
      for (int i = 0; i < inputs; i++) {
        columns[i * outputs + output] = rows[output * inputs + i];
      }
    }
    String matrix = onnx.tensor(inputs, outputs);
    onnx.append(columns);
    return onnx.op("Add", onnx.op("MatMul", input, matrix), copy(name + ".bias", outputs));
  }

  private String layerNorm(String name, String input) throws IOException {
    // The original BERT checkpoints keep TensorFlow's names.
    boolean original = weights.names().contains(prefix + name + ".gamma");
    String scale = copy(name + (original ? ".gamma" : ".weight"), width);
    String shift = copy(name + (original ? ".beta" : ".bias"), width);
    float epsilon = (float) config.path("layer_norm_eps").doubleValue(1e-12);
    return onnx.op(
        "LayerNormalization", List.of(floatAttribute("epsilon", epsilon)), input, scale, shift);
  }

  private String transpose(String input, long... order) {
    return onnx.op("Transpose", List.of(listAttribute("perm", order)), input);
  }

  private String cast(String input, int type) {
    return onnx.op("Cast", List.of(attribute("to", type)), input);
  }

  private String copy(String name, long... shape) throws IOException {
    String source = checked(name, shape);
    String tensor = onnx.tensor(shape);
    long elements = Arrays.stream(shape).reduce(1, Math::multiplyExact);
    for (long first = 0; first < elements; first += COPY_FLOATS) {
      onnx.append(weights.floats(source, first, (int) Math.min(COPY_FLOATS, elements - first)));
    }
    return tensor;
  }

  /** The full name of a tensor that has this shape. */
  private String checked(String name, long... shape) {
    long[] found = weights.shape(prefix + name);
    if (!Arrays.equals(found, shape)) {
      throw new ModelException(
          "The tensor %s has the shape %s, but config.json implies %s."
              .formatted(name, Arrays.toString(found), Arrays.toString(shape)));
    }
    return prefix + name;
  }
}
