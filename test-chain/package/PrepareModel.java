import java.util.Optional;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.llama.LlamaInstallation;
import network.assay.oracle.models.store.ModelImport;
import network.assay.oracle.models.store.ModelStore;

/**
 * Imports the development network's chat model while the launcher still builds the other modules.
 * {@code HubModels} then finds it in the store, or tries again and reports why it is missing.
 */
final class PrepareModel {
  private static final String CHAT = "HuggingFaceTB/SmolLM2-135M-Instruct";

  private PrepareModel() {}

  static void main() {
    try {
      var _ = LlamaInstallation.require();
      new ModelImport(ModelStore.defaults())
          .run(CHAT, Optional.empty(), line -> System.err.println("assay: model: " + line));
    } catch (ModelException e) {
      System.exit(1);
    }
  }
}
