package network.assay.coordinator.client.inference;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.protocol.Address;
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
import network.assay.contracts.protocol.inference.PayloadSealing;
import network.assay.contracts.protocol.inference.SessionClose;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.inference.internal.ScopedPayload;
import network.assay.contracts.protocol.internal.SessionWake;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.coordinator.client.inference.FakeDevice.Fault;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.inference.workload.Usage;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The inference routes of a coordinator, with a clock and devices that a test controls. */
public final class FakeCoordinator implements AutoCloseable {
  static final String NAME = "acme/echo";
  static final Bytes32 MODEL = Keccak.hashUtf8(NAME);
  static final Usage USAGE = new Usage(30, 70);
  static final Instant START = Instant.parse("2020-01-01T00:00:00Z");
  static final Address MARKET = key("market").address();
  static final Eip712Domain DOMAIN = Eip712Domain.assay(31_337, MARKET);
  static final Secp256k1.PrivateKey WALLET = key("wallet");
  static final Deployment BOOK =
      new Deployment(
          31_337,
          1,
          key("token").address(),
          "Dollar",
          "1",
          Address.ZERO,
          Address.ZERO,
          key("vault").address(),
          Address.ZERO,
          Address.ZERO,
          Address.ZERO,
          Map.of(
              InferenceCalls.CONTRACT,
              new Deployment.Contract(MARKET, Bytes32.ZERO, Bytes32.ZERO, "", List.of())));

  /** One base unit a token, so a response costs 100. */
  final FakeDevice cheap = new FakeDevice("cheap", 1_000_000);

  final FakeDevice dear = new FakeDevice("dear", 2_000_000);
  final List<FakeDevice> devices = new CopyOnWriteArrayList<>(List.of(dear, cheap));
  final Map<Bytes32, InferenceSession> sessions = new ConcurrentHashMap<>();
  final Set<Bytes32> ended = ConcurrentHashMap.newKeySet();
  final Map<Bytes32, InferenceReceipt> receipts = new ConcurrentHashMap<>();
  final List<InferenceRequest> requests = new CopyOnWriteArrayList<>();
  final List<String> payloads = new CopyOnWriteArrayList<>();
  final List<Bytes32> secrets = new CopyOnWriteArrayList<>();
  final List<String> offerQueries = new CopyOnWriteArrayList<>();
  volatile Instant now = START;
  volatile Consumer<ObjectNode> listingEdit = _ -> {};
  volatile Optional<RequestRefused> refusal = Optional.empty();
  volatile boolean refusesClose;

  /** What it sends for any hash. */
  volatile byte[] evidence = FakeDevice.evidence();

  /** Whether it lacks the routes that came after release 0.2.0. */
  volatile boolean released;

  /** Whether each spelling of a name is a name of its own, as up to release 0.4.0. */
  volatile boolean exactNames;

  volatile boolean disconnected;

  /** Whether it has the route for stored responses, which came after release 0.6.0. */
  volatile boolean servesStored;

  /** Counts the tokens of a request. */
  volatile ToLongFunction<JsonNode> counter = _ -> USAGE.inputTokens();

  /** Receives each request's body before a device answers it. */
  volatile Consumer<byte[]> onRequest = _ -> {};

  /** Receives the name of each route that is called, and may refuse the call. */
  volatile Consumer<String> onRoute = _ -> {};

  /** The wallet's balance before any session. */
  volatile long funds = Long.MAX_VALUE;

  /** Runs after each delta. */
  volatile Runnable pause = () -> {};

  private final HttpServer server;
  private final ExecutorService executor = Executors.newCachedThreadPool();

  public FakeCoordinator() throws IOException {
    System.setProperty("sun.net.httpserver.nodelay", "true");
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 64);
    server.setExecutor(executor);
    server.createContext("/v1/inference/", this::handle);
    server.start();
  }

  static Secp256k1.PrivateKey key(String name) {
    return Secp256k1.PrivateKey.of(Keccak.hashUtf8(name).toArray());
  }

  /** The settings of a client of this coordinator. */
  InferenceClient.Builder client(Path folder) {
    URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    InferenceClient.Builder settings =
        InferenceClient.builder(url, BOOK, KeySigner.of(WALLET), folder);
    settings.workloads = List.of(new EchoWorkload());
    settings.clock = () -> now;
    settings.freeBytes = _ -> Long.MAX_VALUE;
    settings.sleep = time -> now = now.plus(time);
    settings.maintenancePeriod = Duration.ofMillis(20);
    return settings;
  }

  /** No session is refunded. */
  long balance() {
    return funds - sessions.values().stream().mapToLong(each -> each.budget().longValue()).sum();
  }

  /** The most that devices could claim with the requests that were signed so far. */
  long claimable() {
    long sum = 0;
    for (Map.Entry<Bytes32, InferenceSession> session : sessions.entrySet()) {
      long signed =
          requests.stream()
              .filter(request -> request.session().equals(session.getKey()))
              .mapToLong(this::claimable)
              .sum();
      sum += Math.min(signed, session.getValue().budget().longValueExact());
    }
    return sum;
  }

  private long claimable(InferenceRequest request) {
    InferenceReceipt receipt = receipts.get(request.digest(DOMAIN));
    return (receipt == null ? request.amountMax() : receipt.cost()).longValueExact();
  }

  private void handle(HttpExchange exchange) throws IOException {
    List<String> path = List.of(exchange.getRequestURI().getPath().split("/", -1));
    JsonNode body = MarketApi.JSON.readTree(exchange.getRequestBody().readAllBytes());

    try (exchange) {
      try {
        onRoute.accept(path.get(3));
        switch (path.get(3) + (path.size() > 4 ? "/id" : "")) {
          case "offers" -> json(exchange, 200, listing(exchange.getRequestURI().getQuery()));
          case "evidence/id" ->
              json(exchange, 200, MarketApi.JSON.createObjectNode().put("evidence", evidence));
          case "count" ->
              json(
                  exchange,
                  200,
                  MarketApi.JSON
                      .createObjectNode()
                      .put(
                          "inputTokens",
                          counter.applyAsLong(
                              MarketApi.JSON.readTree(body.path("request").binaryValue()))));
          case "sessions" -> json(exchange, 200, open(body));
          case "sessions/id" -> {
            Bytes32 id = Bytes32.fromHex(path.get(4));
            json(exchange, 200, path.getLast().equals("wake") ? wake(id, body) : end(id, body));
          }
          case "receipts/id" ->
              json(exchange, 200, known(receipts, Bytes32.fromHex(path.get(4))).toTree());
          case "receipts" ->
              json(
                  exchange,
                  released ? 404 : 200,
                  MarketApi.JSON.valueToTree(
                      Map.of(
                          "receipts",
                          body.valueStream()
                              .flatMap(JsonNode::valueStream)
                              .map(id -> receipts.get(Bytes32.fromHex(id.asString())))
                              .filter(Objects::nonNull)
                              .map(InferenceReceipt::toTree)
                              .toList())));
          case "requests/id" -> serveStored(exchange, body);
          default -> serve(exchange, body);
        }
      } catch (RequestRefused refused) {
        exchange.getResponseHeaders().set("Retry-After", "2");
        json(exchange, refused.status(), refused.toJson());
      }
    }
  }

  private static void json(HttpExchange exchange, int status, JsonNode body) throws IOException {
    byte[] bytes = MarketApi.JSON.writeValueAsBytes(body);
    exchange.sendResponseHeaders(status, bytes.length);
    exchange.getResponseBody().write(bytes);
  }

  private static <T> T known(Map<Bytes32, T> all, Bytes32 id) {
    return Optional.ofNullable(all.get(id))
        .orElseThrow(() -> new RequestRefused(404, "SESSION_UNKNOWN", "", "It is unknown."));
  }

  private ObjectNode listing(@Nullable String query) {
    offerQueries.add(String.valueOf(query));
    ObjectNode listing =
        MarketApi.JSON
            .createObjectNode()
            .put("chainId", BOOK.chainId())
            .put("market", MARKET.hex())
            .put("vault", BOOK.vault().hex())
            .put("timeS", 1_000)
            .put("auditFactor", 2)
            .put("sessionMaxS", 86_400)
            .put("depositMin", "50");
    listing.putObject("token").put("address", BOOK.token().hex());
    ArrayNode offers = listing.putArray("offers");
    Optional<String> wanted =
        Optional.ofNullable(query)
            .filter(text -> text.startsWith("model="))
            .map(text -> text.substring("model=".length()).replaceFirst("&.*", ""));
    devices.stream()
        .filter(device -> wanted.isEmpty() || offers(device, wanted.get()))
        .forEach(device -> offers.add(device.offer()));
    listingEdit.accept(listing);
    return listing;
  }

  /** {@link #MODEL} ranks first, and is also offered for an id that no device has. */
  private boolean offers(FakeDevice device, String nameOrId) {
    if (devices.stream().anyMatch(each -> each.model.hex().equals(nameOrId))) {
      return device.model.hex().equals(nameOrId);
    }
    boolean isExact =
        !nameOrId.equals(nameOrId.toLowerCase(Locale.ROOT))
            && devices.stream().anyMatch(each -> each.modelName.equals(nameOrId));
    if (isExact || (exactNames && !nameOrId.startsWith("0x"))) {
      return device.modelName.equals(nameOrId);
    }
    return device.model.equals(MODEL)
        && (nameOrId.equalsIgnoreCase(NAME) || nameOrId.startsWith("0x"));
  }

  private JsonNode open(JsonNode body) {
    var session = InferenceSession.fromWords(Hex.decode(body.path("session").asString(), 512));
    var payment =
        new PaymentAuthorization(
            session.consumer(),
            BOOK.vault(),
            session.budget(),
            new BigInteger(body.path("validAfter").asString()),
            new BigInteger(body.path("validBefore").asString()),
            session.digest(DOMAIN));
    if (!new SignedMessage<>(payment, signature(body))
        .isSignedBy(BOOK.tokenDomain(), WALLET.address())) {
      throw RequestRefused.invalid("signature", "The payment is not signed by the wallet.");
    }
    if (session.budget().longValueExact() > balance()) {
      throw new RequestRefused(409, "INSUFFICIENT_FUNDS", "", "The wallet cannot pay.");
    }
    sessions.put(payment.nonce(), session);
    return body;
  }

  private JsonNode wake(Bytes32 id, JsonNode body) {
    InferenceSession session = known(sessions, id);
    var wake = new SessionWake(id, body.path("issuedAt").asLong());
    if (!new SignedMessage<>(wake, signature(body)).isSignedBy(DOMAIN, session.signer())) {
      throw new RequestRefused(401, "WRONG_SIGNATURE", "", "The wake is not signed.");
    }
    deviceOf(session).onWake.run();
    return body;
  }

  private JsonNode end(Bytes32 id, JsonNode body) {
    var close = new SignedMessage<>(new SessionClose(id), signature(body));
    if (refusesClose || !close.isSignedBy(DOMAIN, known(sessions, id).signer())) {
      throw new RequestRefused(500, "REFUSED", "", "The session stays open.");
    }
    ended.add(id);
    return body;
  }

  private static Signature signature(JsonNode body) {
    return Signature.fromHex(body.path("signature").asString());
  }

  private void serve(HttpExchange exchange, JsonNode body) throws IOException {
    var request = InferenceRequest.fromWords(Hex.decode(body.path("request").asString(), 512));
    requests.add(request);
    InferenceSession session = known(sessions, request.session());
    FakeDevice device = admit(session, request);
    byte[] sent = Base64.getDecoder().decode(body.path("payload").asString());
    payloads.add(new String(sent, UTF_8));
    Bytes32 id = request.digest(DOMAIN);
    Payload payload = request.sealed() ? unseal(request, sent) : Payload.parse(sent);
    onRequest.accept(payload.body());
    InferenceReceipt receipt =
        device.answer(session, new SignedMessage<>(request, signature(body)), payload);
    receipts.put(id, receipt);
    if (device.fault == Fault.BUSY_BUT_CHARGES) {
      now = now.plusSeconds(5);
      throw new RequestRefused(503, "BUSY", "", "The device is busy.");
    }
    exchange.sendResponseHeaders(200, 0);
    try {
      stream(exchange.getResponseBody(), device, receipt, payload);
    } catch (IOException _) {
      disconnected = true;
    }
  }

  private Payload unseal(InferenceRequest request, byte[] sent) {
    Bytes32 id = request.digest(DOMAIN);
    if (!request.hasSecretScope()) {
      return PayloadSealing.open(FakeDevice.SEAL_SECRET, id, sent);
    }
    ScopedPayload scoped = ScopedPayload.open(FakeDevice.SEAL_SECRET, id, sent);
    secrets.add(scoped.secret());
    return scoped.payload();
  }

  private void serveStored(HttpExchange exchange, JsonNode body) throws IOException {
    if (!servesStored) {
      throw new RequestRefused(404, "NO_SUCH_PAGE", "", "There is no such route.");
    }
    var request = InferenceRequest.fromWords(Hex.decode(body.path("request").asString(), 512));
    InferenceReceipt receipt = receipts.get(request.digest(DOMAIN));
    if (receipt == null) {
      throw new RequestRefused(503, "DEVICE_UNAVAILABLE", "", "Nothing is stored.");
    }
    ObjectNode result = MarketApi.JSON.createObjectNode().set("receipt", receipt.toTree());
    exchange.sendResponseHeaders(200, 0);
    send(
        exchange.getResponseBody(),
        "result",
        result.put("output", deviceOf(receipt.session()).output));
  }

  /** The first two devices answer their sessions even after their offers are gone. */
  private FakeDevice deviceOf(InferenceSession session) {
    return Stream.concat(Stream.of(cheap), devices.stream())
        .filter(device -> device.key.address().equals(session.device()))
        .findFirst()
        .orElse(dear);
  }

  private FakeDevice admit(InferenceSession session, InferenceRequest request) {
    FakeDevice device = deviceOf(session);
    if (refusal.isPresent()) {
      throw refusal.get();
    } else if (device.fault == Fault.UNAVAILABLE) {
      throw new RequestRefused(503, "DEVICE_UNAVAILABLE", "", "The device is gone.");
    } else if (device.fault == Fault.BUSY) {
      throw new RequestRefused(503, "BUSY", "", "The device is busy.");
    } else if (device.fault == Fault.SHORT_CONTEXT) {
      throw RequestRefused.tooLong(20, "30 tokens");
    } else if (ended.contains(request.session())) {
      throw new RequestRefused(409, "SESSION_ENDED", "", "The session has ended.");
    } else if (request.amountMax().compareTo(session.prices().amount(30, 70)) < 0) {
      throw new RequestRefused(409, "SESSION_EXHAUSTED", "", "The session cannot pay.");
    }
    return device;
  }

  private void stream(
      OutputStream out, FakeDevice device, InferenceReceipt receipt, Payload payload)
      throws IOException {
    if (device.fault == Fault.SILENT) {
      now = now.plusSeconds(50);
      out.write(": keep-alive\n\n".getBytes(UTF_8));
      return;
    }
    boolean sealed = receipt.request().message().sealed();
    UnaryOperator<byte[]> seal =
        bytes -> sealed ? PayloadSealing.sealReply(payload, new byte[12], bytes) : bytes;
    for (String piece : device.fault == Fault.OTHER_DELTAS ? List.of("Rome") : device.pieces) {
      ObjectNode delta = MarketApi.JSON.createObjectNode();
      send(
          out,
          "delta",
          sealed
              ? delta.put("sealed", seal.apply(piece.getBytes(UTF_8)))
              : delta.put("text", piece));
      pause.run();
    }
    ObjectNode result = MarketApi.JSON.createObjectNode().set("receipt", receipt.toTree());
    result.put("output", seal.apply(device.output));
    result.put("transcript", seal.apply(device.transcript()));
    if (device.fault != Fault.NO_RESULT) {
      send(out, "result", result);
    }
  }

  private static void send(OutputStream out, String name, JsonNode data) throws IOException {
    out.write((": comment\r\nevent:" + name + "\r\ndata: " + data + "\r\n\r\n").getBytes(UTF_8));
    out.flush();
  }

  @Override
  public void close() {
    server.stop(0);
    executor.shutdownNow();
  }
}
