package network.assay.coordinator.client.finetune;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.service.CacheFiles;
import network.assay.coordinator.client.OwnTransaction;
import network.assay.coordinator.client.program.ProgramMarket;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.oracle.inference.catalog.ModelRegistration;
import network.assay.oracle.inference.files.FileHashes;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.models.chat.BandUnit;
import network.assay.oracle.models.hub.Hub;
import network.assay.oracle.models.llama.RerunOptions;
import network.assay.oracle.models.store.ModelImport;
import network.assay.oracle.models.store.ModelStore;

/** Lists a tuned model for sale by the token, which publishes its weights. */
public record TunedModels(ProgramMarket market, OwnTransaction wallet) {
  private static final long DEVELOPMENT_CHAIN_ID = 31_337;

  /** The base model must lie this many bands away, so that it fails short audits too. */
  private static final int BANDS_APART = 2;

  public boolean isAutomatic() {
    return market.contracts().deployment().chainId() == DEVELOPMENT_CHAIN_ID;
  }

  /**
   * Returns the model's name. Throws {@link ModelException} with the reason if it is not listed.
   */
  public synchronized String list(
      FineTuning tuning, Path folder, String label, Consumer<String> progress) throws IOException {
    ModelImport models = new ModelImport(ModelStore.standard());
    LocalModel base =
        models.run(tuning.model() + "@" + tuning.revision(), Optional.empty(), progress);
    Path adapter = folder.resolve(Adapter.WEIGHTS);
    Path merged = folder.resolve("orders/merged");
    String name =
        "ft-%.60s-%.16s"
            .formatted(
                (label.isEmpty() ? tuning.model().replaceFirst(".*/", "") : label)
                    .replaceAll("[^\\w.-]", "-"),
                FileHashes.sha256(adapter));
    try {
      merge(base.manifest().source(), adapter, merged, progress);
      LocalModel tuned =
          models.run(merged.toString(), Optional.empty(), Optional.of(name), progress);
      double needed =
          BANDS_APART * BandUnit.band(tuned.manifest().band(Manifest.DISTANCE), InferenceTier.FULL);
      double distance = BandUnit.between(base, tuned, RerunOptions.cpu(0));
      if (distance < needed) {
        throw new ModelException(
            "Audits could not tell it from its base model, which a provider could serve in its place: they are %.2f logits apart, and need %.2f. Train longer, or raise the learning rate."
                .formatted(distance, needed));
      }
      ListedModel listed =
          wallet.withSender((_, sender) -> {
            sender.start();
            return new ModelRegistration(market.contracts(), sender)
                .register(tuned.manifest(), progress);
          });
      progress.accept("Publishing the weights");
      for (ModelFile file : tuned.manifest().source().files()) {
        market.client().publishModelFile(file.sha256(), merged.resolve(file.path()));
      }
      return new ModelCatalog(market.contracts()).find(name).equals(Optional.of(listed))
          ? name
          : listed.id().hex();
    } finally {
      CacheFiles.deleteTree(merged);
    }
  }

  private static void merge(
      Manifest.Source source, Path adapter, Path merged, Consumer<String> progress)
      throws IOException {
    progress.accept("Merging the adapter");
    CacheFiles.deleteTree(merged);
    for (ModelFile file : source.files()) {
      Path from =
          new Hub(System.getenv())
              .file(source.repository(), source.revision(), file.path(), file.bytes(), progress);
      Path to = merged.resolve(file.path());
      CacheFiles.createParent(to);
      if (file.path().endsWith(".safetensors")) {
        Adapter.merge(adapter, from, to);
      } else {
        Files.copy(from, to);
      }
    }
  }
}
