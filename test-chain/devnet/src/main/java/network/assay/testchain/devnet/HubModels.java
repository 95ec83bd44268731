package network.assay.testchain.devnet;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.llama.LlamaInstallation;
import network.assay.oracle.models.store.ModelImport;
import network.assay.oracle.models.store.ModelStore;

/** The open-weight models of development networks, tests and benchmarks. */
public final class HubModels {
  /** Small enough for a laptop's CPU. */
  public static final String CHAT = "HuggingFaceTB/SmolLM2-135M-Instruct";

  public static final String EMBEDDINGS = "sentence-transformers/all-mpnet-base-v2";

  /** The embedding model that a development network sells. */
  public static final String SMALL_EMBEDDINGS = "sentence-transformers/all-MiniLM-L6-v2";

  public static final String RERANKER = "cross-encoder/ms-marco-MiniLM-L6-v2";

  private HubModels() {}

  /**
   * Downloads, converts and calibrates a model, or takes it from the cache.
   *
   * @throws ModelException if the hub or the engine is missing
   */
  public static LocalModel prepare(String hubId, Progress progress) {
    if (hubId.equals(CHAT)) {
      var _ = LlamaInstallation.require();
    }
    return new ModelImport(ModelStore.defaults())
        .run(hubId, Optional.empty(), line -> progress.say("Model: " + line));
  }

  /** The same for a model of the user's choice, which may be a checkpoint. */
  public static Manifest manifest(String source, Progress progress) {
    try {
      return new ModelImport(ModelStore.defaults())
          .runOrCalibrate(
              source,
              Optional.empty(),
              DevnetCheckpoint.options(),
              line -> progress.say("Model: " + line));
    } catch (ModelException e) {
      throw new DevnetException(String.valueOf(e.getMessage()), e);
    }
  }

  /** Prepares a model in the background. If that is impossible, says why and yields none. */
  static CompletableFuture<Optional<LocalModel>> ifAvailable(String hubId, Progress progress) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return Optional.of(prepare(hubId, progress));
          } catch (ModelException e) {
            progress.say(
                hubId
                    + (hubId.equals(CHAT)
                        ? " is not available, so only the bundled models run. "
                        : " is not available. ")
                    + e.getMessage());
            return Optional.empty();
          }
        },
        task -> Thread.ofPlatform().name("model-import").daemon().start(task));
  }
}
