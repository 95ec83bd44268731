package network.assay.agent.app.inference;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import network.assay.agent.app.inference.journal.InferenceJournal;
import network.assay.agent.app.inference.journal.ServedResponse;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceWindow;
import network.assay.contracts.protocol.inference.Windows;
import network.assay.contracts.service.GroupCommit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores responses and groups them into windows: one for each model, epoch and enclave. */
final class WindowBuilder {
  private static final Logger LOG = LoggerFactory.getLogger(WindowBuilder.class);

  /** A refused window of plain responses is claimed without its enclave, unlike a sealed one. */
  private record Key(Bytes32 model, long epoch, Bytes32 attestation, boolean sealed) {}

  /** The responses of one key, in the journal's order. */
  private static final class Batch {
    final List<ServedResponse> responses = new ArrayList<>();
    final Set<Bytes32> sessions = new HashSet<>();
  }

  private final Context context;
  private final SessionBudgets budgets;
  private final OracleCoverage coverage;
  private final long windowMs;
  private final GroupCommit<InferenceJournal.Addition, ServedResponse> commits =
      new GroupCommit<>(64, this::addAll);
  private final Map<Key, Batch> batches = new LinkedHashMap<>();
  private final UnclaimedRuns runs = new UnclaimedRuns();

  WindowBuilder(Context context, SessionBudgets budgets, OracleCoverage coverage, long windowS) {
    this.coverage = coverage;
    this.context = context;
    this.budgets = budgets;
    this.windowMs = windowS * 1_000;
    reload();
  }

  UnclaimedRuns runs() {
    return runs;
  }

  /** Stores a response durably. */
  void add(InferenceJournal.Addition response) {
    commits.run(response);
  }

  private synchronized List<ServedResponse> addAll(List<InferenceJournal.Addition> group) {
    context.journal().add(group);
    List<ServedResponse> stored = group.stream().map(InferenceJournal.Addition::served).toList();
    stored.forEach(this::collect);
    stored.forEach(runs::add);
    return stored;
  }

  /** Takes back the responses of an attested window that oracles refuse. */
  synchronized void dissolve(Bytes32 window) {
    context.journal().dissolveWindow(window);
    reload();
  }

  /** The price of the responses that are in no window yet. */
  synchronized BigInteger unclaimedPay() {
    return ServedResponse.pay(
        batches.values().stream().flatMap(batch -> batch.responses.stream()).toList());
  }

  /** The gas that it will take to claim them. */
  synchronized long gasOwed(long callGas) {
    return batches.values().stream()
        .mapToLong(
            batch -> ClaimGas.commit(callGas, batch.sessions.size()) + ClaimGas.release(callGas))
        .sum();
  }

  synchronized boolean isEmpty() {
    return batches.isEmpty();
  }

  private synchronized void reload() {
    List<ServedResponse> unclaimed = context.journal().unclaimed();
    batches.clear();
    unclaimed.forEach(this::collect);
    runs.replace(unclaimed);
  }

  private void collect(ServedResponse served) {
    Batch batch = batches.computeIfAbsent(key(served), _ -> new Batch());
    batch.responses.add(served);
    batch.sessions.add(served.response().session());
  }

  private static Key key(ServedResponse served) {
    return new Key(
        served.session().model(), served.epoch(), served.attestation(), served.request().sealed());
  }

  /**
   * Closes the windows that are due.
   *
   * @param flush whether all are due
   * @param closed receives each window once it is in the journal
   */
  void closeDue(boolean flush, Consumer<InferenceWindow> closed) {
    Map<Bytes32, InferenceState.Session> states = new HashMap<>();
    sessions().forEach(id -> states.put(id, budgets.watch(id)));
    synchronized (this) {
      List<Key> due =
          batches.entrySet().stream()
              .filter(each -> flush || isDue(each.getKey(), each.getValue(), states))
              .map(Map.Entry::getKey)
              .toList();
      if (!due.isEmpty()) {
        try {
          due.forEach(key -> close(key, Objects.requireNonNull(batches.get(key)), states, closed));
        } finally {
          reload();
        }
      }
    }
  }

  private synchronized List<Bytes32> sessions() {
    return batches.values().stream().flatMap(batch -> batch.sessions.stream()).toList();
  }

  private boolean isDue(Key key, Batch batch, Map<Bytes32, InferenceState.Session> states) {
    long endedBy = context.view().timeS() - context.params().noticeS() / 3;
    return Math.abs(context.clock().wallMs() - batch.responses.getFirst().servedMs()) >= windowMs
        || batch.responses.size() >= InferenceWindow.COUNT_MAX
        || batch.sessions.size() >= InferenceWindow.SESSIONS_MAX
        || key.epoch() < context.view().epoch()
        || batch.sessions.stream()
            .map(states::get)
            .anyMatch(state ->
                state != null
                    && state.phase() != InferenceState.Phase.NONE
                    && state.endsAt() <= endedBy);
  }

  private void close(
      Key key,
      Batch batch,
      Map<Bytes32, InferenceState.Session> states,
      Consumer<InferenceWindow> closed) {
    List<ServedResponse> chosen = new ArrayList<>();
    List<ServedResponse> lost = new ArrayList<>();
    Set<Bytes32> sessions = new HashSet<>();
    for (ServedResponse served : batch.responses) {
      Bytes32 session = served.response().session();
      if (!isChargeable(served, states.get(session))) {
        lost.add(served);
      } else if (chosen.size() < InferenceWindow.COUNT_MAX
          && (sessions.size() < InferenceWindow.SESSIONS_MAX || sessions.contains(session))) {
        chosen.add(served);
        sessions.add(session);
      }
    }
    if (!lost.isEmpty()) {
      context.journal().writeOff(lost, context.view().timeS());
      LOG.warn(
          "{} responses can no longer be charged, which loses {}.",
          lost.size(),
          Units.dollars(ServedResponse.pay(lost)));
    }
    if (!chosen.isEmpty()) {
      InferenceWindow plain =
          Windows.of(
              context.device(),
              key.model(),
              key.epoch(),
              key.attestation(),
              chosen.stream().map(ServedResponse::response).toList());
      InferenceWindow window =
          coverage.samplesByBlock(key.model(), key.epoch()) ? plain.sampledByBlock() : plain;
      context.journal().addWindow(window.digest(context.domain()), window, chosen);
      closed.accept(window);
    }
  }

  /** One response that cannot be charged would make oracles refuse the whole window. */
  private boolean isChargeable(ServedResponse served, InferenceState.@Nullable Session state) {
    boolean sealedWithoutEnclave = served.request().sealed() && served.attestation().isZero();
    return !sealedWithoutEnclave
        && (state == null || isChargeable(state, context.view().timeS(), context.params()));
  }

  static boolean isChargeable(InferenceState.Session state, long timeS, InferenceParams params) {
    return state.phase() == InferenceState.Phase.OPEN && timeS <= state.endsAt() + params.noticeS();
  }
}
