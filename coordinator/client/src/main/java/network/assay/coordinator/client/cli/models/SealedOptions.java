package network.assay.coordinator.client.cli.models;

import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.service.cli.OptionHeading;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.SealedServing;
import network.assay.oracle.models.listing.ListingOptions;
import network.assay.oracle.models.store.ModelStore;
import picocli.CommandLine.Option;

/** The options that list a checkpoint for TEEs alone. */
@OptionHeading("Checkpoints")
final class SealedOptions {
  @Option(
      names = "--sealed-only",
      description =
          "List a checkpoint that only TEEs sell, and that no oracle runs. Needs no GPU and no calibration.")
  private boolean isSealedOnly;

  @Option(names = "--images", description = "With --sealed-only: the model also reads images.")
  private boolean readsImages;

  @Option(
      names = "--fp8-cache",
      description =
          "With --sealed-only: engines keep their cache in 8 bits, which doubles its size in tokens.")
  private boolean hasFp8Cache;

  @Option(
      names = "--draft-tokens",
      paramLabel = "N",
      description =
          "With --sealed-only: speculate with up to 8 tokens from the checkpoint's own prediction head.")
  private int draftTokens;

  boolean isSealedOnly() {
    return isSealedOnly;
  }

  /** Why these options cannot be used. */
  Optional<String> problem(ListingOptions listing) {
    if (!isSealedOnly && (readsImages || hasFp8Cache || draftTokens != 0)) {
      return Optional.of("--images, --fp8-cache and --draft-tokens need --sealed-only.");
    }
    if (draftTokens < 0 || draftTokens > SealedServing.DRAFT_TOKENS_MAX) {
      return Optional.of("--draft-tokens must be 1 to " + SealedServing.DRAFT_TOKENS_MAX + ".");
    }
    return Optional.of("Give either --images or --text-only.")
        .filter(_ -> readsImages && listing.isTextOnly());
  }

  Manifest manifest(String source, ListingOptions listing, Consumer<String> progress) {
    Manifest manifest =
        ModelStore.defaults()
            .checkpoints()
            .sealedOnly(
                source,
                readsImages ? listing : listing.forTextOnly(),
                new SealedServing(hasFp8Cache, draftTokens),
                progress);
    if (readsImages && !manifest.modelKind().readsImages()) {
      throw new ModelException(source + " reads no images. Leave out --images.");
    }
    return manifest;
  }
}
