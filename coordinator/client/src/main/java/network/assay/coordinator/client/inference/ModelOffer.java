package network.assay.coordinator.client.inference;

import java.math.BigInteger;
import java.util.Base64;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.CacheTerms;
import network.assay.contracts.protocol.inference.Enclave;
import network.assay.contracts.protocol.inference.InferenceOffer;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.protocol.inference.PayloadSealing;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.inference.Surcharge;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.oracle.inference.routing.Router;
import network.assay.oracle.inference.workload.Usage;
import tools.jackson.databind.JsonNode;

/**
 * A device's offer as the coordinator lists it. Only {@code signed} and the enclave statement are
 * covered by the device's signature.
 *
 * @param evidence the enclave's hardware evidence; empty outside a TEE
 * @param rules those of this client's requests, which may be newer if they are sealed
 * @param wakeS if the model must wake first, how long its last start took; otherwise 0
 * @param surcharge what this client pays on top of the prices; none if it seals its requests
 */
public record ModelOffer(
    SignedMessage<InferenceOffer> signed,
    String name,
    String kind,
    String precision,
    int contextTokens,
    Optional<Enclave> enclave,
    byte[] evidence,
    MarketTerms terms,
    InferenceRules rules,
    Optional<CacheTerms> cache,
    int wakeS,
    Surcharge surcharge) {
  /** An offer without a surcharge. */
  public ModelOffer(
      SignedMessage<InferenceOffer> signed,
      String name,
      String kind,
      String precision,
      int contextTokens,
      Optional<Enclave> enclave,
      byte[] evidence,
      MarketTerms terms,
      InferenceRules rules,
      Optional<CacheTerms> cache,
      int wakeS) {
    this(
        signed,
        name,
        kind,
        precision,
        contextTokens,
        enclave,
        evidence,
        terms,
        rules,
        cache,
        wakeS,
        Surcharge.NONE);
  }

  /** An offer whose model is awake. */
  public ModelOffer(
      SignedMessage<InferenceOffer> signed,
      String name,
      String kind,
      String precision,
      int contextTokens,
      Optional<Enclave> enclave,
      byte[] evidence,
      MarketTerms terms,
      InferenceRules rules,
      Optional<CacheTerms> cache) {
    this(signed, name, kind, precision, contextTokens, enclave, evidence, terms, rules, cache, 0);
  }

  /** An offer without a discount for cached input. */
  public ModelOffer(
      SignedMessage<InferenceOffer> signed,
      String name,
      String kind,
      String precision,
      int contextTokens,
      Optional<Enclave> enclave,
      byte[] evidence,
      MarketTerms terms,
      InferenceRules rules) {
    this(
        signed,
        name,
        kind,
        precision,
        contextTokens,
        enclave,
        evidence,
        terms,
        rules,
        Optional.empty());
  }

  /** An offer without a tier, under the rules of release 0.2.0. */
  public ModelOffer(
      SignedMessage<InferenceOffer> signed,
      String name,
      String kind,
      String precision,
      int contextTokens,
      Optional<Enclave> enclave,
      byte[] evidence,
      MarketTerms terms) {
    this(
        signed,
        name,
        kind,
        precision,
        contextTokens,
        enclave,
        evidence,
        terms,
        InferenceRules.UNVERSIONED);
  }

  /**
   * The market's parameters at the time of the listing.
   *
   * @param timeS chain time
   * @param depositMin the smallest session budget for which the coordinator pays the gas
   */
  public record MarketTerms(long timeS, int auditFactor, long sessionMaxS, BigInteger depositMin) {}

  /** An offer for a client whose requests are not sealed. */
  static ModelOffer parse(JsonNode offer, JsonNode listing) {
    InferenceOffer signed = InferenceOffer.fromWords(words(offer.path("offer")));
    return new ModelOffer(
        new SignedMessage<>(signed, Signature.fromHex(offer.path("signature").asString())),
        offer.path("name").asString(),
        offer.path("kind").asString(),
        offer.path("precision").asString(),
        Math.max(1, offer.path("contextTokens").asInt()),
        Optional.of(offer.path("enclave"))
            .filter(JsonNode::isString)
            .map(enclave -> Enclave.fromWords(words(enclave))),
        Base64.getDecoder().decode(offer.path("evidence").asString("")),
        new MarketTerms(
            listing.path("timeS").asLong(),
            Math.clamp(listing.path("auditFactor").asInt(), 0, 255),
            listing.path("sessionMaxS").asLong(),
            new BigInteger(listing.path("depositMin").asString()).max(BigInteger.ONE)),
        InferenceRules.agreed(
            offer.path("rules").asInt(0),
            InferenceTier.ofLabel(offer.path("tier").asString("")).orElse(InferenceTier.REDUCED)),
        CacheTerms.stated(
            offer.path("cachedPrice").asLong(-1), offer.path("cacheS").asInt(0), signed.prices()),
        Math.max(0, offer.path("wakeS").asInt(0)),
        new Surcharge(
            Math.clamp(offer.path("surchargePercent").asInt(0), 0, Surcharge.PERCENT_MAX)));
  }

  /** This offer for sealed requests. They get the discount only with a secret scope. */
  ModelOffer sealedUnder(int rulesVersion) {
    InferenceRules sealed =
        rulesVersion > rules.version() ? InferenceRules.agreed(rulesVersion, rules.tier()) : rules;
    return new ModelOffer(
        signed,
        name,
        kind,
        precision,
        contextTokens,
        enclave,
        evidence,
        terms,
        sealed,
        cache.filter(_ -> sealed.version() >= PayloadSealing.SCOPED_RULES_VERSION),
        wakeS);
  }

  ModelOffer withEvidence(byte[] fetched) {
    return new ModelOffer(
        signed,
        name,
        kind,
        precision,
        contextTokens,
        enclave,
        fetched,
        terms,
        rules,
        cache,
        wakeS,
        surcharge);
  }

  private static byte[] words(JsonNode hex) {
    return Hex.decode(hex.asString(), 512);
  }

  public Address device() {
    return signed.message().device();
  }

  public Bytes32 model() {
    return signed.message().model();
  }

  public boolean isAsleep() {
    return wakeS > 0;
  }

  /** This listing with what the device signed for an earlier one. */
  ModelOffer atPricesOf(ModelOffer earlier) {
    return new ModelOffer(
        earlier.signed,
        name,
        kind,
        precision,
        contextTokens,
        enclave,
        evidence,
        terms,
        rules,
        cache,
        wakeS,
        surcharge);
  }

  Router.Target target() {
    return new Router.Target(device(), model());
  }

  int slots() {
    return Math.max(1, signed.message().slots());
  }

  public TokenPrices prices() {
    return signed.message().prices();
  }

  /** The prices with the surcharge, which price limits count. */
  public TokenPrices totalPrices() {
    return surcharge.addedTo(prices());
  }

  /**
   * An upper bound on what a request can cost, found without a tokenizer. Where the workload gives
   * no bound, a conversation fits the context, and a batch of texts has at most two tokens for each
   * byte of JSON.
   */
  BigInteger costMax(ApiRequest request, Optional<Usage> bound) {
    BigInteger amount =
        bound
            .map(most ->
                prices().amount(inputTokensMax(most), Math.min(contextTokens, most.outputTokens())))
            .orElseGet(
                () -> prices().amount(contextTokens + 2L * request.body().length, contextTokens));
    BigInteger requestedAudit =
        amount.multiply(BigInteger.valueOf(request.audit() ? terms.auditFactor() : 0));
    return amount.add(surcharge.on(amount)).add(requestedAudit).max(BigInteger.ONE);
  }

  /** How many output tokens this amount pays for, within the context. */
  long outputTokensFor(BigInteger amount) {
    BigInteger context = BigInteger.valueOf(contextTokens);
    BigInteger price = totalPrices().amount(0, contextTokens);
    return price.compareTo(amount) <= 0
        ? contextTokens
        : amount.multiply(context).divide(price).longValueExact();
  }

  /**
   * The context limits a conversation. A request without an answer has many inputs of that size.
   */
  private long inputTokensMax(Usage bound) {
    return bound.outputTokens() == 0
        ? bound.inputTokens()
        : Math.min(contextTokens, bound.inputTokens());
  }
}
