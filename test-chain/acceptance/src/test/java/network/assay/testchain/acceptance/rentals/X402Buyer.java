package network.assay.testchain.acceptance.rentals;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.coordinator.pay.Requirements;
import network.assay.coordinator.pay.TransferAuthorization;
import network.assay.coordinator.pay.X402;
import network.assay.testchain.devnet.Devnet;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Buys streamed answers with x402. It never retries by itself, so it shows every failure. */
final class X402Buyer implements AutoCloseable {
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final AtomicLong spent = new AtomicLong();
  private final Devnet devnet;
  private final Secp256k1.PrivateKey key;

  /** A purchase whose answer has begun. */
  record Purchase(HttpRequest paid, HttpResponse<Stream<String>> response) {}

  X402Buyer(Devnet devnet, Secp256k1.PrivateKey key) {
    this.devnet = devnet;
    this.key = key;
  }

  Purchase begin(String body) throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(devnet.coordinatorUrl().resolve("/v1/chat/completions"))
            .header("Content-Type", "application/json")
            .header("Authorization", "Bearer " + key.address().hex())
            .POST(HttpRequest.BodyPublishers.ofString(body));
    HttpResponse<String> price = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    assertThat(price.statusCode()).as(price.body()).isEqualTo(402);
    byte[] required =
        Base64.getDecoder().decode(price.headers().allValues(X402.REQUIRED).getFirst());
    JsonNode quote = JsonMapper.shared().readTree(required).at("/accepts/0");
    return send(request.header(X402.SIGNATURE, sign(quote)).build());
  }

  private String sign(JsonNode quote) {
    Requirements terms = Requirements.read(quote);
    var transfer =
        new TransferAuthorization(
            key.address(),
            terms.payTo(),
            terms.amount(),
            BigInteger.ZERO,
            BigInteger.valueOf(Instant.now().getEpochSecond() + terms.maxTimeoutSeconds()),
            Keccak.hashUtf8(UUID.randomUUID().toString()));
    String signature = transfer.sign(devnet.contracts().deployment().tokenDomain(), key).hex();
    var payload = Map.of("authorization", transfer.toText(), "signature", signature);
    var payment = Map.of("x402Version", 2, "accepted", quote, "payload", payload);
    return Base64.getEncoder().encodeToString(JsonMapper.shared().writeValueAsBytes(payment));
  }

  Purchase send(HttpRequest paid) throws IOException, InterruptedException {
    return new Purchase(paid, http.send(paid, HttpResponse.BodyHandlers.ofLines()));
  }

  /** Reads the answer to its end, and notes its receipt's cost. */
  void finish(Purchase purchase) {
    List<String> lines = purchase.response().body().filter(line -> !line.isEmpty()).toList();
    assertThat(lines).endsWith("data: [DONE]");
    String last = lines.get(lines.size() - 2).substring("data: ".length());
    JsonNode cost = JsonMapper.shared().readTree(last).at("/assay/cost");
    assertThat(cost.isString()).as(last).isTrue();
    spent.addAndGet(Long.parseLong(cost.asString()));
  }

  BigInteger spent() {
    return BigInteger.valueOf(spent.get());
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
