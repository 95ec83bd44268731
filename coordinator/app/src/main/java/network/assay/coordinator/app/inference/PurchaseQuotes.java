package network.assay.coordinator.app.inference;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.inference.InferenceOffer;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.protocol.payment.PaymentMethods;
import network.assay.coordinator.pay.ExactPayment;
import network.assay.coordinator.pay.Requirements;
import network.assay.oracle.inference.routing.RequestShape;
import network.assay.oracle.inference.routing.Router;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.inference.workload.Usage;

/**
 * Prices OpenAI requests for x402 clients. A quote is a session for one request, paid through its
 * deposit address. It returns with the payment under a MAC, so nothing is stored before someone
 * pays.
 */
final class PurchaseQuotes {
  /** How long a client's signature is valid. */
  private static final long SIGNATURE_S = 120;

  /** When a deposit that no session took becomes refundable; later than any signature ends. */
  private static final long REFUNDABLE_S = 240;

  /** The session ends when its request does. This limit applies if the coordinator crashes. */
  private static final long SESSION_S = 3_600;

  private static final long DEPOSIT_S = 86_400;

  private static final int SESSION_BYTES = Bytes32.SIZE * InferenceSession.TYPE.fields().size();

  private final InferenceChain chain;
  private final MarketTerms market;
  private final OfferBook book;
  private final Address signer;
  private final Bytes32 secret;
  private final SecureRandom random = new SecureRandom();

  record Quote(InferenceSession session, long refundableAt) {}

  PurchaseQuotes(InferenceChain chain, OfferBook book, Secp256k1.PrivateKey key) {
    this.chain = chain;
    this.market = chain.terms();
    this.book = book;
    this.signer = key.address();
    this.secret = Keccak.hash("assay/inference/x402/v1".getBytes(UTF_8), key.secretBytes());
  }

  /**
   * Validates the request, and quotes its maximum cost on the best device, or the deposit if that
   * is more.
   */
  Requirements quote(Purchases.Ask ask, Address payer) {
    long nowS = chain.nowS();
    String name = ask.model().manifest().name();
    List<OfferBook.Available> offers =
        book.available(nowS).stream()
            .filter(each -> each.offer().terms().model().equals(ask.model().id()))
            .toList();
    if (offers.isEmpty()) {
      throw Refusals.of(
          503, Refusals.DEVICE_UNAVAILABLE, "No device offers " + name + " at the moment.");
    }
    Map<InferenceRules, Usage> usages = usages(offers, ask);
    Usage usage =
        new Usage(
            usages.values().stream().mapToLong(Usage::inputTokens).max().orElseThrow(),
            usages.values().stream().mapToLong(Usage::outputTokens).max().orElseThrow());
    offers = offers.stream().filter(each -> usages.containsKey(each.offer().rules())).toList();
    if (offers.stream().noneMatch(each -> fits(each, usage))) {
      throw RequestRefused.tooLong(
          offers.stream().mapToInt(OfferBook.Available::contextTokens).max().orElse(0),
          usage.inputTokens() + " tokens");
    }
    InferenceOffer offer =
        choose(offers.stream().filter(each -> fits(each, usage)).toList(), ask, payer);
    BigInteger budget =
        market
            .cost(offer.prices(), usage, ask.audit())
            .max(ask.deposit())
            .max(market.depositMin())
            .max(BigInteger.ONE);
    long expiry =
        nowS
            + Math.min(
                ask.deposit().signum() > 0 ? DEPOSIT_S : SESSION_S, market.params().sessionMaxS());
    InferenceSession session =
        new InferenceSession(
            payer,
            signer,
            offer.device(),
            offer.model(),
            offer.inputPrice(),
            offer.outputPrice(),
            budget,
            PaymentMethods.DEPOSIT,
            expiry,
            random.nextLong(Long.MAX_VALUE));
    return requirements(new Quote(session, nowS + REFUNDABLE_S), ask);
  }

  /**
   * The request's largest usage under each of the offered rules that allow it. Refuses it if none
   * does.
   */
  private static Map<InferenceRules, Usage> usages(
      List<OfferBook.Available> offers, Purchases.Ask ask) {
    Map<InferenceRules, Usage> usages = new HashMap<>();
    List<InferenceRules> offered =
        offers.stream()
            .map(each -> each.offer().rules())
            .distinct()
            .sorted(Comparator.comparingInt(InferenceRules::version))
            .toList();
    for (InferenceRules rules : offered) {
      try {
        usages.put(
            rules,
            offers.getFirst().model().codec().usageMax(new Call(ask.body(), Bytes32.ZERO, rules)));
      } catch (RequestRefused refused) {
        if (usages.isEmpty() && rules.equals(offered.getLast())) {
          throw refused;
        }
      }
    }
    return usages;
  }

  /**
   * A quote holds no slot, so a little noise spreads a burst of quotes over devices that rank
   * alike.
   */
  private InferenceOffer choose(
      List<OfferBook.Available> offers, Purchases.Ask ask, Address payer) {
    RequestShape shape = ask.shape();
    Router.Target best =
        book.router()
            .suggest(
                payer,
                shape,
                offers.stream()
                    .map(each -> {
                      InferenceOffer terms = each.offer().terms();
                      return new Router.Option(
                          each.target(),
                          terms.slots(),
                          Math.max(0, terms.slots() - each.freeSlots() - each.measured().running()),
                          shape.costAt(terms.prices()) * random.nextDouble(1, 1.1));
                    })
                    .toList());
    return offers.stream()
        .filter(each -> each.target().equals(best))
        .findFirst()
        .orElseThrow()
        .offer()
        .terms();
  }

  /** The secret that spends a session's deposit. */
  Bytes32 secretOf(Bytes32 session) {
    return Keccak.hash(secret.toArray(), "key".getBytes(UTF_8), session.toArray());
  }

  /** A device that states no context serves whatever the codec accepts. */
  private static boolean fits(OfferBook.Available each, Usage usage) {
    return each.offer().service().contextTokens() == 0
        || usage.inputTokens() < each.contextTokens();
  }

  Requirements requirements(Quote quote, Purchases.Ask ask) {
    Eip712Domain token = market.token();
    return new Requirements(
        ExactPayment.SCHEME,
        Requirements.network(market.chainId()),
        quote.session().budget(),
        token.verifyingContract(),
        market.depositAddress(quote.session(), quote.refundableAt()),
        SIGNATURE_S,
        new TreeMap<>(
            Map.of(
                Requirements.FLOW,
                Requirements.UPFRONT,
                "name",
                token.name(),
                "version",
                token.version(),
                "session",
                Hex.encode(quote.session().words()),
                "refundableAt",
                Long.toString(quote.refundableAt()),
                "mac",
                mac(quote, ask).hex())));
  }

  /** The quote that a client returned, if this coordinator made it for this very request. */
  Quote read(Requirements accepted, Purchases.Ask ask) {
    if (!accepted.scheme().equals(ExactPayment.SCHEME)) {
      throw Refusals.of(400, "UNSUPPORTED_SCHEME", "This model is paid with the scheme exact.");
    }
    String refundableAt = accepted.extra("refundableAt");
    Quote quote =
        new Quote(
            InferenceSession.fromWords(Hex.decode(accepted.extra("session"), SESSION_BYTES)),
            refundableAt.matches("[0-9]{1,12}") ? Long.parseLong(refundableAt) : 0);
    if (!MessageDigest.isEqual(
        mac(quote, ask).toArray(), Bytes32.fromHex(accepted.extra("mac")).toArray())) {
      throw Refusals.of(
          400,
          "OTHER_REQUEST",
          "The payment is for another request or another coordinator. Send the request without it to get a price.");
    }
    return quote;
  }

  /**
   * The payload of a session's one request. Its salt is secret, and the same on every repetition.
   */
  Payload payload(Bytes32 session, Purchases.Ask ask) {
    return new Payload(
        Keccak.hash(secret.toArray(), "salt".getBytes(UTF_8), session.toArray()), ask.body());
  }

  private Bytes32 mac(Quote quote, Purchases.Ask ask) {
    return Keccak.hash(
        Bytes.start()
            .raw(secret)
            .utf8("quote")
            .raw(quote.session().digest(market.domain()))
            .u64(quote.refundableAt())
            .u8(ask.audit() ? 1 : 0)
            .raw(Keccak.hash(ask.body()))
            .utf8(ask.deposit().signum() > 0 ? "deposit" : "")
            .toArray());
  }
}
