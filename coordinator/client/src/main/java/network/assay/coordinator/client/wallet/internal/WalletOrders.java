package network.assay.coordinator.client.wallet.internal;

import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.PersonalMessage;
import network.assay.contracts.protocol.StopRequest;
import network.assay.contracts.protocol.internal.PurchaseLabel;
import network.assay.contracts.protocol.internal.PurchaseState;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Lists and stops a wallet's orders at the coordinator, without any local file. */
public record WalletOrders(CoordinatorApi api, EcdsaSigner signer) implements AutoCloseable {
  private static final int PAGE_SIZE = 100;
  private static final int ORDERS_MAX = 10_000;

  public enum Scope {
    OPEN,
    ALL
  }

  /**
   * An order in a list.
   *
   * @param service its service's name, or "" for none; release 0.5.0 does not state it
   * @param name as lists show it; empty with a released coordinator
   * @param text its description, hash and time, for a person
   */
  public record Line(
      Bytes32 orderHash,
      String state,
      boolean mayBeRental,
      Optional<String> service,
      String name,
      String text) {
    boolean isNamed(String word) {
      return word.equals(name) || word.equals(PurchaseLabel.machineName(orderHash.hex()));
    }
  }

  /**
   * The result of a stop.
   *
   * @param billing whether the order's cost can still grow with time
   */
  public record Stop(
      String jobId,
      String state,
      String money,
      String sentence,
      boolean cancellable,
      boolean billing) {}

  /** Newest first. A coordinator of release 0.5.0 ignores the scope, and has only one page. */
  public List<Line> list(Scope scope, Consumer<String> warn) {
    String route =
        "/v1/jobs?consumer=%s&limit=%s&open=%s"
            .formatted(signer.address().hex(), PAGE_SIZE, scope == Scope.OPEN);
    List<Line> lines = new ArrayList<>();
    JsonNode page = api.get(route);
    while (true) {
      page.path("jobs").forEach(job -> lines.add(line(job)));
      if (page.path("jobs").size() < PAGE_SIZE
          || (page.has("next") && page.path("next").asString("").isEmpty())) {
        return lines;
      }
      if (!page.has("next") || lines.size() >= ORDERS_MAX) {
        warn.accept(
            "Warning: only the wallet's newest %d orders were searched. See assay job ls --csv."
                .formatted(lines.size()));
        return lines;
      }
      page = api.get(route + "&before=" + lines.getLast().orderHash().hex());
    }
  }

  private static Line line(JsonNode job) {
    return new Line(
        Bytes32.fromHex(job.path("orderHash").asString("")),
        job.path("state").asString(""),
        isMetered(job) && !job.path("kind").asString("").equals("JOB"),
        job.optional("service").map(JsonNode::asString),
        job.at("/purchase/name").asString(""),
        text(job));
  }

  private static String text(JsonNode job) {
    PurchaseLine line =
        job.optional("purchase").map(PurchaseLine::read).orElseGet(() -> undescribed(job));
    return "%s\n  %s  %s"
        .formatted(
            line.text(),
            job.path("orderHash").asString(""),
            Instant.ofEpochSecond(job.path("createdAtMs").asLong(0) / 1_000));
  }

  /** Released coordinators do not send {@code purchase}. */
  private static PurchaseLine undescribed(JsonNode job) {
    BigInteger spent =
        new BigInteger(job.at("/metered/spent").asString(job.path("paid").asString("0")));
    PurchaseState state =
        PurchaseState.of(job.path("state").asString(""), job.path("verdict").asString(""), spent);
    boolean isStopped =
        state == PurchaseState.RUNNING && !job.at("/metered/billing").asBoolean(true);
    String kind = job.path("kind").asString("order").toLowerCase(Locale.ROOT);
    return new PurchaseLine(
        kind, (isStopped ? PurchaseState.CLOSING : state).name(), "", spent, "");
  }

  /** The coordinator's description of an order, for {@link PurchaseLine#read}, if it has one. */
  public Optional<JsonNode> describe(String orderOrJobId) {
    return api.get("/v1/jobs/" + orderOrJobId).optional("purchase");
  }

  private static boolean isMetered(JsonNode job) {
    return JobIds.isMetered(Long.parseUnsignedLong(job.path("jobId").asString("0")));
  }

  /** Ends the order's further attempts, and a rental's billing. */
  public Stop stop(Bytes32 order) {
    return outcome(post(order, signed(StopRequest.text(order))));
  }

  /** Also ends a job's billing, or a machine's service or cluster, if the coordinator can. */
  public Stop endBilling(Bytes32 order) {
    try {
      return outcome(
          post(order, signed(StopRequest.endBillingText(order)).put("endBilling", true)));
    } catch (ConsumerException e) {
      if (!e.reason().equals("UNKNOWN_FIELD")) {
        throw e;
      }
      return stop(order); // Release 0.5.0.
    }
  }

  private static Stop outcome(JsonNode answer) {
    String money = answer.path("money").asString("");
    boolean mayBill =
        money.equals("STOP_ON_CHAIN") || (money.equals("IN_FLIGHT") && isMetered(answer));
    return new Stop(
        answer.path("jobId").asString(""),
        answer.path("state").asString(""),
        money,
        answer.path("sentence").asString(""),
        answer.path("cancellable").asBoolean(false),
        answer.path("billing").asBoolean(mayBill));
  }

  private JsonNode post(Bytes32 order, JsonNode stop) {
    return api.post("/v1/jobs/" + order.hex() + "/stop", stop);
  }

  private ObjectNode signed(String text) {
    return CoordinatorApi.JSON
        .createObjectNode()
        .put("signature", signer.sign(PersonalMessage.digest(text)).hex());
  }

  @Override
  public void close() {
    api.close();
  }
}
