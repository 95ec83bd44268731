package network.assay.oracle.models.embeddings;

import network.assay.oracle.inference.embeddings.EmbeddingRequest;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.models.embeddings.convert.Settings;

/** Reads requests to {@code /v1/embeddings}. */
final class TextReader implements EncoderInputs.Reader {
  private final int dimensions;
  private final TextTokenizer tokenizer;
  private final TokenArrays tokenArrays;

  TextReader(LocalModel model) {
    Settings settings = Settings.of(model.manifest());
    this.dimensions = settings.dimensions();
    this.tokenizer = new TextTokenizer(model, settings);
    this.tokenArrays = new TokenArrays(tokenizer, settings.vocabulary());
  }

  @Override
  public EncoderInputs read(byte[] requestBody) {
    EmbeddingRequest request = EmbeddingRequest.parse(requestBody);
    requireFit(request);
    return EncoderInputs.of(
        request.texts().isEmpty()
            ? tokenArrays.read(request.tokenArrays(), request.tokenEncoding())
            : request.texts().stream().map(tokenizer::encode).toList(),
        EmbeddingRequest.INPUT,
        request.mayCut());
  }

  private void requireFit(EmbeddingRequest request) {
    if (request.dimensions().orElse(dimensions) != dimensions) {
      throw RequestRefused.invalid(
          EmbeddingRequest.DIMENSIONS,
          "This model's vectors have %d dimensions. Leave out dimensions, or set it to %d."
              .formatted(dimensions, dimensions));
    }
    int inputsMax = Answer.BYTES_MAX / (dimensions * Float.BYTES + Integer.BYTES);
    if (request.count() > inputsMax) {
      throw RequestRefused.invalid(
          EmbeddingRequest.INPUT,
          "The request has %d inputs. Send at most %d at a time to this model."
              .formatted(request.count(), inputsMax));
    }
  }

  @Override
  public void close() {
    tokenizer.close();
  }
}
