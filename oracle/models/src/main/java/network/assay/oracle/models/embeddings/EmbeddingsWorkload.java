package network.assay.oracle.models.embeddings;

import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import network.assay.oracle.inference.chat.request.internal.LimitFields;
import network.assay.oracle.inference.embeddings.EmbeddingFormat;
import network.assay.oracle.inference.embeddings.EmbeddingRequest;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.ModelKind;
import network.assay.oracle.inference.workload.Importer;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.ResponseFormat;
import network.assay.oracle.inference.workload.Workload;
import network.assay.oracle.models.embeddings.convert.EncoderKind;
import tools.jackson.databind.json.JsonMapper;

/** Text embeddings, as sentence-transformers computes them. */
public final class EmbeddingsWorkload implements Workload {
  @Override
  public String kind() {
    return ModelKind.EMBEDDINGS.id();
  }

  @Override
  public String route() {
    return "/v1/embeddings";
  }

  @Override
  public byte[] clean(byte[] requestBody, Consumer<String> ignored) {
    LimitFields.refuseRouting(requestBody);
    return requestBody;
  }

  @Override
  public Importer importer() {
    return new EncoderImporter(EncoderKind.EMBEDDINGS);
  }

  @Override
  public RequestCodec openCodec(LocalModel model) {
    return new EmbeddingCodec(model);
  }

  @Override
  public ResponseFormat format(byte[] requestBody, ResponseFormat.Header header) {
    EmbeddingRequest request = EmbeddingRequest.parse(requestBody);
    return new EmbeddingFormat(request.count(), request.base64(), header.model());
  }

  /** Fails if the manifest's band would pass 8-bit weights, or fail other honest processors. */
  public static void requireSoundBand(LocalModel model) {
    Calibration.requireSound(model);
  }

  /** Opens the codec and the encoder for an engine or an auditor. */
  public static <T> T open(
      LocalModel model, int threads, BiFunction<EmbeddingCodec, Encoder, T> role) {
    EmbeddingCodec codec = new EmbeddingCodec(model);
    try {
      return role.apply(codec, Encoder.open(model, threads));
    } catch (ModelException e) {
      codec.close();
      throw e;
    }
  }

  @Override
  public Optional<byte[]> probe(String model, int seed) {
    return Optional.of(
        JsonMapper.shared()
            .writeValueAsBytes(
                Map.of(
                    "model",
                    model,
                    "input",
                    "The parcel with the number " + seed + " arrived late.")));
  }
}
