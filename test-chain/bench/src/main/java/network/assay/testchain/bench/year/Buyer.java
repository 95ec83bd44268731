package network.assay.testchain.bench.year;

import java.io.IOException;
import java.math.BigInteger;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.SessionClose;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.contracts.protocol.payment.PaymentMethods;
import network.assay.contracts.service.KeyFiles;
import network.assay.testchain.bench.busy.roles.LocalHttp;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.devnet.Parallel;
import tools.jackson.databind.json.JsonMapper;

/** A funded wallet that signs sessions of one cent. They outlast the run. */
final class Buyer {
  /** Dearer than the real agent's, so that no purchase goes to a stand-in device. */
  static final long INPUT_PRICE = 30_000_000;

  static final long OUTPUT_PRICE = 120_000_000;

  private static final BigInteger BUDGET = BigInteger.valueOf(10_000);
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final YearNetwork network;
  private final Eip712Domain domain;
  private final Secp256k1.PrivateKey wallet = KeyFiles.random();
  private final Secp256k1.PrivateKey signer = KeyFiles.random();
  private final Bytes32 model;
  private final long expiryS = Instant.now().plus(Duration.ofHours(20)).getEpochSecond();
  private final long validBeforeS = Instant.now().plus(Duration.ofHours(1)).getEpochSecond();
  private final AtomicLong salts = new AtomicLong();

  /** A session with its signed payment. */
  record Order(Bytes32 id, InferenceSession terms, Signature signature) {}

  Buyer(YearNetwork network) {
    this.network = network;
    domain = network.contracts().inference().domain();
    model = Bytes32.fromHex(network.testnet().offer().path("model").asString());
    network.testnet().team().fundConsumer(address());
  }

  Address address() {
    return wallet.address();
  }

  /** Orders with the real agent's device. */
  List<Order> orders(int count) {
    Address device = network.agent().account("device.key");
    return Stream.generate(() -> order(device)).limit(count).toList();
  }

  Order order(Address device) {
    var at = network.contracts().deployment();
    var terms =
        new InferenceSession(
            address(),
            signer.address(),
            device,
            model,
            INPUT_PRICE,
            OUTPUT_PRICE,
            BUDGET,
            PaymentMethods.EIP3009,
            expiryS,
            salts.incrementAndGet());
    Bytes32 id = terms.digest(domain);
    var payment =
        new PaymentAuthorization(
            address(), at.vault(), BUDGET, BigInteger.ZERO, BigInteger.valueOf(validBeforeS), id);
    return new Order(id, terms, wallet.sign(payment.digest(at.tokenDomain())));
  }

  TxIntent opening(Order order) {
    return network
        .contracts()
        .inference()
        .open("open", order.terms(), new MarketCalls.Payment(0, validBeforeS, order.signature()));
  }

  TxIntent ending(Order order) {
    return network
        .contracts()
        .inference()
        .end("end", order.terms(), new SessionClose(order.id()).sign(domain, signer));
  }

  /** Sends all orders to the coordinator at once, and waits until their sessions are open. */
  void open(List<Order> orders) {
    var _ =
        Parallel.all(orders.stream().<Callable<Boolean>>map(order -> () -> open(order)).toList());
  }

  private boolean open(Order order) throws IOException, InterruptedException {
    Map<String, String> body =
        Map.of(
            "session",
            Hex.encode(order.terms().words()),
            "validAfter",
            "0",
            "validBefore",
            Long.toString(validBeforeS),
            "signature",
            order.signature().hex());
    HttpRequest request =
        LocalHttp.request(network.port(), "/v1/inference/sessions")
            .timeout(YearNetwork.TIMEOUT)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(JsonMapper.shared().writeValueAsString(body)))
            .build();
    Instant end = Instant.now().plus(YearNetwork.TIMEOUT);
    while (true) {
      HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
      if (response.statusCode() == 200) {
        return true;
      }
      if (!response.body().contains("SESSION_OPENING") || Instant.now().isAfter(end)) {
        throw new DevnetException("The coordinator did not open a session: " + response.body());
      }
    }
  }
}
