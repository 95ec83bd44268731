package network.assay.coordinator.client.cli.mcp;

import java.io.IOException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.Amounts;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.JobStatus;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.Dollars;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Prices, orders and follows an AI agent's jobs within a budget. Thread-safe. */
final class AgentJobs implements AutoCloseable {
  /** Most MCP clients give up on a call after a minute. */
  private static final int WAIT_S = 45;

  /** Every job has a deadline on chain, which ends the wait long before this limit. */
  private static final Duration FOLLOW_MAX = Duration.ofDays(365);

  private static final BigInteger ANY_PRICE = BigInteger.TEN.pow(12);

  private final ClientOptions options;
  private final AgentFolder folder;
  private final ConsumerClient client;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<String, Future<JobStatus>> followed = new ConcurrentHashMap<>();
  private final OwnOrders own;
  private BigInteger left;

  AgentJobs(ClientOptions options, AgentFolder folder, BigInteger budget) {
    this.options = options;
    this.folder = folder;
    this.client = options.open();
    this.own = new OwnOrders(options.orders(), folder.root());
    this.left = budget;
  }

  ConsumerClient client() {
    return client;
  }

  OwnOrders own() {
    return own;
  }

  ObjectNode offers() {
    try (CoordinatorApi api = new CoordinatorApi(options.coordinator())) {
      JsonNode network = api.get("/v1/network");
      ObjectNode answer =
          withBudget().put("suggested_image", network.path("containerImage").stringValue(null));
      ArrayNode offers = answer.putArray("offers");
      for (JsonNode offer : network.path("offers")) {
        offers.add(
            ((ObjectNode) offer)
                .put("price", Amounts.dollars(new BigInteger(offer.path("price").asString())))
                .retain("device", "name", "unit", "price", "jobsLeft", "reputation", "hardware"));
      }
      return answer;
    }
  }

  ObjectNode price(JsonNode job) {
    AgentOrder order = new AgentOrder(job, ANY_PRICE, options, folder);
    BigInteger price = order.quote(client).order().amount();
    return withBudget().put("price", Amounts.dollars(price)).putPOJO("notices", order.notices());
  }

  ObjectNode run(JsonNode job) throws IOException, InterruptedException {
    AgentOrder order =
        new AgentOrder(job, Dollars.toBaseUnits(job.path("max_price").asString()), options, folder);
    order.sendFiles(client);
    ConsumerClient.Quote quote = order.quote(client);
    spend(quote.order().amount());
    Bytes32 hash = client.submit(quote).orderHash();
    own.add(hash);
    return status(hash.hex(), job)
        .put("price", Amounts.dollars(quote.order().amount()))
        .putPOJO("notices", order.notices());
  }

  /**
   * A payment counts once it is signed. Only the coordinator says that one was refused or refunded,
   * so nothing returns to the budget.
   */
  private synchronized void spend(BigInteger amount) {
    if (amount.compareTo(left) > 0) {
      throw new ConsumerException(
          "BUDGET_EXCEEDED",
          "The job costs %s, but the budget has %s left. Only the user can raise it, with --budget."
              .formatted(Amounts.dollars(amount), Amounts.dollars(left)));
    }
    left = left.subtract(amount);
  }

  private synchronized ObjectNode withBudget() {
    return CoordinatorApi.JSON.createObjectNode().put("budget_left", Amounts.dollars(left));
  }

  /**
   * Waits a while for the job's end. A failure names the order, so that the agent does not pay
   * again.
   */
  ObjectNode status(String orderHash, JsonNode arguments) throws InterruptedException {
    ObjectNode answer = CoordinatorApi.JSON.createObjectNode().put("order", orderHash);
    try {
      boolean ended = awaitEnd(orderHash, arguments.path("wait_seconds").asInt(WAIT_S));
      JobStatus.Attempt newest = client.status(orderHash).newest();
      answer.put("ended", ended).put("state", newest.state()).put("note", newest.lastNote());
      answer.put("has_result", ended && newest.isPaid());
    } catch (ConsumerException e) {
      answer.put("ended", false).put("problem", e.getMessage() + " Ask get_job again.");
    }
    return answer.setAll(withBudget());
  }

  /**
   * The job is followed in the background, because a container is paid only once its result is
   * accepted.
   */
  private boolean awaitEnd(String orderHash, int waitS) throws InterruptedException {
    if (!followed.containsKey(orderHash)
        && client.status(orderHash).newest().metered().isPresent()) {
      throw new ConsumerException(
          "FIXED_PRICE_ALONE", "This order is paid by the second, which only the user can do.");
    }
    Future<JobStatus> end =
        followed.computeIfAbsent(
            orderHash,
            _ -> threads.submit(() -> client.awaitResult(orderHash, FOLLOW_MAX, _ -> {})));
    try {
      var _ = end.get(waitS, TimeUnit.SECONDS);
      return true;
    } catch (TimeoutException _) {
      return false;
    } catch (ExecutionException e) {
      followed.remove(orderHash, end);
      throw new ConsumerException(
          "NO_RESULT_YET", String.valueOf(Objects.requireNonNull(e.getCause()).getMessage()), e);
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
    client.close();
  }
}
