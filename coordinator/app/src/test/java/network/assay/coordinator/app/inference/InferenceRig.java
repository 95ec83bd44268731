package network.assay.coordinator.app.inference;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.coordinator.app.inference.ModelledMarket.DOMAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.protocol.inference.SessionClose;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.contracts.protocol.internal.SessionWake;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.contracts.protocol.payment.PaymentMethods;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.service.Tls;
import network.assay.coordinator.app.agents.AgentAuthenticator;
import network.assay.coordinator.app.agents.AgentServer;
import network.assay.coordinator.app.api.ApiApplication;
import network.assay.coordinator.app.api.Contract;
import network.assay.coordinator.app.api.TestApi;
import network.assay.coordinator.app.api.TestObjects;
import network.assay.coordinator.app.figures.History;
import network.assay.coordinator.app.flow.FakeChain;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.inference.http.InferenceHttpConfiguration;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.store.Database;
import network.assay.oracle.inference.manifest.LocalModel;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A coordinator's inference module behind its real HTTP and gRPC servers, with a modelled market
 * and fake oracles. No periodic task runs; tests call the sweeps.
 */
final class InferenceRig implements AutoCloseable {
  static final Eip712Domain HELLO_DOMAIN = Eip712Domain.assay(31_337, TestParties.address(0xb0));
  static final BigInteger WALLET = BigInteger.valueOf(10_000_000);
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  final ModelledMarket market;
  final List<FakeOracle> oracles = new ArrayList<>();
  final Database database = TestDatabase.empty();
  final AtomicLong clockMs = new AtomicLong(1_000_000_000);
  final InferenceModule module;
  final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final List<FakeDevice> devices = new ArrayList<>();
  private final NodeCertificate certificate;
  private final AgentServer agents;
  private final ApiApplication.Running api;
  private int keys;

  InferenceRig(Path folder, boolean clears) throws IOException {
    market = new ModelledMarket(clears);
    Map<Bytes32, Channel> channels = new HashMap<>();
    for (int i = 0; i < 4; i++) {
      oracles.add(new FakeOracle(i));
      channels.put(FakeOracle.pin(i), oracles.get(i).channel);
    }
    AgentAuthenticator door =
        new AgentAuthenticator(database, HELLO_DOMAIN, System::currentTimeMillis);
    module =
        new InferenceModule(
            new InferenceModule.Dependencies(
                market,
                database.jdbc(),
                List.of(new EchoWorkload(), new EchoWorkload("checkpoint")),
                manifest -> new LocalModel(manifest, Map.of()),
                () -> channels,
                () -> channels,
                channels::size,
                hello ->
                    door.greet(hello.getWords().toByteArray(), hello.getSignature().toByteArray()),
                TestParties.COORDINATOR,
                clockMs::get,
                4));
    certificate = NodeCertificate.loadOrGenerate(folder.resolve("tls.pem"));
    agents = new AgentServer(List.of(module.agents()), certificate, "127.0.0.1", 0);
    FakeChain jobs = new FakeChain();
    api =
        ApiApplication.start(
            TestApi.parts(
                database,
                jobs,
                new OfferService(database, jobs, clockMs::get),
                TestObjects.in(folder, database, 1_024)),
            "127.0.0.1",
            0,
            Optional.empty(),
            context -> {
              context.getBeanFactory().registerSingleton("inference", module);
              context.registerBean(InferenceHttpConfiguration.class);
            });
  }

  <T> T bean(Class<T> type) {
    return api.context().getBean(type);
  }

  /** A new key with a funded wallet. */
  Secp256k1.PrivateKey newKey() {
    keys++;
    Secp256k1.PrivateKey key =
        Secp256k1.PrivateKey.of(Keccak.hashUtf8("inference " + keys).toArray());
    market.balances.put(key.address(), WALLET);
    return key;
  }

  /** A device that is connected and has not said hello. */
  FakeDevice connect() {
    Secp256k1.PrivateKey key = newKey();
    market.join(key.address());
    return connect(key);
  }

  private FakeDevice connect(Secp256k1.PrivateKey key) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", agents.port())
            .sslContext(Tls.anonymousClientTo(certificate.pin()))
            .build();
    devices.add(new FakeDevice(key, channel));
    return devices.getLast();
  }

  /** A device whose offer is on sale. */
  FakeDevice device(boolean attested) {
    return device(attested, FakeDevice.PRICES);
  }

  FakeDevice device(boolean attested, TokenPrices prices) {
    FakeDevice device = connect();
    device.prices = prices;
    device.hello(device.key, device.offer(EchoWorkload.MODEL.id(), device.key, attested));
    await("the offer").atMost(TIMEOUT).until(() -> isOffered(device));
    return device;
  }

  /** Waits until the device has lost its link, and connects it again with what it has stored. */
  FakeDevice reconnect(FakeDevice lost, boolean attested) {
    await("the lost link").atMost(TIMEOUT).until(() -> !isOffered(lost));
    FakeDevice device = connect(lost.key);
    device.stored.putAll(lost.stored);
    device.hello(device.key, device.offer(EchoWorkload.MODEL.id(), device.key, attested));
    return device;
  }

  /** A device whose only offer sleeps. */
  FakeDevice sleeper(int wakeS) {
    FakeDevice device = connect();
    device.sleep(wakeS);
    await("the sleeping offer")
        .atMost(TIMEOUT)
        .until(() ->
            module.offers().withSleeping(market.nowS()).stream()
                .anyMatch(each -> each.offer().terms().device().equals(device.key.address())));
    return device;
  }

  boolean isOffered(FakeDevice device) {
    return module.offers().available(market.nowS()).stream()
        .anyMatch(each -> each.offer().terms().device().equals(device.key.address()));
  }

  void disconnectAll() {
    devices.forEach(FakeDevice::close);
    devices.clear();
    await("no offers")
        .atMost(TIMEOUT)
        .until(() -> module.offers().withSleeping(market.nowS()).isEmpty());
  }

  /** Gives the index a block with these events of the market. */
  void index(UnaryOperator<History> events) {
    events.apply(new History(database, new FakeChain())).at(market.time.incrementAndGet());
  }

  /** Sweeps until exactly these transactions of a session are mined. */
  void awaitTransactions(Bytes32 session, String... names) {
    await("the transactions")
        .atMost(TIMEOUT)
        .untilAsserted(() -> {
          module.keeper().sweep();
          assertThat(market.transactions(session)).containsExactly(names);
        });
  }

  HttpRequest.Builder to(String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + api.port() + path))
        .timeout(TIMEOUT.multipliedBy(3));
  }

  /** A response, with its body as JSON or as server-sent events. */
  record Reply(HttpResponse<String> raw) {
    int status() {
      return raw.statusCode();
    }

    JsonNode json() {
      return JsonMapper.shared().readTree(raw.body());
    }

    String header(String name) {
      return raw.headers().firstValue(name).orElse("");
    }

    List<String> fields(String name) {
      return raw.body()
          .lines()
          .filter(line -> line.startsWith(name + ": "))
          .map(line -> line.substring(name.length() + 2))
          .toList();
    }

    List<JsonNode> events() {
      return fields("data").stream()
          .filter(data -> !data.equals("[DONE]"))
          .map(JsonMapper.shared()::readTree)
          .toList();
    }

    /** The error, whether it is the response or the stream's last event. */
    JsonNode error() {
      return (status() == 200 ? events().getLast() : json()).path("error");
    }

    InferenceReceipt receipt() {
      assertThat(fields("event")).as(raw.body()).endsWith("result");
      return InferenceReceipt.parse(events().getLast().path("receipt"));
    }

    void assertError(int status, String code) {
      assertThat(status()).as(raw.body()).isEqualTo(status);
      assertThat(error().path("code").asString()).isEqualTo(code);
      assertThat(error().path("message").asString()).isNotBlank();
    }
  }

  Reply send(HttpRequest.Builder request) {
    return new Reply(http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join());
  }

  Reply get(String path) {
    return documented(send(to(path)), "");
  }

  Reply post(String path, Map<String, ?> body) {
    String json = JsonMapper.shared().writeValueAsString(body);
    return documented(send(to(path).POST(HttpRequest.BodyPublishers.ofString(json))), json);
  }

  private static Reply documented(Reply reply, String sent) {
    HttpResponse<String> raw = reply.raw();
    Contract.check(
        raw.request().method(),
        raw.uri(),
        sent,
        reply.status(),
        reply.header("content-type"),
        raw.body().getBytes(UTF_8));
    return reply;
  }

  /** A consumer with a wallet, a session key and the terms of one session. */
  final class Buyer {
    final Secp256k1.PrivateKey wallet = newKey();
    final Secp256k1.PrivateKey signer = newKey();
    final InferenceSession session;
    final Bytes32 id;
    long issuedAt = 7;
    private int requests;

    Buyer(FakeDevice device, TokenPrices prices, BigInteger budget, int lane) {
      session =
          new InferenceSession(
              wallet.address(),
              signer.address(),
              device.key.address(),
              EchoWorkload.MODEL.id(),
              prices.input(),
              prices.output(),
              budget,
              lane,
              market.nowS() + 3_000,
              1);
      id = session.digest(DOMAIN);
    }

    Reply open(Secp256k1.PrivateKey payer) {
      BigInteger before = BigInteger.valueOf(session.expiry());
      Signature signature =
          session.lane() == PaymentMethods.PRIOR_BALANCE
              ? session.sign(DOMAIN, payer)
              : new PaymentAuthorization(
                      wallet.address(),
                      ModelledMarket.TERMS.vault(),
                      session.budget(),
                      BigInteger.ZERO,
                      before,
                      id)
                  .sign(ModelledMarket.TERMS.token(), payer);
      return post(
          "/v1/inference/sessions",
          Map.of(
              "session",
              Hex.encode(session.words()),
              "validAfter",
              0,
              "validBefore",
              before.toString(),
              "signature",
              signature.hex()));
    }

    Reply close(Secp256k1.PrivateKey key) {
      return post(
          "/v1/inference/sessions/" + id + "/close",
          Map.of("signature", new SessionClose(id).sign(DOMAIN, key).hex()));
    }

    Reply wake(Secp256k1.PrivateKey key) {
      return post(
          "/v1/inference/sessions/" + id + "/wake",
          Map.of("issuedAt", 7, "signature", new SessionWake(id, 7).sign(DOMAIN, key).hex()));
    }

    JsonNode view() {
      return get("/v1/inference/sessions/" + id).json();
    }

    /** The body of a new request. */
    Map<String, String> request(String text, int flags) {
      requests++;
      Payload payload =
          new Payload(Keccak.hashUtf8("salt " + requests), EchoWorkload.body(text, true));
      InferenceRequest request =
          new InferenceRequest(id, payload.hash(), session.budget(), flags, issuedAt);
      return new HashMap<>(
          Map.of(
              "request", Hex.encode(request.words()),
              "signature", request.sign(DOMAIN, signer).hex(),
              "payload", Base64.getEncoder().encodeToString(payload.toBytes())));
    }

    Reply send(Map<String, String> request) {
      return post("/v1/inference/requests", request);
    }

    Reply ask(String text) {
      return send(request(text, 0));
    }
  }

  /** A consumer whose session is open. */
  Buyer buyer(FakeDevice device) {
    Buyer buyer =
        new Buyer(device, FakeDevice.PRICES, BigInteger.valueOf(1_000_000), PaymentMethods.EIP3009);
    Reply opened = buyer.open(buyer.wallet);
    assertThat(opened.status()).as(opened.raw().body()).isEqualTo(200);
    return buyer;
  }

  @Override
  public void close() {
    devices.forEach(FakeDevice::close);
    http.shutdownNow();
    api.close();
    agents.close();
    module.close();
    oracles.forEach(FakeOracle::close);
  }
}
