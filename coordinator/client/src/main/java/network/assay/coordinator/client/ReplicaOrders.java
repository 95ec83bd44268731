package network.assay.coordinator.client;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.Replicas;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Quotes and follows replicated work, which has one order for each provider. */
public final class ReplicaOrders {
  private static final Duration DELIVERY = Duration.ofSeconds(30);

  private ReplicaOrders() {}

  /**
   * The outcome of all replicas.
   *
   * @param each the status of each order, in the order in which they were sent
   * @param result a result that agrees with the majority; empty if there is none
   */
  public record Outcome(List<JobStatus> each, Optional<Result> result) {
    public Outcome {
      each = List.copyOf(each);
    }

    /** Returns the number of replicas that agree with the majority, and are therefore paid. */
    public long agreed() {
      return each.stream().filter(status -> status.newest().isPaid()).count();
    }

    /** Returns the total cost of the replicas, in token base units. */
    public BigInteger paid() {
      return each.stream()
          .map(status -> new BigInteger(status.newest().paid()))
          .reduce(BigInteger.ZERO, BigInteger::add);
    }
  }

  public record Result(JobStatus status, DecryptedResult content) {}

  /**
   * Requests the coordinator's signed list of providers and the Order of one replica, and checks
   * both against the request.
   */
  static ConsumerClient.Quote quote(CoordinatorApi api, JobRequest request) {
    ReplicaWish wish = request.replicas().orElseThrow();
    ObjectNode body = request.ask(request.spec().toBytes());
    body.put("replicas", wish.count());
    wish.pictures()
        .ifPresent(alike ->
            body.putObject("pictures").put("mean", alike.mean()).put("worst", alike.worst()));
    JsonNode answer = api.post("/v1/replicas", body);
    byte[] spec = answer.path("spec").asString("").getBytes(StandardCharsets.UTF_8);
    Map<String, String> words = new LinkedHashMap<>();
    for (String name : answer.path("order").propertyNames()) {
      words.put(name, answer.path("order").path(name).asString(""));
    }
    Order order = Order.fromWords(Order.TYPE.wordsFromText(words));
    QuoteService.requireAsAsked(request, spec, order);
    Replicas listed = JobSpec.parse(spec).replicas().orElseThrow();
    boolean asked =
        JobSpec.parse(spec).equals(request.spec().replicated(listed))
            && listed.count() == wish.count()
            && listed.pictures().equals(wish.pictures())
            && listed.isListedBy(order.matcher());
    if (!asked) {
      throw new ConsumerException(
          "QUOTE_DIFFERS", "The coordinator's specification differs from the request.");
    }
    return new ConsumerClient.Quote(
        request,
        spec,
        order,
        order.priceMax(),
        listed.listedUntilS(),
        Bytes32.ZERO,
        Optional.empty(),
        request,
        Address.ZERO);
  }

  /**
   * Waits until every replica has a verdict, and downloads a result that the majority agrees on.
   */
  public static Outcome await(
      ConsumerClient client,
      List<ConsumerClient.Submitted> orders,
      Duration limit,
      Consumer<JobStatus> progress) {
    long end = System.nanoTime() + limit.toNanos();
    List<JobStatus> each = new ArrayList<>();
    for (ConsumerClient.Submitted order : orders) {
      Duration left = Duration.ofNanos(Math.max(0, end - System.nanoTime()));
      each.add(client.awaitVerdict(order.orderHash().hex(), left, progress));
    }
    Optional<Result> result = Optional.empty();
    for (JobStatus status : each) {
      if (result.isEmpty() && status.newest().isPaid()) {
        result = delivered(client, status).map(content -> new Result(status, content));
      }
    }
    return new Outcome(each, result);
  }

  /**
   * Waits for a paid replica's result. Returns empty if it is invalid or does not arrive in time.
   */
  private static Optional<DecryptedResult> delivered(ConsumerClient client, JobStatus status) {
    long end = System.nanoTime() + DELIVERY.toNanos();
    while (true) {
      try {
        Optional<DecryptedResult> result = client.result(status.orderHash());
        if (result.isPresent() || System.nanoTime() > end) {
          return result;
        }
      } catch (ConsumerException e) {
        if (e.reason().equals("BAD_RESULT") || System.nanoTime() > end) {
          return Optional.empty();
        }
      }
      OrderFollower.pause();
    }
  }
}
