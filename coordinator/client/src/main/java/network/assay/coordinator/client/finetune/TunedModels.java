package network.assay.coordinator.client.finetune;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.client.assay.ModelCalls;
import network.assay.contracts.service.CacheFiles;
import network.assay.coordinator.client.OwnTransaction;
import network.assay.coordinator.client.program.ProgramMarket;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.oracle.inference.catalog.ModelRegistration;
import network.assay.oracle.inference.files.FileHashes;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.models.checkpoint.CheckpointSettings;
import network.assay.oracle.models.listing.ListingOptions;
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
   * A tuned model on the network.
   *
   * @param isDistinct whether a provider that served the base model would fail audits of prompts
   *     like the examples
   */
  public record Listing(String name, boolean isDistinct) {}

  /**
   * What listing will cost besides gas. If this machine cannot do it, this says why, and returns
   * zero.
   */
  public BigInteger deposit(FineTuning tuning, Consumer<String> say) {
    if (ListingOptions.installedProgram().isEmpty() && staysCheckpoint(tuning, say)) {
      say.accept(
          "The result is a checkpoint, and listing it needs vLLM on the PATH or in ASSAY_VLLM. You will get the merged model, and the commands that list it.");
      return BigInteger.ZERO;
    }
    ModelCalls registry = market.contracts().models();
    return registry.governor().equals(market.wallet().address())
        ? BigInteger.ZERO
        : registry.bond();
  }

  /**
   * A tuned model is listed in the same way as its base, so that it keeps its tools and reasoning.
   */
  private boolean staysCheckpoint(FineTuning tuning, Consumer<String> progress) {
    return listedBase(tuning)
        .map(base -> base.modelKind().isUsedAsPublished())
        .orElseGet(() -> !new ModelImport(ModelStore.defaults()).converts(tuning.base(), progress));
  }

  private Optional<Manifest> listedBase(FineTuning tuning) {
    return new ModelCatalog(market.contracts()).find(tuning.model()).map(ListedModel::manifest);
  }

  private ListingOptions optionsLikeBase(FineTuning tuning, Optional<Path> vllm) {
    Optional<CheckpointSettings> base = listedBase(tuning).map(CheckpointSettings::of);
    return new ListingOptions(
        base.map(CheckpointSettings::toolParser),
        base.map(CheckpointSettings::reasoningParser),
        List.of(),
        List.of(),
        vllm);
  }

  /** Like {@link #publish}, and returns the model's name. */
  public String list(FineTuning tuning, Path folder, String label, Consumer<String> progress)
      throws IOException {
    return publish(tuning, folder, label, progress).name();
  }

  /** Throws {@link ModelException} with the reason if the model cannot be listed. */
  public Listing publish(FineTuning tuning, Path folder, String label, Consumer<String> progress)
      throws IOException {
    return publish(tuning, folder, label, ListingOptions.installedProgram(), progress);
  }

  /** The same with the {@code vllm} program that calibrates a checkpoint. */
  public synchronized Listing publish(
      FineTuning tuning, Path folder, String label, Optional<Path> vllm, Consumer<String> progress)
      throws IOException {
    Path adapter = folder.resolve(Adapter.WEIGHTS);
    Path merged = folder.resolve("orders/merged");
    String stem =
        (label.isEmpty() ? tuning.model().replaceFirst(".*/", "") : label)
            .replaceAll("[^\\w.-]", "-");
    String name = "ft-%.60s-%.16s".formatted(stem, FileHashes.sha256(adapter));
    MergedModel model =
        staysCheckpoint(tuning, progress)
            ? MergedModel.checkpoint(
                tuning, adapter, merged, optionsLikeBase(tuning, vllm), progress)
            : MergedModel.converted(tuning, adapter, merged, progress);
    boolean distinct = reportDistance(model, progress);
    ListedModel listed =
        wallet.withSender((_, sender) -> {
          sender.start();
          return new ModelRegistration(market.contracts(), sender)
              .register(model.manifest().named(name), progress);
        });
    progress.accept("Publishing the weights");
    for (ModelFile file : model.manifest().source().files()) {
      market.client().publishModelFile(file.sha256(), merged.resolve(file.path()));
    }
    // After a failure the folder stays, so that it can be listed with assay models add.
    CacheFiles.deleteTree(merged);
    boolean ownsName =
        ModelCatalog.resolveForBuyer(new ModelCatalog(market.contracts()).listed(), name)
            .equals(Optional.of(listed));
    return new Listing(ownsName ? name : listed.id().hex(), distinct);
  }

  /** A good adapter changes little but its own subject, so the examples decide. */
  private static boolean reportDistance(MergedModel model, Consumer<String> progress) {
    double needed = BANDS_APART * model.band();
    double general = model.distance().onGeneralText();
    double own = model.distance().onExamples();
    progress.accept(
        "It is %.2f logits from its base on your examples, and %.2f on general text. Audits tell them apart from %.2f."
            .formatted(own, general, needed));
    if (Math.min(own, general) < needed) {
      progress.accept(
          "A provider could serve the base model in its place, and pass audits of %s."
              .formatted(
                  own < needed ? "prompts like your examples" : "prompts unlike your examples"));
    }
    return own >= needed;
  }
}
