package network.assay.coordinator.app.api;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import network.assay.coordinator.app.api.NetworkController.HealthView;
import network.assay.coordinator.app.faucet.Faucet;
import network.assay.coordinator.app.flow.FakeChain;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.objects.StoredObjects;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.orders.OrderIntake;
import network.assay.coordinator.app.orders.QuoteService;
import network.assay.coordinator.app.orders.Submission;
import network.assay.coordinator.app.store.ChangeNotifier;
import network.assay.coordinator.app.store.Database;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** A coordinator's HTTP interface on a free port, over a chain in memory and an empty database. */
public final class TestApi implements AutoCloseable {
  /** Of one large file, and of all that a consumer sends ahead of an order. */
  static final int OBJECT_BYTES_MAX = 1 << 20;

  final FakeChain chain;
  final Database database = TestDatabase.empty();
  final StoredObjects objects;
  private final OfferService offerService;
  private final HttpClient http = HttpClient.newHttpClient();
  private final ApiApplication.Running running;

  /**
   * Starts serving.
   *
   * @param folder for large files
   */
  TestApi(Path folder, Optional<Faucet> faucet) throws IOException {
    this(folder, faucet, new FakeChain());
  }

  public TestApi(Path folder, Optional<Faucet> faucet, FakeChain chain) throws IOException {
    this.chain = chain;
    offerService = new OfferService(database, chain, () -> 7L);
    objects = TestObjects.in(folder, database, OBJECT_BYTES_MAX);
    running =
        ApiApplication.start(parts(database, chain, offerService, objects), "127.0.0.1", 0, faucet);
  }

  /** An interface that sells nothing over HTTP 402. */
  public static ApiApplication.Parts parts(
      Database database, FakeChain chain, OfferService offerService, StoredObjects objects) {
    return new ApiApplication.Parts(
        database,
        chain,
        offerService,
        new OrderIntake(database, chain, offerService, () -> 7L, () -> {}),
        new QuoteService(
            chain,
            offerService,
            new QuoteService.Windows(600, 30, 60, 60),
            TestParties.COORDINATOR::sign),
        new ChangeNotifier(database),
        objects,
        false,
        () -> new HealthView("UP", Map.of()));
  }

  /** The same, with a device on offer and a consumer who has money. */
  public static TestApi selling(Path folder) throws IOException {
    TestApi api = new TestApi(folder, Optional.empty());
    api.chain.balances.put(TestParties.CONSUMER.address(), BigInteger.valueOf(1_000));
    TestParties.offers(api.chain, api.offerService, 1, 10);
    return api;
  }

  int port() {
    return running.port();
  }

  public HttpRequest.Builder to(String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port() + path));
  }

  public HttpResponse<String> send(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  /**
   * Sends, and holds the exchange against the document of {@code /v1/openapi.json}.
   *
   * @param body what the request holds, where that is JSON; else empty
   */
  HttpResponse<String> sendAsDocumented(HttpRequest.Builder request, String body)
      throws IOException, InterruptedException {
    HttpResponse<String> answer = send(request);
    Contract.check(
        answer.request().method(),
        answer.uri(),
        body,
        answer.statusCode(),
        answer.headers().firstValue("content-type").orElse(""),
        answer.body().getBytes(StandardCharsets.UTF_8));
    return answer;
  }

  /** The body of {@code POST /v1/jobs}. */
  static ObjectNode json(Submission s) {
    ObjectNode out = JsonMapper.shared().createObjectNode();
    out.put("spec", new String(s.spec(), StandardCharsets.UTF_8));
    out.put("inputBase64", Base64.getEncoder().encodeToString(s.input()));
    ObjectNode order = out.putObject("order");
    s.order().toText().forEach(order::put);
    out.putObject("payment")
        .put("validAfter", Long.toString(s.payment().validAfter()))
        .put("validBefore", Long.toString(s.payment().validBefore()))
        .put("signature", s.payment().signature().hex());
    return out;
  }

  @Override
  public void close() {
    running.close();
    http.close();
  }
}
