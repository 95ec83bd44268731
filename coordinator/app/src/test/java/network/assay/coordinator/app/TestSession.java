package network.assay.coordinator.app;

import static network.assay.coordinator.app.TestNetwork.CONSUMER;

import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.contracts.protocol.payment.Sessions;
import network.assay.contracts.protocol.payment.Voucher;
import network.assay.coordinator.pay.SessionPayment;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * What the consumer signs in one session.
 *
 * @param way of paying, as the coordinator's price named it
 */
record TestSession(TestNetwork network, JsonNode way, Order order) {
  /** One that is funded for so many requests. */
  static TestSession of(TestNetwork network, JsonNode way, int requests) {
    Order proposed = Order.fromWords(Hex.decode(way.at("/extra/order").asString(), 1_024));
    Map<String, String> members = new HashMap<>(proposed.toText());
    members.put("amount", proposed.priceMax().multiply(BigInteger.valueOf(requests)).toString());
    return new TestSession(network, way, Order.fromWords(Order.TYPE.wordsFromText(members)));
  }

  /** The way of paying by a session, if the coordinator at this port offers one. */
  static Optional<JsonNode> offeredAt(HttpClient http, int port) throws Exception {
    return http
        .send(request(port, "A passage.").build(), HttpResponse.BodyHandlers.discarding())
        .headers()
        .firstValue("PAYMENT-REQUIRED")
        .stream()
        .flatMap(price ->
            JsonMapper.shared()
                .readTree(Base64.getDecoder().decode(price))
                .path("accepts")
                .valueStream())
        .filter(way -> way.path("scheme").asString().equals(SessionPayment.SCHEME))
        .findFirst();
  }

  static HttpRequest.Builder request(int port, String text) {
    String body = "{\"model\":\"%s\",\"input\":\"%s\"}".formatted(TestNetwork.MODEL.hex(), text);
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v1/embeddings"))
        .header("Authorization", "Bearer " + CONSUMER.address().hex())
        .POST(HttpRequest.BodyPublishers.ofString(body));
  }

  private Eip712Domain market() {
    return Sessions.domain(network.at.markets());
  }

  long jobId() {
    return JobIds.metered(order.digest(market()), 1);
  }

  /** PAYMENT-SIGNATURE of a request; the first one opens the session. */
  String payment(long request) {
    BigInteger owed = order.priceMax().multiply(BigInteger.valueOf(request));
    String signature =
        new Voucher(jobId(), network.provider(), owed).sign(market(), CONSUMER).hex();
    var voucher =
        Map.of(
            "jobId", JobIds.text(jobId()), "cumulative", owed.toString(), "signature", signature);
    var payload =
        request == 1 ? Map.of("voucher", voucher, "open", opening()) : Map.of("voucher", voucher);
    return Base64.getEncoder()
        .encodeToString(
            JsonMapper.shared()
                .writeValueAsBytes(Map.of("x402Version", 2, "accepted", way, "payload", payload)));
  }

  private Map<String, String> opening() {
    Bytes32 hash = order.digest(market());
    BigInteger before = BigInteger.valueOf(order.orderDeadline());
    var pays =
        PaymentAuthorization.forOrder(order, hash, network.at.vault(), BigInteger.ZERO, before);
    return Map.of(
        "order",
        Hex.encode(order.words()),
        "validBefore",
        before.toString(),
        "signature",
        pays.sign(network.at.tokenDomain(), CONSUMER).hex());
  }
}
