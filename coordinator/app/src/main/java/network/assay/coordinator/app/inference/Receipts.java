package network.assay.coordinator.app.inference;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.wire.AuditStates;
import network.assay.coordinator.app.chain.Chain.ChainUnavailable;
import network.assay.coordinator.app.inference.ReceiptStore.Tracked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/** Serves receipts and keeps their audit states current, with few queries to the oracles. */
public final class Receipts {
  private static final Logger LOG = LoggerFactory.getLogger(Receipts.class);

  /** Readers trigger at most one query in this time, however many receipts they read. */
  private static final long READ_QUERY_PAUSE_MS = 1_000;

  /** A reader gets the stored state if it is younger than this. */
  private static final long STATE_AGE_MAX_MS = 5_000;

  /** A device's limit, and as much again for the difference between its clock and ours. */
  private static final long REQUEST_AGE_MAX_S = 2 * InferenceRequest.CLOCK_SKEW_MAX_S;

  private static final int WINDOWS_CACHED_MAX = 4_096;

  private final InferenceChain chain;
  private final ReceiptStore store;
  private final OracleAuditClient oracles;
  private final LongSupplier clockMs;
  private final Consumer<InferenceSession> onFailure;

  /** Guards the fields below, and lets one query run at a time, in the order of arrival. */
  private final ReentrantLock querying = new ReentrantLock(true);

  private final LinkedHashMap<Bytes32, CommittedWindow> windows = new LinkedHashMap<>();

  /** The windows that this query has read. One window spans several batches. */
  private final Map<Bytes32, Optional<CommittedWindow>> current = new HashMap<>();

  private long nextReadQueryMs;

  Receipts(
      InferenceChain chain,
      ReceiptStore store,
      OracleAuditClient oracles,
      LongSupplier clockMs,
      Consumer<InferenceSession> onFailure) {
    this.onFailure = onFailure;
    this.chain = chain;
    this.store = store;
    this.oracles = oracles;
    this.clockMs = clockMs;
  }

  /** The receipt of a request. Asks the oracles first if its audit state may be out of date. */
  public InferenceReceipt get(Bytes32 id) {
    return find(id)
        .orElseThrow(() ->
            Refusals.of(
                404, "RECEIPT_UNKNOWN", "This coordinator has no response to request " + id + "."));
  }

  /** Like {@link #get}, but empty for an unknown request. */
  public Optional<InferenceReceipt> find(Bytes32 id) {
    if (querying.tryLock()) {
      try {
        refreshForReader(id);
      } catch (ChainUnavailable e) {
        LOG.debug("Serving the stored audit state of {}. {}", id, e.getMessage());
      } finally {
        querying.unlock();
      }
    }
    return store.find(id);
  }

  /** Whether a request can still buy an answer: it is fresh, and has no receipt. */
  public boolean isAwaited(InferenceRequest request) {
    return Math.abs(clockMs.getAsLong() / 1_000 - request.issuedAt()) <= REQUEST_AGE_MAX_S
        && store.find(request.digest(chain.terms().domain())).isEmpty();
  }

  /** Stored receipts: the first ones unless they are pending, and the others in any state. */
  public List<JsonNode> stored(List<Bytes32> decided, List<Bytes32> any) {
    return store.findAll(decided, any);
  }

  /** Deletes the receipts of sessions that ended this long ago. */
  public void prune(long ageS) {
    store.prune(chain.nowS() - ageS);
  }

  /** What the responses of a session cost, in token base units. */
  public BigInteger spent(Bytes32 session) {
    return store.spent(session);
  }

  private void refreshForReader(Bytes32 id) {
    long nowMs = clockMs.getAsLong();
    if (nowMs >= nextReadQueryMs) {
      List<Tracked> batch =
          store.staleWith(id, nowMs - STATE_AGE_MAX_MS, OracleAuditClient.BATCH_MAX);
      if (!batch.isEmpty()) {
        nextReadQueryMs = nowMs + READ_QUERY_PAUSE_MS;
        current.clear();
        refresh(batch, ask(batch), chain.nowS(), true);
      }
    }
  }

  /** Refreshes every receipt that is due. It ends early while fewer than 2f+1 oracles answer. */
  void sweep() {
    store.markDue();
    if (!store.hasTracked()) {
      return;
    }
    long nowS = chain.nowS();
    Optional<Tracked> last = sweepBatch(nowS, Optional.empty());
    while (last.isPresent()) {
      last = sweepBatch(nowS, last);
    }
  }

  /** Returns the batch's last receipt, or nothing if the sweep is over. */
  private Optional<Tracked> sweepBatch(long nowS, Optional<Tracked> after) {
    querying.lock();
    try {
      if (after.isEmpty()) {
        current.clear();
      }
      List<Tracked> batch = store.due(nowS, after, OracleAuditClient.BATCH_MAX);
      if (batch.isEmpty()) {
        return Optional.empty();
      }
      Map<Bytes32, AuditStates> answers = ask(batch);
      refresh(batch, answers, nowS, false);
      return Optional.of(batch.getLast()).filter(_ -> answers.size() >= oracles.quorum());
    } finally {
      querying.unlock();
    }
  }

  private Map<Bytes32, AuditStates> ask(List<Tracked> batch) {
    return oracles.audits(batch.stream().map(each -> each.receipt().id()).toList());
  }

  /** Stores the results of a requested audit, unless the receipt has as many already. */
  void addResults(Bytes32 id, InferenceReceipt.Audit audit) {
    querying.lock();
    try {
      store
          .find(id)
          .filter(receipt -> receipt.audit().results().size() < audit.results().size())
          .ifPresent(receipt ->
              store.update(
                  List.of(receipt.withAudit(audit)),
                  Map.of(id, 0L),
                  Map.of(),
                  clockMs.getAsLong()));
    } finally {
      querying.unlock();
    }
  }

  /** Only a reader's query stamps the receipts that have not changed. */
  private void refresh(
      List<Tracked> batch, Map<Bytes32, AuditStates> answers, long nowS, boolean stamps) {
    batch.stream()
        .collect(
            Collectors.groupingBy(each ->
                chain.marketOf(
                    each.receipt().session(), each.receipt().request().message().session())))
        .forEach((market, part) -> refresh(market, part, answers, nowS, stamps));
  }

  private void refresh(
      InferenceChain market,
      List<Tracked> batch,
      Map<Bytes32, AuditStates> answers,
      long nowS,
      boolean stamps) {
    AuditRound round =
        new AuditRound(
            market, answers, id -> current.computeIfAbsent(id, _ -> window(market, id)), nowS);
    List<InferenceReceipt> updated = new ArrayList<>();
    Map<Bytes32, Long> dueS = new HashMap<>();
    for (Tracked tracked : batch) {
      AuditRound.Outcome outcome = round.decide(tracked);
      if (outcome.audit().state() == InferenceReceipt.AuditState.FAILED) {
        onFailure.accept(tracked.receipt().session());
      }
      if (stamps
          || !outcome.equals(
              new AuditRound.Outcome(tracked.receipt().audit(), Optional.of(nowS)))) {
        updated.add(tracked.receipt().withAudit(outcome.audit()));
      }
      outcome.dueS().ifPresent(due -> dueS.put(tracked.receipt().id(), Math.max(due, nowS + 1)));
    }
    store.update(updated, dueS, round.windowsByRequest(), clockMs.getAsLong());
  }

  /** Reads a window from the chain, and asks for its seeds until all are known. */
  private Optional<CommittedWindow> window(InferenceChain market, Bytes32 id) {
    InferenceState.Window onChain = market.window(id);
    if (onChain.phase() == InferenceState.Phase.NONE) {
      return Optional.empty();
    }
    CommittedWindow known = windows.get(id);
    if (known == null || !known.onChain().certificateHash().equals(onChain.certificateHash())) {
      known = new CommittedWindow(onChain, market.sampling(id, onChain), Set.of());
    }
    Set<Bytes32> seeds = new HashSet<>(known.seeds());
    if (!known.hasAllSeeds()) {
      seeds.addAll(oracles.seeds(id, known.unattested().seedHashes()));
    }
    CommittedWindow window = new CommittedWindow(onChain, known.unattested(), seeds);
    windows.put(id, window);
    if (windows.size() > WINDOWS_CACHED_MAX) {
      windows.pollFirstEntry();
    }
    return Optional.of(window);
  }
}
