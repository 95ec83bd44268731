package network.assay.oracle.inference.workload;

import java.util.Optional;
import network.assay.oracle.inference.manifest.LocalModel;

/** A kind of model. Engines and auditors are in their roles' modules. */
public interface Workload {
  /** The manifest's {@code kind}. */
  String kind();

  /** The OpenAI route that it serves, such as {@code /v1/chat/completions}. */
  String route();

  /** For the registrar, and for every node that rebuilds the files from their source. */
  Importer importer();

  /** For the coordinator and the consumer. Needs only the tokenizer file. */
  RequestCodec openCodec(LocalModel model);

  /** Shapes a verified output as OpenAI's clients expect it. Needs no model files. */
  ResponseFormat format(byte[] requestBody, ResponseFormat.Header header);

  /**
   * A short, ordinary request with which a coordinator tests a provider. It differs with the seed,
   * so that no answer can be stored.
   */
  default Optional<byte[]> probe(String model, int seed) {
    return Optional.empty();
  }
}
