package network.assay.coordinator.client;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.ReplicaGroup;
import network.assay.contracts.protocol.ResultSealing;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.Workload;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.contracts.protocol.payment.PaymentMethods;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Signs orders, stores them on disk, and only then sends them. */
final class Purchases {
  /** How long a payment stays valid after the deadline, to allow for clock skew. */
  static final BigInteger SLACK_S = BigInteger.valueOf(60);

  /** The errors after which it is unknown whether the order was accepted. */
  private static final Set<String> UNHEARD =
      Set.of("COORDINATOR_UNREACHABLE", "DATABASE_UNAVAILABLE", "CHAIN_UNAVAILABLE");

  /**
   * The most attempts to send an order, 250 ms apart. A coordinator failover can take longer, so
   * the final error tells the user to check the order later.
   */
  private static final int SENDS_MAX = 20;

  private final CoordinatorApi api;
  private final Deployment deployment;
  private final EcdsaSigner signer;
  private final OrderStore store;
  private final OrderBackups backups;
  private final SecureRandom random;

  Purchases(
      CoordinatorApi api,
      Deployment deployment,
      EcdsaSigner signer,
      OrderStore store,
      OrderBackups backups,
      SecureRandom random) {
    this.api = api;
    this.deployment = deployment;
    this.signer = signer;
    this.store = store;
    this.backups = backups;
    this.random = random;
  }

  void sendFiles(JobRequest request) {
    request.requireAdmissible();
    if (!request.large().isEmpty()) {
      Address coordinator = Address.fromHex(api.get("/v1/network").path("matcher").asString(""));
      request.large().values().forEach(file -> api.large().send(file, coordinator, signer));
    }
  }

  /** Signs and sends one order for each replica. */
  List<ConsumerClient.Submitted> orderReplicas(JobRequest request) {
    sendFiles(request);
    ConsumerClient.Quote quote = ReplicaOrders.quote(api, request);
    Bytes32 secret = ResultSealing.newSecret(random);
    Order any = complete(quote.order(), ResultSealing.publicKey(secret), 1);
    List<ConsumerClient.Purchase> purchases = new ArrayList<>();
    for (int seat = 0; seat < request.replicas().get().count(); seat++) {
      purchases.add(
          purchase(quote, any.withSalt(ReplicaGroup.salt(any.salt(), seat)), secret, null));
    }
    return purchases.stream().map(this::sendSurely).toList();
  }

  /** Whether the coordinator may have accepted the order although sending it failed. */
  static boolean mayBeTaken(ConsumerException failure) {
    return UNHEARD.contains(failure.reason()) || failure.reason().equals("INTERRUPTED");
  }

  ConsumerClient.Submitted sendSurely(ConsumerClient.Purchase purchase) {
    for (int i = 1; ; i++) {
      try {
        return send(purchase);
      } catch (ConsumerException e) {
        if (!UNHEARD.contains(e.reason())) {
          throw e;
        }
        if (i == SENDS_MAX) {
          throw new ConsumerException(
              e.reason(),
              "Order %s may have been accepted. Check with 'job get'. %s"
                  .formatted(purchase.orderHash(), e.getMessage()),
              e);
        }
      }
      OrderFollower.pause();
    }
  }

  /**
   * Signs one payment. The order and its result key are on disk when this returns.
   *
   * @param first the original order's hash if this order replaces it, otherwise null
   */
  ConsumerClient.Purchase sign(ConsumerClient.Quote quote, @Nullable String first) {
    Bytes32 secret = quote.resultSecret().orElseGet(() -> ResultSealing.newSecret(random));
    int asked = quote.request().attemptsMax();
    int attempts = asked == 0 ? quote.order().attemptsMax() : asked;
    boolean wasPrepaid =
        first != null && store.find(first).toOrder().lane() == PaymentMethods.PRIOR_BALANCE;
    Order template = (wasPrepaid ? quote.fromCredit() : quote).order();
    return purchase(
        quote, complete(template, ResultSealing.publicKey(secret), attempts), secret, first);
  }

  private ConsumerClient.Purchase purchase(
      ConsumerClient.Quote quote, Order order, Bytes32 secret, @Nullable String first) {
    Bytes32 orderHash = order.digest(deployment.markets().ofUnit(quote.request().unit()));
    OrderFile file =
        new OrderFile(
            orderHash.hex(),
            new String(quote.spec(), StandardCharsets.UTF_8),
            order.toText(),
            secret.hex(),
            first);
    store.keep(file);
    if (isExact(quote.request().model())) {
      store.keepInput(orderHash.hex(), quote.request().input());
    }
    ObjectNode body = signedSubmission(quote, order, orderHash);
    backups.attach(file, body);
    return new ConsumerClient.Purchase(orderHash, body);
  }

  private ObjectNode signedSubmission(ConsumerClient.Quote quote, Order order, Bytes32 orderHash) {
    if (order.lane() == PaymentMethods.PRIOR_BALANCE) {
      return submission(quote, order, BigInteger.ZERO, signer.sign(orderHash));
    }
    BigInteger before = BigInteger.valueOf(order.orderDeadline()).add(SLACK_S);
    Signature signature =
        signer.sign(
            PaymentAuthorization.forOrder(
                    order, orderHash, deployment.vault(), BigInteger.ZERO, before)
                .digest(deployment.tokenDomain()));
    return submission(quote, order, before, signature);
  }

  /** Whether the workload is bit-exact, so that reading or disputing its result needs the input. */
  static boolean isExact(Bytes32 model) {
    Workload kind = Workload.ofModel(model);
    return kind == Workload.MATRIX || kind == Workload.TRAINING;
  }

  ConsumerClient.Submitted send(ConsumerClient.Purchase purchase) {
    JsonNode answer = backups.submit(purchase.body());
    return new ConsumerClient.Submitted(purchase.orderHash(), answer.path("jobId").asString(""));
  }

  private static ObjectNode submission(
      ConsumerClient.Quote quote, Order order, BigInteger before, Signature signature) {
    ObjectNode body = CoordinatorApi.JSON.createObjectNode();
    body.put("spec", new String(quote.spec(), StandardCharsets.UTF_8));
    body.put("inputBase64", Base64.getEncoder().encodeToString(quote.request().input()));
    order.toText().forEach(body.putObject("order")::put);
    body.put("quote", quote.digest().hex());
    quote.request().budget().ifPresent(_ -> body.put("unit", "gpu-second"));
    quote.request().hardware().putInto(body);
    ArrayNode objects = body.putArray("objects");
    quote.request().large().keySet().forEach(root -> objects.add(root.hex()));
    putPayment(body, before, signature);
    return body;
  }

  private Order complete(Order t, Bytes32 resultKey, int attemptsMax) {
    return new Order(
        signer.address(),
        t.specHash(),
        t.offerHash(),
        t.matcher(),
        t.deviceClass(),
        t.regions(),
        t.grade(),
        t.lane(),
        t.amount(),
        t.priceMax(),
        t.feeBpsMax(),
        attemptsMax,
        t.orderDeadline(),
        t.acceptWindowS(),
        t.runWindowS(),
        t.reportWindowS(),
        resultKey,
        t.callback(),
        t.callbackGas(),
        random.nextLong());
  }

  static void putPayment(ObjectNode body, BigInteger before, Signature signature) {
    ObjectNode payment = body.putObject("payment");
    payment.put("validAfter", "0");
    payment.put("validBefore", before.toString());
    payment.put("signature", signature.hex());
  }
}
