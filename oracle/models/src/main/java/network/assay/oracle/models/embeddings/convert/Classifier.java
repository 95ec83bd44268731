package network.assay.oracle.models.embeddings.convert;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.safetensors.SafeTensors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The layers with which a cross-encoder turns its first token's vector into a logit.
 *
 * @param hidden the name of a dense layer that is followed by tanh
 * @param output the name of the layer that gives the logit
 */
record Classifier(String hidden, String output) {
  /** Fails for a model that is not a supported reranker. */
  static Classifier of(JsonNode config, boolean convertible) {
    int labels =
        config.has("id2label")
            ? config.path("id2label").size()
            : config.path("num_labels").intValue(2);
    if (labels != 1) {
      throw new ModelException(
          "This model is a classifier with %d labels. A reranker has one score, and a classifier is no embedding model."
              .formatted(labels));
    }
    String type = config.path("model_type").stringValue("");
    return switch (convertible ? type : "") {
      case "bert" -> new Classifier("bert.pooler.dense", "classifier");
      case "roberta", "xlm-roberta", "camembert" ->
          new Classifier("classifier.dense", "classifier.out_proj");
      default ->
          throw new ModelException(
              "This \"%s\" model is a reranker. Only standard BERT, RoBERTa and XLM-RoBERTa rerankers with safetensors weights are supported."
                  .formatted(type));
    };
  }

  /** The pooling and the dense steps that compute the logit. */
  static Settings settings(JsonNode config) {
    return new Settings(
        1,
        Repository.size(config, "vocab_size"),
        List.of(Pooling.CLS),
        List.of(Settings.Step.DENSE_TANH, Settings.Step.DENSE),
        false,
        "");
  }

  /**
   * Writes each layer as sentence-transformers stores a dense step, and returns the files by role.
   */
  Map<String, Path> write(SafeTensors weights, Path folder) throws IOException {
    Map<String, Path> files = new TreeMap<>();
    for (String layer : List.of(hidden, output)) {
      String role = Settings.denseRole(files.size());
      files.put(role, Files.write(folder.resolve(role + ".safetensors"), dense(weights, layer)));
    }
    return files;
  }

  private static byte[] dense(SafeTensors weights, String layer) throws IOException {
    ObjectNode header = JsonNodeFactory.instance.objectNode();
    ByteArrayOutputStream data = new ByteArrayOutputStream();
    for (String part : List.of(".weight", ".bias")) {
      ObjectNode tensor =
          header.putObject("linear" + part).put("dtype", weights.dtype(layer + part));
      Arrays.stream(weights.shape(layer + part)).forEach(tensor.putArray("shape")::add);
      ArrayNode offsets = tensor.putArray("data_offsets").add(data.size());
      data.write(weights.raw(layer + part).toArray(ValueLayout.JAVA_BYTE));
      offsets.add(data.size());
    }
    byte[] json = JsonMapper.shared().writeValueAsBytes(header);
    return ByteBuffer.allocate(Long.BYTES + json.length + data.size())
        .order(ByteOrder.LITTLE_ENDIAN)
        .putLong(json.length)
        .put(json)
        .put(data.toByteArray())
        .array();
  }
}
