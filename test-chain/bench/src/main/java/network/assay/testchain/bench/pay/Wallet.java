package network.assay.testchain.bench.pay;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.contracts.protocol.payment.Sessions;
import network.assay.contracts.protocol.payment.Voucher;
import network.assay.testchain.devnet.DevnetException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** A client with an open session, which signs vouchers and sends paid requests. */
final class Wallet {
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final byte[] BODY =
      "{\"model\":\"all-MiniLM-L6-v2\",\"input\":\"A passage.\"}".getBytes(UTF_8);

  private final HttpClient http;
  private final URI url;
  private final Secp256k1.PrivateKey key;
  private final Eip712Domain domain;
  private final ObjectNode accepted;
  private final long jobId;
  private final BigInteger price;
  private final Address acceptor;

  /** Opens a session with a budget for {@code requests} requests, and buys the first. */
  static Wallet open(
      HttpClient http, URI coordinator, Deployment at, Secp256k1.PrivateKey key, long requests)
      throws IOException, InterruptedException {
    URI url = coordinator.resolve("/v1/embeddings");
    HttpResponse<String> priced = send(http, url, key, "");
    String header =
        priced
            .headers()
            .firstValue("PAYMENT-REQUIRED")
            .orElseThrow(() -> new DevnetException("expected a price, got " + priced.body()));
    for (JsonNode way : JSON.readTree(Base64.getDecoder().decode(header)).path("accepts")) {
      if (way.path("scheme").asString("").equals("assay-session")) {
        return new Wallet(http, url, at, key, (ObjectNode) way, requests);
      }
    }
    throw new DevnetException("no device serves sessions");
  }

  private Wallet(
      HttpClient http,
      URI url,
      Deployment at,
      Secp256k1.PrivateKey key,
      ObjectNode way,
      long requests)
      throws IOException, InterruptedException {
    this.http = http;
    this.url = url;
    this.key = key;
    this.domain = Sessions.domain(at.markets());
    this.price = new BigInteger(way.path("amount").asString("0"));
    this.acceptor = Address.fromHex(way.path("payTo").asString(""));
    int bytes = 32 * Order.TYPE.fields().size();
    String words = way.path("extra").path("order").asString("");
    byte[] changed = Hex.decode(words, bytes);
    byte[] amount = price.multiply(BigInteger.valueOf(requests)).toByteArray();
    java.util.Arrays.fill(changed, 8 * 32, 9 * 32, (byte) 0);
    System.arraycopy(amount, 0, changed, 9 * 32 - amount.length, amount.length);
    Order order = Order.fromWords(changed);
    Bytes32 orderHash = order.digest(domain);
    this.jobId = JobIds.metered(orderHash, 1);
    way.putObject("extra");
    this.accepted = way;
    BigInteger before = BigInteger.valueOf(order.orderDeadline());
    PaymentAuthorization payment =
        PaymentAuthorization.forOrder(order, orderHash, at.vault(), BigInteger.ZERO, before);
    ObjectNode open = JSON.createObjectNode();
    open.put("order", Hex.encode(order.words()));
    open.put("validBefore", before.toString());
    open.put("signature", payment.sign(at.tokenDomain(), key).hex());
    HttpResponse<String> answer = send(payment(1, open));
    if (answer.statusCode() != 200) {
      throw new DevnetException("the session was not opened: " + answer.body());
    }
  }

  long jobId() {
    return jobId;
  }

  BigInteger price() {
    return price;
  }

  /** Returns the payment header for the nth request. The first was paid on opening the session. */
  String payment(long n) {
    return payment(n, null);
  }

  private String payment(long n, @org.jspecify.annotations.Nullable ObjectNode open) {
    BigInteger cumulative = price.multiply(BigInteger.valueOf(n));
    ObjectNode message = JSON.createObjectNode();
    message.put("x402Version", 2);
    message.set("accepted", accepted);
    ObjectNode payload = message.putObject("payload");
    ObjectNode voucher = payload.putObject("voucher");
    voucher.put("jobId", JobIds.text(jobId));
    voucher.put("cumulative", cumulative.toString());
    voucher.put("signature", new Voucher(jobId, acceptor, cumulative).sign(domain, key).hex());
    if (open != null) {
      payload.set("open", open);
    }
    return Base64.getEncoder().encodeToString(JSON.writeValueAsBytes(message));
  }

  HttpResponse<String> send(String payment) throws IOException, InterruptedException {
    return send(http, url, key, payment);
  }

  /** Sends a paid request and cancels it without waiting for the response. Returns true. */
  boolean hangUp(String payment) throws InterruptedException {
    var going = http.sendAsync(request(url, key, payment), HttpResponse.BodyHandlers.ofString());
    Thread.sleep(1);
    var _ = going.cancel(true);
    return true;
  }

  private static HttpResponse<String> send(
      HttpClient http, URI url, Secp256k1.PrivateKey key, String payment)
      throws IOException, InterruptedException {
    return http.send(request(url, key, payment), HttpResponse.BodyHandlers.ofString());
  }

  private static HttpRequest request(URI url, Secp256k1.PrivateKey key, String payment) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(url)
            .header("Content-Type", "application/json")
            .header("Authorization", "Bearer " + key.address().hex())
            .POST(HttpRequest.BodyPublishers.ofByteArray(BODY));
    if (!payment.isEmpty()) {
      request.header("PAYMENT-SIGNATURE", payment);
    }
    return request.build();
  }
}
