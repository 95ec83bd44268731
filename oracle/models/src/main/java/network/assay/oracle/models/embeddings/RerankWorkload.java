package network.assay.oracle.models.embeddings;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.oracle.inference.chat.request.internal.LimitFields;
import network.assay.oracle.inference.embeddings.RerankFormat;
import network.assay.oracle.inference.embeddings.RerankRequest;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelKind;
import network.assay.oracle.inference.workload.Importer;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.ResponseFormat;
import network.assay.oracle.inference.workload.Usage;
import network.assay.oracle.inference.workload.Workload;
import network.assay.oracle.models.embeddings.convert.EncoderKind;
import tools.jackson.databind.json.JsonMapper;

/** The relevance of documents to a query, as a cross-encoder of sentence-transformers scores it. */
public final class RerankWorkload implements Workload {
  public static final String KIND = ModelKind.RERANK.id();

  static boolean runs(Manifest manifest) {
    return manifest.kind().equals(KIND);
  }

  @Override
  public String kind() {
    return KIND;
  }

  @Override
  public String route() {
    return "/v1/rerank";
  }

  @Override
  public byte[] clean(byte[] requestBody, Consumer<String> ignored) {
    LimitFields.refuseRouting(requestBody);
    return requestBody;
  }

  @Override
  public Importer importer() {
    return new EncoderImporter(EncoderKind.RERANKER);
  }

  @Override
  public RequestCodec openCodec(LocalModel model) {
    return new EmbeddingCodec(model);
  }

  @Override
  public ResponseFormat format(byte[] requestBody, ResponseFormat.Header header) {
    return new RerankFormat(RerankRequest.parse(requestBody), header);
  }

  @Override
  public Optional<Usage> usageBound(byte[] requestBody) {
    return Optional.of(new Usage(RerankRequest.parse(requestBody).tokensMax(), 0));
  }

  @Override
  public Optional<byte[]> probe(String model, int seed) {
    List<String> documents =
        List.of(
            "The parcel " + seed + " arrived late.",
            "It is in the depot " + seed + ".",
            "The shop opens at nine.");
    return Optional.of(
        JsonMapper.shared()
            .writeValueAsBytes(
                Map.of(
                    "model",
                    model,
                    "query",
                    "Where is the parcel " + seed + "?",
                    "documents",
                    documents)));
  }
}
