package network.assay.coordinator.client.inference;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceReceiptCheck;
import network.assay.coordinator.client.hosting.internal.Market;
import network.assay.coordinator.client.keys.internal.KeyLedger;
import network.assay.coordinator.client.keys.internal.NamedKey;
import network.assay.oracle.inference.sealed.ProofFolder;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Keeps receipts, and asks the coordinator for their audit state until it is final. */
final class ReceiptStore implements ReceiptKeeper {
  private static final Duration DELAY_MIN = Duration.ofSeconds(5);

  /** A missing receipt arrives with its device's next link, and must soon count against its key. */
  private static final Duration MISSING_DELAY_MAX = Duration.ofSeconds(30);

  private static final Duration AGE_MAX = Duration.ofDays(2);

  /**
   * An interrupted request that has no receipt after this time no longer counts against its key.
   */
  private static final Duration HOLD_MAX = Duration.ofHours(1);

  /** A receipt's age counts from its last update, which can come long after its request. */
  private static final Duration EVIDENCE_OUTLASTS = Duration.ofDays(90);

  private static final int BATCH_MAX = 500;
  private static final int BATCHES_PER_PASS = 20;

  /**
   * A receipt to ask for.
   *
   * @param onCost for an interrupted request: receives the cost once its receipt has arrived
   */
  private record Pending(Instant since, Instant due, Consumer<BigInteger> onCost) {}

  private final Market api;
  private final StoredText text;
  private final KeyLedger ledger;
  private final InferenceClient.Builder settings;
  private final DataFolder.Section receipts;
  private final ProofFolder proofs;

  /** One empty file for each pending receipt, so that a start need not read all receipts. */
  private final DataFolder.Section markers;

  private final Map<Bytes32, Pending> pending = new ConcurrentHashMap<>();

  ReceiptStore(Market api, InferenceClient.Builder settings, DataFolder data) throws IOException {
    this.text = new StoredText(settings);
    this.api = api;
    this.ledger = new KeyLedger(settings.folder, settings.clock);
    this.settings = settings;
    this.receipts = data.section("receipts");
    this.proofs = new ProofFolder(receipts.folder());
    this.markers = data.section("pending");
    for (Bytes32 id : markers.ids()) {
      pending.put(id, new Pending(markers.modified(id), Instant.EPOCH, _ -> {}));
    }
  }

  StoredText text() {
    return text;
  }

  ProofFolder proofs() {
    return proofs;
  }

  @Override
  public KeyLedger ledger() {
    return ledger;
  }

  /** The owner needs the ledger only for what a receipt without text lacks. */
  @Override
  public void hold(String key, Bytes32 id, ModelOffer offer, BigInteger amountMax) {
    if (key.equals(NamedKey.OWNER) && settings.receiptText && settings.textBytesMax.isEmpty()) {
      return;
    }
    // The marker comes first, so that no crash leaves a hold that nothing resolves.
    begin(id);
    try {
      ledger.hold(key, id, offer.name(), amountMax);
    } catch (RuntimeException e) {
      expect(id, _ -> {});
      throw e;
    }
  }

  @Override
  public void release(Bytes32 id) {
    try {
      ledger.release(id);
    } catch (IOException e) {
      settings.warnings.accept("A refused request's hold cannot be released yet: " + e);
    }
  }

  @Override
  public void maintain() throws IOException {
    text.watchDisk();
    trimText();
    updateDue();
  }

  /** Removes the oldest text beyond the limit. A batch at a time leaves room for other work. */
  private void trimText() throws IOException {
    for (int i = 0; i < BATCH_MAX; i++) {
      Optional<Path> file = text.takeExcess();
      if (file.isEmpty()) {
        return;
      }
      if (StoredText.isResponse(file.get())) {
        Files.deleteIfExists(file.get());
      } else if (Files.exists(file.get())) {
        removeText(file.get());
      }
    }
  }

  /** The file keeps its time, by which {@link #prune} goes. */
  private synchronized void removeText(Path file) throws IOException {
    InferenceReceipt receipt = InferenceReceipt.parse(Files.readAllBytes(file));
    if (receipt.content().isPresent()) {
      FileTime modified = Files.getLastModifiedTime(file);
      receipts.stage(receipt.id(), withoutText(receipt).toJson());
      Files.setLastModifiedTime(file, modified);
    }
  }

  private static InferenceReceipt withoutText(InferenceReceipt receipt) {
    return InferenceReceipt.delivered(
            receipt.domain(),
            receipt.session(),
            receipt.request(),
            receipt.response(),
            receipt.countersignature())
        .withAudit(receipt.audit());
  }

  Path folder() {
    return receipts.folder();
  }

  @Override
  public void begin(Bytes32 id) {
    try {
      if (!Files.exists(markers.file(id))) {
        markers.touch(id);
      }
    } catch (IOException e) {
      throw new RequestRefused(
          500, "CANNOT_STORE", "", "The request was not sent, because it cannot be recorded: " + e);
    }
  }

  @Override
  public void add(InferenceReceipt receipt) {
    try {
      ledger.settle(receipt);
      receipts.write(
          receipt.id(), (settings.receiptText ? receipt : withoutText(receipt)).toJson());
      text.add(receipts.file(receipt.id()));
    } catch (IOException e) {
      settings.warnings.accept("The receipt " + receipt.id() + " cannot be stored: " + e);
    }
    expect(receipt.id(), _ -> {});
  }

  @Override
  public void expect(Bytes32 id, Consumer<BigInteger> onCost) {
    Instant now = settings.clock.instant();
    pending.put(id, new Pending(now, now.plus(DELAY_MIN), onCost));
  }

  /** Updates the receipts that are due. The delay grows with a receipt's age. */
  private void updateDue() throws IOException {
    Instant now = settings.clock.instant();
    List<Bytes32> due =
        pending.entrySet().stream()
            .filter(entry -> !entry.getValue().due().isAfter(now))
            .limit((long) BATCH_MAX * BATCHES_PER_PASS)
            .map(Map.Entry::getKey)
            .toList();
    for (List<Bytes32> batch : due.stream().gather(Gatherers.windowFixed(BATCH_MAX)).toList()) {
      try {
        updateAll(batch);
      } catch (RequestRefused _) {
        return;
      }
      for (Bytes32 id : batch) {
        Pending next =
            pending.computeIfPresent(
                id,
                (_, was) ->
                    new Pending(
                        was.since(),
                        now.plus(delay(id, Duration.between(was.since(), now))),
                        was.onCost()));
        if (next != null && next.since().plus(HOLD_MAX).isBefore(now)) {
          ledger.release(id);
        }
        if (next != null && next.since().plus(AGE_MAX).isBefore(now)) {
          forget(id);
        }
      }
    }
  }

  private Duration delay(Bytes32 id, Duration age) {
    Duration grown = DELAY_MIN.plus(age.dividedBy(2));
    return grown.compareTo(MISSING_DELAY_MAX) < 0 || Files.exists(receipts.file(id))
        ? grown
        : MISSING_DELAY_MAX;
  }

  private void updateAll(List<Bytes32> batch) throws IOException {
    List<InferenceReceipt> merged = new ArrayList<>();
    for (Supplier<JsonNode> source : fetch(batch)) {
      try {
        InferenceReceipt theirs = parse(source.get());
        if (pending.containsKey(theirs.id())) {
          // A batch of long prompts would fill the heap.
          merged.add(withoutText(merge(theirs.id(), theirs)));
        }
      } catch (RequestRefused refused) {
        if (Errors.isOutage(refused)) {
          break;
        }
      }
    }
    finish(merged);
  }

  /** A coordinator of release 0.2.0 serves receipts only one by one. */
  private List<Supplier<JsonNode>> fetch(List<Bytes32> batch) {
    Map<Boolean, List<Bytes32>> stored =
        batch.stream().collect(Collectors.groupingBy(id -> Files.exists(receipts.file(id))));
    try {
      return api.receipts(
              stored.getOrDefault(true, List.of()), stored.getOrDefault(false, List.of()))
          .valueStream()
          .<Supplier<JsonNode>>map(receipt -> () -> receipt)
          .toList();
    } catch (RequestRefused refused) {
      if (refused.status() != 404 && refused.status() != 405) {
        throw refused;
      }
      return batch.stream().<Supplier<JsonNode>>map(id -> () -> api.receipt(id)).toList();
    }
  }

  /** Asks for a receipt's audit state, checks it and stores it. */
  InferenceReceipt update(Bytes32 id) throws IOException {
    InferenceReceipt merged = merge(id, parse(api.receipt(id)));
    finish(List.of(merged));
    return merged;
  }

  /** A marker goes only after its receipt is on disk. */
  private void finish(List<InferenceReceipt> merged) throws IOException {
    receipts.sync();
    for (InferenceReceipt receipt : merged) {
      if (receipt.audit().state() != InferenceReceipt.AuditState.PENDING) {
        forget(receipt.id());
      }
    }
  }

  /** Deletes the receipts whose audit state has been final for this long. */
  void prune(Duration age) {
    Instant oldest = settings.clock.instant().minus(age);
    try {
      receipts.deleteOlder(oldest, id -> !pending.containsKey(id));
      proofs.deleteOlder(oldest.minus(EVIDENCE_OUTLASTS));
    } catch (IOException | UncheckedIOException e) {
      settings.warnings.accept("Old receipts cannot be deleted: " + e);
    }
  }

  private synchronized InferenceReceipt merge(Bytes32 id, InferenceReceipt theirs)
      throws IOException {
    Optional<InferenceReceipt> ours = read(id);
    if (ours.isPresent() && ours.get().audit().equals(theirs.audit())) {
      return ours.get();
    }
    InferenceReceipt merged = ours.map(own -> own.withAudit(theirs.audit())).orElse(theirs);
    List<String> problems =
        ours.isPresent()
            ? InferenceReceiptCheck.auditProblems(merged)
            : InferenceReceiptCheck.problems(merged);
    if (!merged.id().equals(id) || !problems.isEmpty()) {
      throw Errors.invalidResponse("The coordinator's receipt for " + id + " is not valid.");
    }
    ledger.settle(merged);
    receipts.stage(id, merged.toJson());
    Pending waiting = pending.get(id);
    if (ours.isEmpty() && waiting != null) {
      pending.put(id, new Pending(waiting.since(), waiting.due(), _ -> {}));
      waiting.onCost().accept(merged.cost());
    }

    if (merged.audit().state() == InferenceReceipt.AuditState.FAILED) {
      settings.warnings.accept("A response failed its audit. See " + receipts.file(id) + ".");
    }
    return merged;
  }

  /** Parses a receipt from the coordinator, which has no say in what a TEE's evidence shows. */
  static InferenceReceipt parse(JsonNode tree) {
    if (tree instanceof ObjectNode fields) {
      fields.remove("tee");
    }
    try {
      return InferenceReceipt.parse(tree);
    } catch (ProtocolException e) {
      throw Errors.invalidResponse("Its receipt is malformed: " + e.getMessage());
    }
  }

  @Override
  public Optional<InferenceReceipt> read(Bytes32 id) throws IOException {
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
