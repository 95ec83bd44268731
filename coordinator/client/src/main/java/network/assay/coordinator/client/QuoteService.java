package network.assay.coordinator.client;

import java.math.BigInteger;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.payment.PaymentMethods;
import tools.jackson.databind.JsonNode;

/** Requests quotes from the coordinator, and checks that they match the request. */
final class QuoteService {
  private final CoordinatorApi api;
  private final Deployment deployment;
  private final Address consumer;
  private final InputSealer sealer;

  QuoteService(CoordinatorApi api, Deployment deployment, Address consumer) {
    this.api = api;
    this.deployment = deployment;
    this.consumer = consumer;
    this.sealer = new InputSealer(api, deployment, InstantSource.system());
  }

  ConsumerClient.Quote quote(JobRequest request) {
    if (request.replicas().isPresent()) {
      throw new ConsumerException(
          "DRAWN_LATER",
          "Providers of replicated work are drawn after payment, so there is no quote. Use --max-price to limit the cost.");
    }
    if (request.seal().isEmpty()) {
      return quote(request, request, Optional.empty());
    }
    InputSealer.Sealed sealed = sealer.seal(request, request.seal().get(), consumer);
    return quote(request, sealed.request(), Optional.of(sealed.resultSecret()));
  }

  private ConsumerClient.Quote quote(
      JobRequest asked, JobRequest request, Optional<Bytes32> resultSecret) {
    request.requireAdmissible();
    byte[] spec = request.spec().toBytes();
    JsonNode answer = api.post("/v1/quotes", request.ask(spec));
    Order template = Order.fromWords(Order.TYPE.wordsFromText(texts(answer.path("order"))));
    requireAsAsked(request, spec, template);
    var terms =
        network.assay.contracts.protocol.payment.Quote.fromWords(
            network.assay.contracts.protocol.payment.Quote.TYPE.wordsFromText(
                texts(answer.path("quoteTerms"))));
    Bytes32 digest = terms.digest(deployment.marketDomain());
    Signature signature = Signature.fromHex(answer.path("quoteSignature").asString(""));
    require(
        "quote",
        Secp256k1.recover(digest, signature).equals(Optional.of(template.matcher()))
            && terms.specHash().equals(template.specHash())
            && terms.price().compareTo(template.priceMax()) <= 0);
    return new ConsumerClient.Quote(
        request,
        spec,
        template,
        terms.price(),
        terms.validUntil(),
        digest,
        resultSecret,
        asked,
        owner(answer));
  }

  BigInteger price(JobRequest request) {
    return new BigInteger(
        api.post("/v1/quotes", request.ask(request.spec().toBytes()).put("reserve", false))
            .path("quoteTerms")
            .path("price")
            .asString());
  }

  /** Returns the provider, or zero if the coordinator does not report it. */
  private static Address owner(JsonNode node) {
    String text = node.path("owner").asString("");
    return text.isEmpty() ? Address.ZERO : Address.fromHex(text);
  }

  Set<Address> owners(JobRequest request) {
    String unit = request.budget().isPresent() ? "gpu-second" : "job";
    Set<Address> out = new TreeSet<>();
    for (JsonNode offer : api.get("/v1/network").path("offers")) {
      boolean fits =
          offer.path("unit").asString("").equals(unit)
              && (offer.path("grades").asInt(0) & request.grade().bit()) != 0
              && new BigInteger(offer.path("price").asString("0")).compareTo(request.priceMax())
                  <= 0;
      if (fits) {
        out.add(owner(offer));
      }
    }
    out.remove(Address.ZERO);
    return out;
  }

  /**
   * Checks that the coordinator's proposed order matches the request's work and price limits. The
   * deadlines and the matcher (the coordinator's address) are not checked.
   */
  static void requireAsAsked(JobRequest request, byte[] spec, Order order) {
    require("specHash", order.specHash().equals(JobSpec.hash(spec)));
    require("grade", order.grade() == request.grade().code());
    require("deviceClass", order.deviceClass().equals(request.deviceClass()));
    require("regions", order.regions() == request.regions());
    require("amount", order.amount().compareTo(request.amountMax()) <= 0);
    require("priceMax", order.priceMax().compareTo(request.priceMax()) <= 0);
    require("lane", order.lane() == PaymentMethods.EIP3009);
    require("callback", order.callback().isZero() && order.callbackGas() == 0);
  }

  private static void require(String member, boolean holds) {
    if (!holds) {
      throw new ConsumerException(
          "QUOTE_DIFFERS", "The coordinator's order differs from the request: " + member);
    }
  }

  private static Map<String, String> texts(JsonNode node) {
    Map<String, String> out = new LinkedHashMap<>();
    for (String name : node.propertyNames()) {
      out.put(name, node.path(name).asString(""));
    }
    return out;
  }
}
