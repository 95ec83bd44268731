package network.assay.coordinator.client.inference;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.inference.Enclave;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.attest.job.HardwareRules;
import network.assay.oracle.verify.inference.EnclaveCheck;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Finds the offers that the consumer accepts, and trusts the coordinator for none of the terms. */
final class OfferSelector {
  private static final int OFFERS_MAX = 1_000;
  private static final Pattern MODEL_ID = Pattern.compile("0x[0-9a-fA-F]{64}");

  private final MarketApi api;
  private final InferenceClient.Builder settings;
  private final Eip712Domain domain;

  OfferSelector(MarketApi api, InferenceClient.Builder settings, Eip712Domain domain) {
    this.api = api;
    this.settings = settings;
    this.domain = domain;
  }

  /** Every acceptable offer, cheapest first. */
  List<ModelOffer> all() {
    Map<String, Optional<Bytes32>> ids = new HashMap<>();
    return listed(Optional.empty()).stream()
        .filter(offer ->
            settings.chain.isEmpty()
                || ids.computeIfAbsent(offer.name(), this::catalogId)
                    .equals(Optional.of(offer.model())))
        .filter(offer -> objection(offer).isEmpty())
        .toList();
  }

  /** The cheapest acceptable offer of a model among the allowed devices. */
  ModelOffer cheapest(String model, Predicate<Address> allowed) {
    Optional<Bytes32> id = requiredId(model);
    List<ModelOffer> offers = listed(Optional.of(model));
    if (offers.isEmpty() && settings.chain.isEmpty()) {
      throw Errors.modelNotFound(
          "No provider offers the model \"" + model + "\". GET /v1/models lists the models.");
    }
    Set<String> objections = new LinkedHashSet<>();
    for (ModelOffer offer : offers) {
      if (allowed.test(offer.device())) {
        Optional<String> objection =
            id.isPresent() && !id.get().equals(offer.model())
                ? Optional.of("An offer is for another model than the one with this name.")
                : objection(offer);
        if (objection.isEmpty()) {
          return offer;
        }
        objections.add(objection.get());
      }
    }
    throw new RequestRefused(
        503,
        "NO_OFFER",
        "model",
        ("There is no acceptable offer for \"" + model + "\". " + String.join(" ", objections))
            .strip());
  }

  /** The model's id, where it is known without the coordinator. */
  private Optional<Bytes32> requiredId(String model) {
    if (settings.chain.isEmpty()) {
      return Optional.of(model.toLowerCase(Locale.ROOT))
          .filter(MODEL_ID.asMatchPredicate())
          .map(Bytes32::fromHex);
    }
    return Optional.of(
        catalogId(model)
            .orElseThrow(() ->
                Errors.modelNotFound(
                    "The model \""
                        + model
                        + "\" is not listed. GET /v1/models lists the models.")));
  }

  private Optional<Bytes32> catalogId(String model) {
    return settings.chain.flatMap(chain -> chain.model(model)).map(ListedModel::id);
  }

  private List<ModelOffer> listed(Optional<String> model) {
    JsonNode listing = api.offers(model, settings.tier == InferenceTier.REDUCED);
    try {
      requireOurNetwork(listing);
      return listing
          .path("offers")
          .valueStream()
          .limit(OFFERS_MAX)
          .map(offer -> ModelOffer.parse(offer, listing))
          .sorted(Comparator.comparing(offer -> offer.prices().amount(1_000_000, 1_000_000)))
          .toList();
    } catch (ProtocolException | JacksonException | IllegalArgumentException e) {
      throw Errors.invalidResponse("The coordinator's list of offers is malformed.");
    }
  }

  private void requireOurNetwork(JsonNode listing) {
    Deployment book = settings.deployment;
    if (listing.path("chainId").asLong() != book.chainId()
        || !address(listing.path("market")).equals(domain.verifyingContract())
        || !address(listing.path("vault")).equals(book.vault())
        || !address(listing.path("token").path("address")).equals(book.token())) {
      throw new RequestRefused(
          502,
          "WRONG_NETWORK",
          "",
          "The coordinator's chain, market or token differs from your address book's. Check"
              + " --coordinator and --deployment.");
    }
  }

  private static Address address(JsonNode hex) {
    return Address.fromHex(hex.asString().toLowerCase(Locale.ROOT));
  }

  private Optional<String> objection(ModelOffer offer) {
    if (!offer.signed().isSignedBy(domain, offer.device())) {
      return Optional.of("An offer is not signed by its device.");
    }
    if (offer.signed().message().expiry() <= offer.terms().timeS()) {
      return Optional.of("An offer has expired.");
    }
    if (Math.max(offer.prices().input(), offer.prices().output()) > settings.priceMax) {
      return Optional.of("An offer costs more than --max-price.");
    }
    if (offer.rules().tier() == InferenceTier.REDUCED && settings.tier != InferenceTier.REDUCED) {
      return Optional.of("An offer has the reduced tier, which needs --tier reduced.");
    }
    return settings.enclaveRules.flatMap(rules -> enclaveObjection(offer, rules));
  }

  private Optional<String> enclaveObjection(ModelOffer offer, HardwareRules rules) {
    Optional<Enclave> enclave =
        offer
            .enclave()
            .filter(each -> each.digest(domain).equals(offer.signed().message().attestation()))
            .filter(each -> each.device().equals(offer.device()))
            .filter(each -> each.model().equals(offer.model()));
    if (enclave.isEmpty()) {
      return Optional.of("An offer does not come from a TEE, which --sealed requires.");
    }
    long nowS = settings.clock.instant().getEpochSecond();
    Finding finding = EnclaveCheck.check(domain, enclave.get(), offer.evidence(), rules, nowS);
    return finding.holds()
        ? Optional.empty()
        : Optional.of("Your attestation policy does not accept an offer's evidence: " + finding);
  }
}
