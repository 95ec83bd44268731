package network.assay.testchain.devnet;

import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.PersonalMessage;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.wallet.RelayClient;
import network.assay.coordinator.pay.TransferAuthorization;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Manages a wallet's hosted keys as the Account page does. */
public record KeyOwner(URI coordinator, Deployment deployment, Secp256k1.PrivateKey wallet) {
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /** A key that was created. */
  public record Key(Address account, String secret) {}

  /** Creates a key without limits. Amounts are token base units. */
  public Key create(String name, long amount) {
    return create(name, amount, 0, List.of());
  }

  /** Creates a key with a daily limit, or none if that is 0. */
  public Key create(String name, long amount, long limit, List<String> models) {
    String secret = "sk-assay_" + HexFormat.of().formatHex(KeyFiles.random().secretBytes());
    JsonNode list = list();
    Address account = Address.fromHex(list.path("nextAccount").asString());
    String hash = Keccak.hashUtf8(secret).hex();
    String settings =
        String.join(
            "\n",
            "Assay API key",
            account.hex(),
            hash,
            name,
            "" + limit,
            "day",
            String.join(",", models),
            "false");
    ObjectNode request = transfer(list, account, amount, Keccak.hashUtf8(settings));
    request
        .putObject("key")
        .put("secretHash", hash)
        .put("name", name)
        .put("limit", Long.toString(limit))
        .put("per", "day")
        .put("reduced", false)
        .set("models", JSON.valueToTree(models));
    relay("/v1/keys", request);
    return new Key(account, secret);
  }

  public void refill(Address account, long amount) {
    relay(
        "/v1/keys/refills",
        transfer(list(), account, amount, Keccak.hash(KeyFiles.random().secretBytes())));
  }

  public void revoke(Address account) {
    relay(
        "/v1/keys/" + account + "/revoke",
        signed("Assay: revoke the API key " + account + " and return its balance"));
  }

  /** The first page of the wallet's keys. */
  public JsonNode list() {
    return get("/v1/accounts/" + wallet.address() + "/keys");
  }

  /** All of a key's receipts, as they are listed. */
  public List<JsonNode> receipts(Address account) {
    long timeS = get("/v1/inference/offers").path("timeS").asLong();
    LocalDate day = LocalDate.ofInstant(Instant.ofEpochSecond(timeS), ZoneOffset.UTC);
    ObjectNode query =
        signed("Assay: show the receipts of the API key " + account + " on " + day)
            .put("day", day.toString());
    List<JsonNode> receipts = new ArrayList<>();
    while (true) {
      JsonNode page =
          send(
              to("/v1/keys/" + account + "/receipts")
                  .POST(HttpRequest.BodyPublishers.ofString(query.toString())));
      page.path("receipts").forEach(receipts::add);
      if (!page.path("hasMore").asBoolean()) {
        return receipts;
      }
      query.set("before", receipts.getLast().path("id"));
    }
  }

  /** The signed receipt behind a listed one. */
  public InferenceReceipt receipt(JsonNode listed) {
    return InferenceReceipt.parse(get("/v1/inference/receipts/" + listed.path("id").asString()));
  }

  private ObjectNode transfer(JsonNode list, Address to, long amount, Bytes32 nonce) {
    long validBefore = list.path("chainTimeS").asLong() + RelayClient.VALIDITY.toSeconds();
    var transfer =
        new TransferAuthorization(
            wallet.address(),
            to,
            BigInteger.valueOf(amount),
            BigInteger.ZERO,
            BigInteger.valueOf(validBefore),
            nonce);
    return (ObjectNode)
        JSON.readTree(
            RelayClient.body(transfer, wallet.sign(transfer.digest(deployment.tokenDomain()))));
  }

  private ObjectNode signed(String text) {
    return JSON.createObjectNode()
        .put("signature", wallet.sign(PersonalMessage.digest(text)).hex());
  }

  private void relay(String path, JsonNode request) {
    String _ =
        new RelayClient(coordinator.resolve(path), "request for a key").await(request.toString());
  }

  private JsonNode get(String path) {
    return send(to(path));
  }

  private HttpRequest.Builder to(String path) {
    return HttpRequest.newBuilder(coordinator.resolve(path))
        .header("Content-Type", "application/json")
        .timeout(Duration.ofMinutes(1));
  }

  private static JsonNode send(HttpRequest.Builder request) {
    HttpResponse<String> response =
        HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join();
    if (response.statusCode() != 200) {
      throw new DevnetException("The coordinator refused a request for keys: " + response.body());
    }
    return JSON.readTree(response.body());
  }
}
