package network.assay.coordinator.client.inference;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.inference.workload.Workload;

/** The tokenizers for the exact checks of sealed responses, loaded on first use. */
final class Codecs implements AutoCloseable {
  private final InferenceClient.Builder settings;
  private final Map<Bytes32, RequestCodec> loaded = new ConcurrentHashMap<>();

  Codecs(InferenceClient.Builder settings) {
    this.settings = settings;
  }

  RequestCodec of(Workload workload, Bytes32 model) {
    return loaded.computeIfAbsent(model, _ -> load(workload, model));
  }

  private RequestCodec load(Workload workload, Bytes32 model) {
    ListedModel listed =
        settings
            .chain
            .flatMap(chain -> chain.model(model.hex()))
            .orElseThrow(() -> Errors.modelNotFound("The model " + model + " is not listed."));
    try {
      return workload.openCodec(settings.tokenizers.apply(listed.manifest()));
    } catch (ModelException e) {
      throw new RequestRefused(
          500, "NO_TOKENIZER", "", "Sealed requests need the model's tokenizer. " + e.getMessage());
    }
  }

  @Override
  public void close() {
    loaded.values().forEach(RequestCodec::close);
  }
}
