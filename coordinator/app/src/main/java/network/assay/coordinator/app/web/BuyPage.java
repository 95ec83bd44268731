package network.assay.coordinator.app.web;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.admission.Resources;
import network.assay.coordinator.app.api.model.QuoteResponse;
import network.assay.coordinator.app.json.ApiJson;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.offers.OfferService.Shown;
import network.assay.coordinator.app.orders.QuoteService;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.match.HardwareAsk;
import network.assay.coordinator.match.OwnerAsk;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import tools.jackson.databind.node.ObjectNode;

/** {@code /}: the page on which a consumer describes a job and gets a quote, without a wallet. */
@Controller
public class BuyPage {
  private static final int OFFERS_MAX = 500;

  private final OfferService offerService;
  private final QuoteService quotes;
  private final String image;

  /**
   * @param image the container image that the page suggests; empty for none
   */
  public BuyPage(OfferService offerService, QuoteService quotes, String image) {
    this.offerService = offerService;
    this.quotes = quotes;
    this.image = image;
  }

  @GetMapping("/")
  String page(Model model) {
    List<Shown> offers = offerService.shown(MarketPage.OFFERS_MAX);
    model.addAttribute("rentals", MarketPage.rentals(MarketRow.of(offers)));
    Map<String, String> classes = new TreeMap<>();
    offers.stream()
        .filter(shown -> shown.standing().offer().unit() == Offer.FIXED)
        .map(Node::of)
        .forEach(node -> classes.put(node.deviceClass(), node.hardware()));
    model.addAttribute("classes", classes);
    model.addAttribute(
        "models",
        Arrays.stream(EmbeddingModel.values())
            .filter(m -> m == EmbeddingModel.MINI_LM || offers.stream().anyMatch(o -> has(o, m)))
            .toList());
    model.addAttribute("inputBytesMax", EvidenceBundle.INPUT_BYTES_MAX);
    model.addAttribute("image", image);
    return "buy";
  }

  private static boolean has(Shown shown, EmbeddingModel model) {
    return shown.standing().models().contains(model.hash());
  }

  /**
   * Quotes a job. The server receives only the input's hash and length, not the input.
   *
   * @param text the job's specification
   * @param price the price limit, as typed
   * @param owner the only provider that may do the work; empty for any
   */
  @PostMapping("/quote")
  String quote(
      @RequestParam("spec") String text,
      @RequestParam("deviceClass") String deviceClass,
      @RequestParam("grade") Grade grade,
      @RequestParam("price") String price,
      @RequestParam(name = "owner", defaultValue = "") String owner,
      HttpServletRequest request,
      HttpServletResponse response,
      Model model) {
    response.setHeader("Cache-Control", "no-store");
    try {
      Optional<Bytes32> ofClass =
          deviceClass.isEmpty() ? Optional.empty() : Optional.of(Bytes32.fromHex(deviceClass));
      BigInteger priceMax = Money.read(price);
      byte[] spec = text.getBytes(StandardCharsets.UTF_8);
      JobSpec wanted = JobSpec.parse(spec);
      int cards = wanted.container().map(ContainerJob::gpus).orElse(0);
      OwnerAsk owners =
          owner.isEmpty() ? OwnerAsk.ANY : new OwnerAsk(Address.fromHex(owner), Set.of());
      QuoteService.Ask ask =
          new QuoteService.Ask(
              spec,
              grade,
              ofClass.orElse(Bytes32.ZERO),
              HardwareAsk.cards(cards).of(owners),
              0,
              priceMax,
              Optional.empty());
      fill(model, text, quotes.quote(ask, request.getRemoteAddr()));
      model.addAttribute("nodes", nodes(wanted, ofClass, ask));
    } catch (RefusedException e) {
      model.addAttribute("refused", e.refusals().isEmpty() ? e.detail() : "");
      model.addAttribute("shortfalls", e.refusals().stream().map(Shortfall::of).toList());
    } catch (ProtocolException e) {
      model.addAttribute("refused", String.valueOf(e.getMessage()));
      model.addAttribute("shortfalls", List.of());
    }
    return "quote";
  }

  private void fill(Model model, String spec, QuoteService.Quoted quoted) {
    ObjectNode json = ApiJson.MAPPER.valueToTree(QuoteResponse.of(quoted));
    model.addAttribute("json", json.put("spec", spec).toString());
    model.addAttribute("price", Money.text(quoted.order().amount()));
    model.addAttribute("validS", quoted.terms().validUntil() - quoted.nowS());
    model.addAttribute("device", quoted.offer().offer().device().hex());
    offerService.shown(OFFERS_MAX).stream()
        .filter(shown -> shown.standing().offerHash().equals(quoted.offer().offerHash()))
        .findFirst()
        .ifPresent(shown -> model.addAttribute("node", Node.of(shown)));
  }

  private List<Node> nodes(JobSpec spec, Optional<Bytes32> deviceClass, QuoteService.Ask ask) {
    Bytes32 readiness = spec.readiness();
    Resources needs = Resources.of(spec);
    return offerService.shown(OFFERS_MAX).stream()
        .filter(shown -> Node.does(shown, readiness, deviceClass, ask.grade()))
        .filter(shown -> shown.standing().offer().price().compareTo(ask.priceMax()) <= 0)
        .filter(shown -> shown.standing().says().hardware().cards() >= ask.hardware().cards())
        .filter(shown -> needs.fits(shown.view().hardware().limits()))
        .filter(shown -> ask.hardware().owners().admits(shown.view().operator()))
        .sorted(java.util.Comparator.comparing(shown -> shown.standing().offer().price()))
        .limit(8)
        .map(Node::of)
        .toList();
  }
}
