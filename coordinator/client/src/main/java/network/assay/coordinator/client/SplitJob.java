package network.assay.coordinator.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.work.EmbeddingLeaves;
import network.assay.contracts.service.Amounts;
import tools.jackson.databind.JsonNode;

/**
 * Embeds a text that needs several jobs, one after the other and within one price limit.
 *
 * <p>Each signed order is on disk before it is sent, and each result before the next order is
 * signed. Running the same parts again therefore resumes, and pays for none of them twice. Limits
 * are counted from the amounts that were signed here, not from what the coordinator reports.
 */
public final class SplitJob {
  private final ConsumerClient client;
  private final String coordinator;
  private final OrderStore orders;
  private final List<JobRequest> requests;
  private final Path folder;
  private final OrderStore files;

  /**
   * A part that has ended. Amounts are in base units.
   *
   * @param signed the amount of its first order
   * @param signedInAll that, and the orders that replaced it after a device failed
   */
  public record Part(
      String orderHash,
      String jobId,
      String state,
      String verdict,
      boolean delivered,
      BigInteger paid,
      BigInteger signed,
      BigInteger signedInAll) {}

  /**
   * How the parts are ordered and followed.
   *
   * @param quote gets a part's quote
   * @param timeout for each part
   * @param said gets sentences on the progress
   */
  public record Steps(
      Function<JobRequest, ConsumerClient.Quote> quote,
      Duration timeout,
      Consumer<JobStatus> progress,
      Consumer<String> said) {}

  /**
   * @param coordinator the one that the client uses
   * @param payer distinguishes wallets and networks that share the folder of orders
   * @param requests one for each part, with the {@code priceMax} and {@code totalMax} of all
   */
  public SplitJob(
      ConsumerClient client,
      URI coordinator,
      Path orders,
      String payer,
      List<JobRequest> requests) {
    StringBuilder identity = new StringBuilder(payer);
    requests.forEach(part ->
        identity.append(
            " %s %s %s %s"
                .formatted(
                    part.model(), part.precision(), part.grade(), ContentRoot.of(part.input()))));
    this.client = client;
    this.coordinator = coordinator.toString();
    this.orders = new OrderStore(orders);
    this.requests = List.copyOf(requests);
    this.folder =
        orders.resolve("split-" + Keccak.hashUtf8(identity.toString()).hex().substring(2, 34));
    this.files = new OrderStore(folder);
  }

  /** Returns the parts up to the first one that ends without a result. */
  public List<Part> run(Steps steps) throws IOException {
    Files.createDirectories(folder);
    try (FileChannel lock =
        FileChannel.open(
            folder.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      if (lock.tryLock() == null) {
        throw new ConsumerException("STILL_OPEN", "Another command is embedding the same text.");
      }
      List<Part> parts = new ArrayList<>();
      while (parts.size() < requests.size() && parts.stream().allMatch(Part::delivered)) {
        parts.add(next(parts, steps));
      }
      return parts;
    }
  }

  /** Where its progress is kept, relative to the orders folder. */
  public String folderName() {
    return String.valueOf(folder.getFileName());
  }

  /** The receipt of a delivered part. */
  public byte[] receipt(int part) {
    return files.get(part + ".receipt").orElseThrow();
  }

  /** The vectors of a delivered part. */
  public Stream<float[]> vectors(int part) {
    return Arrays.stream(EmbeddingLeaves.readPlaintext(files.get(part + ".vectors").orElseThrow()));
  }

  private Part next(List<Part> before, Steps steps) {
    int index = before.size();
    String name = "Part %d of %d".formatted(index + 1, requests.size());
    Optional<byte[]> done = files.get(index + ".done");
    if (done.isPresent()) {
      steps.said().accept(name + " was paid earlier, and is read from " + folder + ".");
      return CoordinatorApi.JSON.readValue(done.get(), Part.class);
    }
    Optional<String> earlier = earlierOrder(index, before);
    if (earlier.isPresent()) {
      steps.said().accept(name + ": resuming order " + earlier.get());
      Part part = await(index, earlier.get(), steps);
      if (part.delivered()) {
        return part;
      }
    }
    ConsumerClient.Purchase purchase = client.sign(quote(share(before), steps));
    JsonNode saved =
        CoordinatorApi.JSON
            .createObjectNode()
            .put("orderHash", purchase.orderHash().hex())
            .put("coordinator", coordinator)
            .set("body", purchase.body());
    files.put(index + ".order", saved.toString().getBytes(UTF_8));
    steps.said().accept(name + ": order " + purchase.orderHash());
    return await(index, client.send(purchase).orderHash().hex(), steps);
  }

  /** The next part, limited to an equal share of what the earlier parts left. */
  private JobRequest share(List<Part> before) {
    JobRequest whole = requests.get(before.size());
    boolean moves = whole.totalMax().filter(total -> total.signum() == 0).isEmpty();
    BigInteger price = whole.priceMax();
    BigInteger total = moves ? whole.totalMax().orElse(price) : price;
    for (Part part : before) {
      price = price.subtract(part.signed());
      total = total.subtract(part.signedInAll());
    }
    BigInteger left = BigInteger.valueOf(requests.size() - before.size());
    BigInteger each = price.min(total).divide(left);
    if (each.signum() <= 0) {
      throw new ConsumerException(
          "PRICE", "The price limit leaves nothing for %s more jobs. Raise it.".formatted(left));
    }
    return whole.forAtMost(each).inAllAtMost(moves ? total.divide(left) : BigInteger.ZERO);
  }

  private ConsumerClient.Quote quote(JobRequest part, Steps steps) {
    try {
      return steps.quote().apply(part);
    } catch (ConsumerException e) {
      if (!e.reason().equals("NO_OFFER")) {
        throw e;
      }
      throw new ConsumerException(
          e.reason(),
          "The text needs %d jobs, and the price limit leaves %s for each unpaid one: %s"
              .formatted(requests.size(), Amounts.dollars(part.priceMax()), e.getMessage()),
          e);
    }
  }

  /** The part's order from an earlier run, unless the coordinator never took it and refuses it. */
  private Optional<String> earlierOrder(int index, List<Part> before) {
    Optional<JsonNode> saved = files.get(index + ".order").map(CoordinatorApi.JSON::readTree);
    if (saved.isEmpty()) {
      return Optional.empty();
    }
    String hash = saved.get().path("orderHash").asString();
    if (isKnown(hash)) {
      return Optional.of(hash);
    }
    String sentTo = saved.get().path("coordinator").asString(coordinator);
    if (!sentTo.equals(coordinator)) {
      throw new ConsumerException(
          "OTHER_COORDINATOR",
          ("Part %d was ordered through %s, and may be paid there. Continue with that coordinator,"
                  + " or delete %s to order the part again.")
              .formatted(index + 1, sentTo, folder.resolve(index + ".order")));
    }
    if (amount(hash).compareTo(share(before).priceMax()) <= 0) {
      try {
        var _ =
            client.send(
                new ConsumerClient.Purchase(Bytes32.fromHex(hash), saved.get().path("body")));
      } catch (ConsumerException e) {
        if (Purchases.mayBeTaken(e) || e.reason().startsWith("HTTP")) {
          throw e;
        }
      }
    }
    return Optional.of(hash).filter(this::isKnown);
  }

  private boolean isKnown(String orderHash) {
    try {
      var _ = client.status(orderHash);
      return true;
    } catch (ConsumerException e) {
      if (e.reason().equals("UNKNOWN_JOB")) {
        return false;
      }
      throw e;
    }
  }

  private BigInteger amount(String orderHash) {
    return orders.find(orderHash).toOrder().amount();
  }

  private Part await(int index, String order, Steps steps) {
    JobStatus status = client.awaitResult(order, steps.timeout(), steps.progress(), steps.said());
    JobStatus.Attempt newest = status.newest();
    Part part =
        new Part(
            status.orderHash(),
            newest.jobId(),
            status.state(),
            newest.verdict(),
            newest.isPaid(),
            client.account(order).paid(),
            amount(order),
            orders.work(order).stream().map(this::amount).reduce(BigInteger.ZERO, BigInteger::add));
    if (part.delivered()) {
      String paid = status.orderHash();
      files.put(index + ".vectors", client.result(paid).orElseThrow(SplitJob::missing).plaintext());
      files.put(index + ".receipt", client.receipt(paid).orElseThrow(SplitJob::missing).toJson());
      files.put(index + ".done", CoordinatorApi.JSON.writeValueAsBytes(part));
    }
    return part;
  }

  private static ConsumerException missing() {
    return new ConsumerException(
        "NO_RESULT_YET", "The job is verified, but the coordinator has no result.");
  }
}
