package network.assay.coordinator.app.inference.http;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.math.BigInteger;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.coordinator.app.chain.Chain.ChainUnavailable;
import network.assay.coordinator.app.inference.AuditRecords;
import network.assay.coordinator.app.inference.DeviceOffer;
import network.assay.coordinator.app.inference.InferenceModule;
import network.assay.coordinator.app.inference.ModelDirectory;
import network.assay.coordinator.app.inference.OfferBook;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.manifest.AuditMethod;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.models.embeddings.RerankWorkload;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.ModelAndView;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/** Adds the models on offer to the home page and the market page. */
public final class ModelShelf implements WebMvcConfigurer, HandlerInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(ModelShelf.class);
  private static final int ROWS_MAX = 50;

  /** The output price of a model that writes no tokens. */
  static final String NO_OUTPUT = "none";

  private final InferenceModule inference;

  /**
   * A model at one tier. A model without tiers shows its precision instead.
   *
   * @param devices those that are awake
   * @param sleeping the devices that must wake first
   */
  public record Row(
      Bytes32 id,
      String name,
      String kind,
      String inputPrice,
      String cachedPrice,
      String outputPrice,
      int contextTokens,
      String tier,
      int devices,
      int sleeping,
      AuditRecords.Counts audits,
      String request,
      boolean inChatPage,
      TokenPrices prices) {}

  ModelShelf(InferenceModule inference) {
    this.inference = inference;
  }

  @Override
  public void addInterceptors(InterceptorRegistry registry) {
    registry.addInterceptor(this).addPathPatterns("/", "/market");
  }

  @Override
  public void postHandle(
      HttpServletRequest request,
      HttpServletResponse response,
      Object handler,
      @Nullable ModelAndView page) {
    try {
      if (page != null) {
        ModelSearch search =
            new ModelSearch(parameter(request, "model"), parameter(request, "modelSort"));
        List<Row> found = search.apply(rows());
        List<Row> shown = found.stream().limit(ROWS_MAX).toList();
        page.addObject("sold", shown);
        page.addObject("hasSleepingModels", shown.stream().anyMatch(row -> row.sleeping() > 0));
        page.addObject("modelCount", found.size());
        page.addObject("isModelSearch", !search.words().isBlank());
      }
    } catch (ChainUnavailable e) {
      LOG.debug("The page is shown without models. {}", e.getMessage());
    }
  }

  private static String parameter(HttpServletRequest request, String name) {
    return Objects.requireNonNullElse(request.getParameter(name), "");
  }

  /** Every client can use an awake offer, so a row has a sleeping one's prices only without one. */
  private List<Row> rows() {
    return inference.offers().withSleeping(inference.chain().nowS()).stream()
        .sorted(Comparator.comparing(each -> each.offer().isAsleep()))
        .collect(
            Collectors.groupingBy(each ->
                Map.entry(
                    each.offer().terms().model(),
                    each.offer().rules().tier() == InferenceTier.REDUCED)))
        .values()
        .stream()
        .map(this::row)
        .toList();
  }

  private Row row(List<OfferBook.Available> offers) {
    DeviceOffer cheapest = offers.getFirst().offer();
    ModelDirectory.Loaded model = offers.getFirst().model();
    Manifest manifest = model.listed().manifest();
    Bytes32 id = model.listed().id();
    boolean chats = manifest.modelKind().isChat();
    int sleeping = (int) offers.stream().filter(each -> each.offer().isAsleep()).count();
    return new Row(
        id,
        name(inference, model.listed()),
        manifest.kind(),
        dollars(cheapest.terms().inputPrice()),
        cheapest.cache().map(cache -> dollars(cache.price())).orElse("no discount"),
        chats ? dollars(cheapest.terms().outputPrice()) : NO_OUTPUT,
        offers.stream().mapToInt(OfferBook.Available::contextTokens).max().orElse(0),
        promise(offers.getFirst()),
        offers.size() - sleeping,
        sleeping,
        inference.auditRecords().of(id),
        request(inference, offers.getFirst()),
        offers.stream().anyMatch(OfferBook.Available::suitsChatPage),
        manifest.surcharge().addedTo(cheapest.terms().prices()));
  }

  /** The id if the name leads to another model. */
  private static String name(InferenceModule inference, ListedModel model) {
    String name = model.manifest().name();
    return inference.models().find(name).filter(named -> named.id().equals(model.id())).isPresent()
        ? name
        : model.id().hex();
  }

  /**
   * A command that buys from this offer. A manifest's name needs no quoting for a shell or JSON.
   */
  public static String request(InferenceModule inference, OfferBook.Available offer) {
    ListedModel model = offer.model().listed();
    return proxyHint(offer)
        + "curl http://127.0.0.1:8484%s \\\n  -d '{\"model\": \"%s\", %s}'"
            .formatted(
                offer.model().workload().route(),
                name(inference, model),
                example(model.manifest().kind(), model.manifest().modelKind().isChat()));
  }

  private static String promise(OfferBook.Available available) {
    Manifest manifest = available.model().listed().manifest();
    InferenceTier tier = available.offer().rules().tier();
    if (available.isSealedOnly()) {
      return manifest.precision() + ", sealed only: trust rests on the TEE alone";
    }
    String caveat = available.isUnenforced() ? ", not enforced" : "";
    if (!AuditMethod.of(manifest).checksPrecision()) {
      caveat = ", not checked by one audit";
    }
    String promise =
        tier == InferenceTier.NONE ? manifest.precision() : tier.label() + " tier" + caveat;
    return available.surcharge().isNone()
        ? promise
        : "%s; audits add %d %% to these prices"
            .formatted(promise, available.surcharge().percent());
  }

  private static String proxyHint(OfferBook.Available available) {
    if (available.isSealedOnly()) {
      return "# Start the proxy with --sealed --attestation-policy FILE.\n";
    }
    return available.offer().rules().tier() == InferenceTier.REDUCED
        ? "# Start the proxy with --tier reduced.\n"
        : "";
  }

  private static String example(String kind, boolean chats) {
    if (chats) {
      return "\"messages\": [{\"role\": \"user\", \"content\": \"Hello\"}]";
    }
    return kind.equals(RerankWorkload.KIND)
        ? "\"query\": \"Which is a fruit?\", \"documents\": [\"A hammer\", \"An apple\"]"
        : "\"input\": \"Hello\"";
  }

  private static String dollars(long baseUnits) {
    return Units.dollars(BigInteger.valueOf(baseUnits));
  }
}
