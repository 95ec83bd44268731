package network.assay.oracle.inference.workload;

import java.util.Optional;
import network.assay.oracle.inference.manifest.LocalModel;

/**
 * A kind of model. Implementations are found by {@link java.util.ServiceLoader}. Market, agent,
 * oracle, coordinator and proxy know workloads only through this interface.
 */
public interface Workload {
  /** The manifest's {@code kind}. */
  String kind();

  /** The OpenAI route that it serves, such as {@code /v1/chat/completions}. */
  String route();

  /** For the registrar, and for every node that rebuilds the files from their source. */
  Importer importer();

  /** For the coordinator and the consumer. Needs only the tokenizer file. */
  RequestCodec openCodec(LocalModel model);

  /** For the provider. Returns when the engine is ready. */
  Engine openEngine(LocalModel model, EngineOptions options);

  /** For the oracle. */
  Auditor openAuditor(LocalModel model, EngineOptions options);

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
