package network.assay.oracle.models.embeddings;

import ai.onnxruntime.OrtSession.SessionOptions.OptLevel;
import java.io.IOException;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.oracle.inference.embeddings.EmbeddingRequest;
import network.assay.oracle.inference.embeddings.RerankRequest;
import network.assay.oracle.inference.embeddings.Vectors;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.embeddings.convert.OnnxFolder;
import network.assay.oracle.models.embeddings.convert.WeightRounding;
import tools.jackson.databind.json.JsonMapper;

/** Sets the band of a model above its honest variation and below a cheaper run. */
final class Calibration {
  /** Leaves room for processors and GPUs that the calibration did not run on. */
  private static final double BAND_MIN = 5e-5;

  /** The same for a reranker, in logits. */
  private static final double LOGIT_BAND_MIN = 5e-4;

  private static final int HONEST_MARGIN = 10;
  private static final int CHEAPER_MARGIN = 2;

  /**
   * The mantissa bits of fp16, bf16 and fp8, tried in this order. Rounding changes nothing where
   * the weights were published in that precision.
   */
  private static final List<Integer> MANTISSA_BITS = List.of(10, 7, 3);

  private static final List<String> TEXTS =
      List.of(
          "Hello",
          "When does the last ferry leave the harbour on Sundays?",
          "Où est passé le garçon? Größere Äpfel schmecken süß.",
          "東京は日本の首都です。Москва большой город. 👍🏽",
          "for (int i = 0; i < n; i++) { sum += x[i] * 0.5; }",
          "no ".repeat(24));
  private static final String LONG_TEXT =
      "The committee met in March, reviewed 14 proposals for the new bridge and chose the cheapest. "
          .repeat(10);

  private Calibration() {}

  static Manifest run(LocalModel model, Consumer<String> progress) {
    List<int[]> inputs = inputs(model);
    progress.accept("Measuring how honest runs vary");
    float[][] reference;
    try (Encoder plain = Encoder.open(model, 1, OptLevel.NO_OPT, false)) {
      reference =
          inputs.stream().map(ids -> plain.embedTogether(List.of(ids))[0]).toArray(float[][]::new);
    }
    Map<String, String> method = new TreeMap<>();
    double honest;
    try (Encoder served = Encoder.open(model, 2)) {
      float[][] padded = served.embedTogether(inputs.subList(0, TEXTS.size()));
      honest =
          Math.max(
              distances(served, served.embed(inputs), reference).getMax(),
              distances(served, padded, reference).getMax());
      method.put("hardware", served.hardware());
    }
    double band =
        Math.max(bandMin(model), Double.parseDouble(Vectors.format(HONEST_MARGIN * honest)));
    method.put(
        "honest",
        "at most %s for %d texts: alone, batched and padded; 1 and 2 threads; with and without graph optimisation"
            .formatted(Vectors.format(honest), inputs.size()));
    progress.accept("Measuring a run with less precise weights");
    method.put("cheaper", cheaperRun(model, inputs, reference, band));
    return model.manifest().calibrated(Map.of(Manifest.DISTANCE, band), method);
  }

  private static List<int[]> inputs(LocalModel model) {
    List<String> texts = Stream.concat(TEXTS.stream(), Stream.of(LONG_TEXT)).toList();
    Map<String, Object> request =
        RerankWorkload.runs(model.manifest())
            ? Map.of(
                "query", "Which bridge is nearest to the ferry?", RerankRequest.DOCUMENTS, texts)
            : Map.of(EmbeddingRequest.INPUT, texts);
    try (EmbeddingCodec codec = new EmbeddingCodec(model)) {
      return codec.tokenize(JsonMapper.shared().writeValueAsBytes(request));
    }
  }

  private static double bandMin(LocalModel model) {
    return RerankWorkload.runs(model.manifest()) ? LOGIT_BAND_MIN : BAND_MIN;
  }

  /** Most models have the least band. A wider one must be near this machine's own calibration. */
  static void requireSound(LocalModel model) {
    double stated = model.manifest().band(Manifest.DISTANCE);
    if (stated < bandMin(model)
        || (stated > bandMin(model)
            && stated > HONEST_MARGIN * run(model, _ -> {}).band(Manifest.DISTANCE))) {
      throw new ModelException(
          "The band of %s, %s, cannot tell a cheat from an honest provider. List the model again."
              .formatted(model.manifest().name(), Vectors.format(stated)));
    }
  }

  /** Describes the most precise rounding that the band rejects for every text. */
  private static String cheaperRun(
      LocalModel model, List<int[]> inputs, float[][] reference, double band) {
    for (int bits : MANTISSA_BITS) {
      double nearest = roundedDistances(model, bits, inputs, reference).getMin();
      if (nearest > CHEAPER_MARGIN * band) {
        return "at least %s with weights rounded to %d mantissa bits"
            .formatted(Vectors.format(nearest), bits);
      }
    }
    throw new ModelException(
        "Audits of %s could not tell 8-bit weights from fp32 within its band of %s, so it cannot be listed."
            .formatted(model.manifest().name(), Vectors.format(band)));
  }

  private static DoubleSummaryStatistics roundedDistances(
      LocalModel model, int mantissaBits, List<int[]> inputs, float[][] reference) {
    try (OnnxFolder copies = OnnxFolder.copied(model)) {
      WeightRounding.round(copies, mantissaBits);
      try (Encoder cheaper = Encoder.open(copies.model(), 1, OptLevel.NO_OPT, false)) {
        return distances(cheaper, cheaper.embed(inputs), reference);
      }
    } catch (IOException e) {
      throw new ModelException("Cannot write a temporary copy of the model: " + e.getMessage(), e);
    }
  }

  private static DoubleSummaryStatistics distances(
      Encoder encoder, float[][] vectors, float[][] reference) {
    return IntStream.range(0, vectors.length)
        .mapToDouble(i -> encoder.distance(vectors[i], reference[i]))
        .summaryStatistics();
  }
}
