package network.assay.testchain.bench.inference;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import network.assay.agent.engines.Engines;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.inference.workload.ResponseFormat;
import network.assay.oracle.inference.workload.Workload;
import network.assay.oracle.models.Workloads;
import network.assay.testchain.bench.report.BenchReport;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Compares served embeddings with those of the real sentence-transformers library, which runs in
 * the Python that {@code ASSAY_PYTHON} names, or else in {@code python3}.
 */
public final class EmbeddingAccuracy {

  private static final String SCRIPT = "reference_embeddings.py";
  private static final double BILLION = 1e9;
  private static final JsonMapper JSON = JsonMapper.shared();

  static final List<String> TEXTS =
      List.of(
          "When does the last ferry leave the harbour?",
          "Où est passé le garçon? Größere Äpfel, São Paulo, İstanbul, ΟΔΥΣΣΕΥΣ.",
          "Cafe\u0301 with a combining accent, a ﬁ ligature and ｆｕｌｌ width",
          "東京は日本の首都です。北京欢迎你。안녕하세요.",
          "Москва большой город. مرحبا بالعالم. नमस्ते दुनिया",
          "Great job 👍🏽🎉 👨‍👩‍👧 ❤️",
          "Literal [CLS] [SEP] [PAD] [MASK] [UNK] <s> </s> <pad> <mask> <unk> tokens",
          "def add(a: int, b: int) -> int:\n\treturn a + b  # 1,234.50",
          "\u00a0 Title\r\n\r\nBody with a NUL \0 and a soft\u00adhyphen.\n",
          " ",
          "x".repeat(150),
          "Item 7 of the minutes says that the committee reviewed the bridge's design in March. "
              .repeat(60));

  /**
   * Parts of a {@link BenchReport}. Without the peer there are no figures, and a goal is missed.
   */
  public record Result(
      Map<String, Long> figures, Map<String, String> peers, List<BenchReport.Goal> goals) {}

  private EmbeddingAccuracy() {}

  /** Measures a calibrated model from the hub. */
  public static Result measure(LocalModel model) throws IOException, InterruptedException {
    return measure(
        model, model.manifest().source().repository(), SentenceTransformers.defaults().python());
  }

  /** The peer loads {@code peerModel}, a hub id or a folder. */
  static Result measure(LocalModel model, String peerModel, String python)
      throws IOException, InterruptedException {
    Manifest manifest = model.manifest();
    String name = "embeddings of " + manifest.name();
    long band = Math.round(manifest.band(Manifest.DISTANCE) * BILLION);
    String goal = name + ": distance to sentence-transformers";
    SentenceTransformers library = new SentenceTransformers(python);
    Optional<JsonNode> found =
        library.run(
            SCRIPT,
            Map.of("model", peerModel, "revision", manifest.source().revision(), "texts", TEXTS));
    if (found.isEmpty()) {
      return new Result(
          Map.of(),
          Map.of(name, library.whyMissing()),
          List.of(new BenchReport.Goal(goal + " (not measured)", 0, band, "ppb", false)));
    }
    JsonNode peer = found.get();
    JsonNode served = serve(model);
    long distance =
        (long) Math.ceil(largestDistance(served.path("data"), peer.path("vectors")) * BILLION);
    long tokens = served.at("/usage/prompt_tokens").longValue();
    long tokenDifference = Math.abs(tokens - peer.path("tokens").longValue());
    return new Result(
        new TreeMap<>(
            Map.of(
                name + ": texts",
                (long) TEXTS.size(),
                name + ": tokens",
                tokens,
                name + ": largest distance, ppb",
                distance)),
        Map.of(
            name,
            "sentence-transformers "
                + peer.path("version").stringValue()
                + " on the CPU, in this run"),
        List.of(
            BenchReport.Goal.atMost(goal, distance, band, "ppb"),
            BenchReport.Goal.atMost(
                name + ": difference in token count", tokenDifference, 0, "tokens")));
  }

  private static JsonNode serve(LocalModel model) {
    Workload workload = Workloads.of(model.manifest());
    byte[] body = JSON.writeValueAsBytes(Map.of("input", TEXTS));
    try (Engine engine = Engines.open(model, new EngineOptions(1, 0))) {
      Answer answer = engine.answer(new Call(body, Bytes32.ZERO), _ -> {}, () -> false);
      return workload
          .format(body, new ResponseFormat.Header("", "", 0))
          .whole(answer.output(), answer.usage());
    }
  }

  /** The largest relative L2 distance; infinite where the shapes differ or a number is missing. */
  static double largestDistance(JsonNode data, JsonNode references) {
    double largest = data.size() == references.size() ? 0 : Double.POSITIVE_INFINITY;
    for (int i = 0; i < references.size(); i++) {
      JsonNode vector = data.path(i).path("embedding");
      JsonNode reference = references.path(i);
      double differences = 0;
      double squares = 0;
      for (int k = 0; k < Math.max(vector.size(), reference.size()); k++) {
        double expected = reference.path(k).doubleValue(Double.NaN);
        differences += Math.pow(vector.path(k).doubleValue(Double.NaN) - expected, 2);
        squares += expected * expected;
      }
      largest = Math.max(largest, Math.sqrt(differences / squares));
    }
    return Double.isNaN(largest) ? Double.POSITIVE_INFINITY : largest;
  }
}
