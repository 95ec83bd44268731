package network.assay.coordinator.app.inference.http;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.ModelNames;
import network.assay.coordinator.app.api.ModelsController;
import network.assay.coordinator.app.api.model.ModelResponse;
import network.assay.coordinator.app.inference.DeviceOffer;
import network.assay.coordinator.app.inference.InferenceModule;
import network.assay.coordinator.app.inference.OfferBook;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.manifest.Manifest;

/** Adds the inference market to the coordinator's HTTP interface. */
public final class InferenceRoutes implements ModelsController.ManifestModels {
  /** The kinds of model that write no tokens, so that an offer's output price never applies. */
  private static final Set<String> WITHOUT_OUTPUT = Set.of("embeddings", "rerank");

  private final InferenceModule inference;

  InferenceRoutes(InferenceModule inference) {
    this.inference = inference;
  }

  @Override
  public List<ModelResponse> offered() {
    List<OfferBook.Available> offers = available();
    return offers.stream()
        .map(each -> each.model().listed())
        .distinct()
        .map(model -> entry(model, offers))
        .toList();
  }

  @Override
  public Optional<ModelResponse> find(String nameOrId) {
    return inference.models().find(nameOrId).map(model -> entry(model, available()));
  }

  private List<OfferBook.Available> available() {
    return inference.offers().available(inference.chain().nowS());
  }

  /** A model goes by its id if its name means another model. Prices are the cheapest offer's. */
  private ModelResponse entry(ListedModel model, List<OfferBook.Available> offers) {
    Manifest manifest = model.manifest();
    boolean ownsName =
        ModelNames.find(manifest.name()).isEmpty()
            && inference
                .models()
                .find(manifest.name())
                .filter(named -> named.id().equals(model.id()))
                .isPresent();
    Optional<DeviceOffer> cheapest =
        offers.stream()
            .map(OfferBook.Available::offer)
            .filter(offer -> offer.terms().model().equals(model.id()))
            .findFirst();
    int context =
        offers.stream()
            .filter(each -> each.offer().terms().model().equals(model.id()))
            .mapToInt(OfferBook.Available::contextTokens)
            .max()
            .orElse(manifest.contextTokens());
    return new ModelResponse(
        ownsName ? manifest.name() : model.id().hex(),
        "model",
        0,
        "assay",
        model.id(),
        manifest.name(),
        manifest.kind(),
        manifest.precision(),
        manifest.contextTokens(),
        context,
        context,
        cheapest.map(offer -> BigInteger.valueOf(offer.terms().inputPrice())).orElse(null),
        cheapest
            .map(offer ->
                BigInteger.valueOf(
                    WITHOUT_OUTPUT.contains(manifest.kind()) ? 0 : offer.terms().outputPrice()))
            .orElse(null),
        cheapest
            .flatMap(DeviceOffer::cache)
            .map(cache -> BigInteger.valueOf(cache.price()))
            .orElse(null),
        manifest.surcharge().isNone() ? null : manifest.surcharge().percent());
  }
}
