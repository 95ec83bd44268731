package network.assay.coordinator.app.web.explorer;

import java.math.BigInteger;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceOffer;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.coordinator.app.explorer.MeanRatio;
import network.assay.coordinator.app.explorer.ModelActivity;
import network.assay.coordinator.app.figures.FiguresService;
import network.assay.coordinator.app.inference.DeviceOffer;
import network.assay.coordinator.app.inference.InferenceModule;
import network.assay.coordinator.app.inference.OfferBook;
import network.assay.coordinator.app.inference.http.ModelShelf;
import network.assay.coordinator.app.web.PageFormats;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.models.chat.BandUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;

/** A model's offers, sales and audits. */
@Controller
public class ModelPage {
  private static final int OFFERS_SHOWN = 50;
  private final FiguresService figures;
  private final Optional<InferenceModule> inference;

  private record Activity(Bytes32 model) {}

  private record Means(Bytes32 model) {}

  /** One offer, with what this coordinator measured. */
  public record OfferRow(
      Address device,
      String hardware,
      String tier,
      boolean unenforced,
      int wakeS,
      String inputPrice,
      String cachedPrice,
      String outputPrice,
      int contextTokens,
      String slots,
      String firstToken,
      String speed,
      String errors,
      String uptime) {}

  public ModelPage(FiguresService figures, Optional<InferenceModule> inference) {
    this.figures = figures;
    this.inference = inference;
  }

  @GetMapping("/explorer/models/{id}")
  String page(@PathVariable("id") String text, Model model) {
    Bytes32 id = PathIds.hash(text, "model");
    InferenceModule market =
        inference.orElseThrow(() -> PathIds.unknown("This network has no inference market."));
    ListedModel listed =
        market
            .models()
            .find(id.hex())
            .orElseThrow(() ->
                PathIds.unknown(
                    "No model " + id + " is listed on this network. It may have been revoked."));
    List<OfferBook.Available> offers =
        market.offers().withSleeping(Optional.of(id), market.offers().nowS()).stream()
            .sorted(Comparator.comparing(each -> each.offer().isAsleep()))
            .toList();
    List<OfferBook.Available> shown = offers.stream().limit(OFFERS_SHOWN).toList();
    List<Address> devices = shown.stream().map(each -> each.offer().terms().device()).toList();
    ModelActivity activity =
        figures.recent(new Activity(id), (tx, span) -> ModelActivity.of(tx, span, id, devices));
    model.addAttribute("listed", listed);
    model.addAttribute("offerCount", offers.size());
    model.addAttribute("offers", shown.stream().map(offer -> row(offer, activity)).toList());
    model.addAttribute("hasSleeping", shown.stream().anyMatch(each -> each.offer().isAsleep()));
    model.addAttribute("hasUnenforced", shown.stream().anyMatch(OfferBook.Available::isUnenforced));
    model.addAttribute("inChatPage", offers.stream().anyMatch(OfferBook.Available::suitsChatPage));
    model.addAttribute(
        "request", offers.isEmpty() ? null : ModelShelf.request(market, offers.getFirst()));
    model.addAttribute("activity", activity);
    model.addAttribute("means", figures.recent(new Means(id), (tx, _) -> MeanRatio.of(tx, id)));
    model.addAttribute("hasRatios", RatioLimits.of(listed.manifest()).isPresent());
    model.addAttribute("counts", market.auditRecords().of(id));
    model.addAttribute("rulesOut", rulesOut(listed.manifest()));
    model.addAttribute("tolerances", tolerances(listed.manifest()));
    return "explorer/model";
  }

  /** The bands of a model with reference weights follow from the distance of its 4-bit copy. */
  private static @Nullable String rulesOut(Manifest manifest) {
    return manifest.hasReference()
        ? "4-bit weights, and any model that is as far from the original"
        : manifest.calibration().get(Manifest.RULES_OUT);
  }

  private static Map<String, Double> tolerances(Manifest manifest) {
    if (!manifest.hasReference()) {
      return manifest.bands();
    }
    return Stream.of(InferenceTier.FULL, InferenceTier.REDUCED)
        .collect(
            Collectors.toMap(
                tier -> tier.label() + " tier, in logits",
                tier -> BandUnit.band(manifest.band(Manifest.DISTANCE), tier),
                (first, _) -> first,
                TreeMap::new));
  }

  private static OfferRow row(OfferBook.Available available, ModelActivity activity) {
    DeviceOffer offer = available.offer();
    InferenceOffer terms = offer.terms();
    var measured = available.measured();
    ModelActivity.Uptime uptime =
        activity.uptime().getOrDefault(terms.device(), new ModelActivity.Uptime(0, 0));
    return new OfferRow(
        terms.device(),
        offer.hardware(),
        offer.rules().tier().label(),
        available.isUnenforced(),
        offer.service().wakeS(),
        price(terms.inputPrice()),
        offer.cache().map(cache -> price(cache.price())).orElse("–"),
        available.model().listed().manifest().modelKind().isChat()
            ? price(terms.outputPrice())
            : "–",
        available.contextTokens(),
        offer.isAsleep() ? "asleep" : available.freeSlots() + " of " + terms.slots(),
        withUnit(measured.firstTokenMs(), " ms"),
        measured.tokensPerS().equals(OptionalLong.of(0))
            ? "under 0.5 tokens/s"
            : withUnit(measured.tokensPerS(), " tokens/s"),
        measured.requests() == 0 ? "–" : measured.errorPercent() + " %",
        PageFormats.share(uptime.seenS(), uptime.knownS()));
  }

  private static String price(long baseUnits) {
    return Units.dollars(BigInteger.valueOf(baseUnits));
  }

  private static String withUnit(OptionalLong value, String unit) {
    return value.isPresent() ? value.getAsLong() + unit : "–";
  }
}
