package network.assay.coordinator.client.inference;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceReceiptCheck;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.databind.JsonNode;

/** Keeps receipts, and asks the coordinator for their audit state until it is final. */
final class ReceiptStore {
  private static final Duration DELAY_MIN = Duration.ofSeconds(5);
  private static final Duration AGE_MAX = Duration.ofDays(2);
  private static final int QUERIES_PER_PASS = 100;

  /**
   * A receipt to ask for.
   *
   * @param onCost for an interrupted request: receives the cost once its receipt has arrived
   */
  private record Pending(Instant since, Instant due, Consumer<BigInteger> onCost) {}

  private final MarketApi api;
  private final InferenceClient.Builder settings;
  private final DataFolder.Section receipts;

  /** One empty file for each pending receipt, so that a start need not read all receipts. */
  private final DataFolder.Section markers;

  private final Map<Bytes32, Pending> pending = new ConcurrentHashMap<>();

  ReceiptStore(MarketApi api, InferenceClient.Builder settings, DataFolder data)
      throws IOException {
    this.api = api;
    this.settings = settings;
    this.receipts = data.section("receipts");
    this.markers = data.section("pending");
    for (Bytes32 id : markers.ids()) {
      pending.put(id, new Pending(markers.modified(id), Instant.EPOCH, _ -> {}));
    }
  }

  Path folder() {
    return receipts.folder();
  }

  /**
   * Records a request before it is sent, so that the next start fetches its receipt after a crash.
   */
  void begin(Bytes32 id) {
    try {
      markers.write(id, new byte[0]);
    } catch (IOException e) {
      throw new RequestRefused(
          500, "CANNOT_STORE", "", "The request was not sent, because it cannot be recorded: " + e);
    }
  }

  /** Drops the record of a request that was refused. */
  void cancel(Bytes32 id) {
    try {
      forget(id);
    } catch (IOException e) {
      settings.warnings.accept("The record of request " + id + " cannot be deleted: " + e);
    }
  }

  /** Stores the receipt of a delivered response. A full disk does not lose the paid answer. */
  void add(InferenceReceipt receipt) {
    try {
      receipts.write(receipt.id(), receipt.toJson());
    } catch (IOException e) {
      settings.warnings.accept("The receipt " + receipt.id() + " cannot be stored: " + e);
    }
    expect(receipt.id(), _ -> {});
  }

  /** Fetches a request's receipt later. {@code onCost} is called if none was stored before. */
  void expect(Bytes32 id, Consumer<BigInteger> onCost) {
    Instant now = settings.clock.instant();
    pending.put(id, new Pending(now, now.plus(DELAY_MIN), onCost));
  }

  /** Updates the receipts that are due. The delay grows with a receipt's age. */
  void updateDue() throws IOException {
    Instant now = settings.clock.instant();
    List<Map.Entry<Bytes32, Pending>> due =
        pending.entrySet().stream()
            .filter(entry -> !entry.getValue().due().isAfter(now))
            .limit(QUERIES_PER_PASS)
            .toList();
    for (Map.Entry<Bytes32, Pending> entry : due) {
      Pending was = entry.getValue();
      Duration age = Duration.between(was.since(), now);
      Instant next = now.plus(DELAY_MIN).plus(age.dividedBy(2));
      pending.replace(entry.getKey(), new Pending(was.since(), next, was.onCost()));
      try {
        InferenceReceipt _ = update(entry.getKey());
      } catch (RequestRefused refused) {
        if (refused.code().equals(Errors.COORDINATOR_UNREACHABLE)) {
          return;
        }
      }
      if (age.compareTo(AGE_MAX) > 0) {
        forget(entry.getKey());
      }
    }
  }

  /** Asks for a receipt's audit state, checks it and stores it. */
  synchronized InferenceReceipt update(Bytes32 id) throws IOException {
    InferenceReceipt theirs = parse(api.receipt(id));
    Optional<InferenceReceipt> ours = read(id);
    if (ours.isPresent() && ours.get().audit().equals(theirs.audit())) {
      return ours.get();
    }
    InferenceReceipt merged = ours.map(own -> own.withAudit(theirs.audit())).orElse(theirs);
    if (!merged.id().equals(id) || !InferenceReceiptCheck.problems(merged).isEmpty()) {
      throw Errors.invalidResponse("The coordinator's receipt for " + id + " is not valid.");
    }
    receipts.write(id, merged.toJson());
    Pending waiting = pending.get(id);
    if (ours.isEmpty() && waiting != null) {
      pending.put(id, new Pending(waiting.since(), waiting.due(), _ -> {}));
      waiting.onCost().accept(merged.cost());
    }
    if (merged.audit().state() != InferenceReceipt.AuditState.PENDING) {
      forget(id);
    }
    if (merged.audit().state() == InferenceReceipt.AuditState.FAILED) {
      settings.warnings.accept("A response failed its audit. See " + receipts.file(id) + ".");
    }
    return merged;
  }

  /** Parses a receipt from the coordinator. */
  static InferenceReceipt parse(JsonNode tree) {
    try {
      return InferenceReceipt.parse(tree);
    } catch (ProtocolException e) {
      throw Errors.invalidResponse("Its receipt is malformed: " + e.getMessage());
    }
  }

  private Optional<InferenceReceipt> read(Bytes32 id) throws IOException {
    Path file = receipts.file(id);
    return Files.exists(file)
        ? Optional.of(InferenceReceipt.parse(Files.readAllBytes(file)))
        : Optional.empty();
  }

  private void forget(Bytes32 id) throws IOException {
    pending.remove(id);
    Files.deleteIfExists(markers.file(id));
  }
}
