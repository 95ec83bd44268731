package network.assay.oracle.models.gguf;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.oracle.models.safetensors.TensorFiles;
import tools.jackson.databind.json.JsonMapper;

/**
 * A random one-layer model in the hub's format, and its forward pass as Transformers defines it.
 */
final class TinyLlama {
  static final int WIDTH = 64;
  static final int HEAD = 16;
  static final int VOCABULARY = 128;
  static final String TEMPLATE =
      "{% for m in messages %}<|user|>{{ m.content }}<|end|>{% endfor %}";

  private static final String LAYER = "model.layers.0.";

  private final Map<String, float[]> weights = new LinkedHashMap<>();
  private final Map<String, String> shapes = new HashMap<>();
  private final Random random = new Random(1);
  private final String type;

  /** Qwen 2 has attention biases; Qwen 3 normalises queries and keys. */
  TinyLlama(String type) {
    this.type = type;
    add("model.embed_tokens.weight", VOCABULARY, WIDTH);
    add("lm_head.weight", VOCABULARY, WIDTH);
    Stream.of("model.norm", LAYER + "input_layernorm", LAYER + "post_attention_layernorm")
        .forEach(norm -> add(norm + ".weight", WIDTH));
    Stream.of("self_attn.o", "mlp.gate", "mlp.up", "mlp.down")
        .forEach(matrix -> add(LAYER + matrix + "_proj.weight", WIDTH, WIDTH));
    for (String part : List.of("q", "k", "v")) {
      int rows = part.equals("q") ? WIDTH : WIDTH / 2;
      add(LAYER + "self_attn." + part + "_proj.weight", rows, WIDTH);
      if (type.equals("qwen2")) {
        add(LAYER + "self_attn." + part + "_proj.bias", rows);
      }
      if (type.equals("qwen3") && !part.equals("v")) {
        add(LAYER + "self_attn." + part + "_norm.weight", HEAD);
      }
    }
  }

  void add(String name, int... shape) {
    float[] values = new float[Arrays.stream(shape).reduce(1, Math::multiplyExact)];
    for (int i = 0; i < values.length; i++) {
      values[i] = (float) ((shape.length == 1 ? 1 : 0) + 0.15 * random.nextGaussian());
    }
    weights.put(name, values);
    shapes.put(name, Arrays.toString(shape));
  }

  /** Writes the repository, with more fields for config.json. */
  Path write(Path folder, String moreConfig) throws IOException {
    Files.writeString(
        Files.createDirectories(folder).resolve("config.json"),
        """
        {"model_type":"%s","hidden_size":64,"intermediate_size":64,"num_hidden_layers":1,"num_attention_heads":4,
         "num_key_value_heads":2,"vocab_size":128,"max_position_embeddings":256,"rms_norm_eps":1e-5,"rope_theta":100%s}
        """
            .formatted(type, moreConfig));
    Files.writeString(
        folder.resolve("tokenizer_config.json"),
        "{\"eos_token\":{\"content\":\"<|end|>\"},\"chat_template\":\"" + TEMPLATE + "\"}");
    Map<String, Integer> vocabulary = new HashMap<>(Map.of("hi", 94, "Ġ", 95, "Ċ", 96));
    IntStream.range(0, 94).forEach(id -> vocabulary.put(Character.toString('!' + id), id));
    Files.writeString(
        folder.resolve("tokenizer.json"),
        """
        {"pre_tokenizer":{"type":"ByteLevel"},"model":{"type":"BPE","vocab":%s,"merges":[["h","i"]]},
         "added_tokens":[{"id":97,"content":"<|user|>","special":true},{"id":98,"content":"<|end|>","special":true}]}
        """
            .formatted(new JsonMapper().writeValueAsString(vocabulary)));
    ByteBuffer data =
        ByteBuffer.allocate(weights.values().stream().mapToInt(values -> 4 * values.length).sum())
            .order(ByteOrder.LITTLE_ENDIAN);
    List<String> entries = new ArrayList<>();
    weights.forEach((name, values) -> {
      int start = data.position();
      data.asFloatBuffer().put(values);
      data.position(start + 4 * values.length);
      entries.add(TensorFiles.entry(name, "F32", shapes.get(name), start, data.position()));
    });
    TensorFiles.write(
        folder.resolve("model.safetensors"), "{" + String.join(",", entries) + "}", data.array());
    return folder;
  }

  /**
   * The logits after the tokens. Each rotation frequency is divided by its entry in the divisors.
   */
  double[] logits(int[] tokens, double[] divisors) {
    float[] table = weights.get("model.embed_tokens.weight");
    List<double[]> inputs =
        Arrays.stream(tokens)
            .mapToObj(token -> vector(WIDTH, i -> table[token * WIDTH + i]))
            .toList();
    List<double[]> normed =
        inputs.stream().map(input -> norm(input, LAYER + "input_layernorm")).toList();
    double[] attended =
        IntStream.range(0, WIDTH / HEAD)
            .mapToObj(head -> attend(normed, head, divisors))
            .flatMapToDouble(Arrays::stream)
            .toArray();
    double[] state = sum(inputs.getLast(), linear(attended, LAYER + "self_attn.o_proj"));
    double[] input = norm(state, LAYER + "post_attention_layernorm");
    double[] gate = linear(input, LAYER + "mlp.gate_proj");
    double[] up = linear(input, LAYER + "mlp.up_proj");
    double[] down =
        linear(
            vector(WIDTH, i -> up[i] * gate[i] / (1 + Math.exp(-gate[i]))),
            LAYER + "mlp.down_proj");
    return linear(norm(sum(state, down), "model.norm"), "lm_head");
  }

  private double[] attend(List<double[]> inputs, int head, double[] divisors) {
    double[] query = rotate(head(inputs.getLast(), "q", head), inputs.size() - 1, divisors);
    double[] scores =
        vector(
            inputs.size(),
            position -> {
              double[] key = rotate(head(inputs.get(position), "k", head / 2), position, divisors);
              return Math.exp(total(HEAD, i -> query[i] * key[i]) / Math.sqrt(HEAD));
            });
    List<double[]> values = inputs.stream().map(input -> head(input, "v", head / 2)).toList();
    return vector(
        HEAD,
        i ->
            total(scores.length, position -> scores[position] * values.get(position)[i])
                / Arrays.stream(scores).sum());
  }

  private double[] head(double[] input, String part, int head) {
    String module = LAYER + "self_attn." + part;
    double[] slice =
        Arrays.copyOfRange(linear(input, module + "_proj"), head * HEAD, (head + 1) * HEAD);
    return weights.containsKey(module + "_norm.weight") ? norm(slice, module + "_norm") : slice;
  }

  private static double[] rotate(double[] x, int position, double[] divisors) {
    int half = HEAD / 2;
    return vector(
        HEAD,
        i -> {
          double angle = position / Math.pow(100, (double) (i % half) / half) / divisors[i % half];
          return x[i] * Math.cos(angle) + (i < half ? -x[i + half] : x[i - half]) * Math.sin(angle);
        });
  }

  private double[] linear(double[] x, String module) {
    float[] matrix = weights.get(module + ".weight");
    float[] bias = weights.getOrDefault(module + ".bias", new float[VOCABULARY]);
    return vector(
        matrix.length / x.length,
        row -> bias[row] + total(x.length, i -> matrix[row * x.length + i] * x[i]));
  }

  private double[] norm(double[] x, String module) {
    double scale = Math.sqrt(total(x.length, i -> x[i] * x[i]) / x.length + 1e-5);
    return vector(x.length, i -> x[i] / scale * weights.get(module + ".weight")[i]);
  }

  private static double[] sum(double[] a, double[] b) {
    return vector(a.length, i -> a[i] + b[i]);
  }

  private static double total(int count, IntToDoubleFunction term) {
    return IntStream.range(0, count).mapToDouble(term).sum();
  }

  private static double[] vector(int length, IntToDoubleFunction element) {
    return IntStream.range(0, length).mapToDouble(element).toArray();
  }
}
