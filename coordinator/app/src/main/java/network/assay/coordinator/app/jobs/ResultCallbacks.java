package network.assay.coordinator.app.jobs;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.client.assay.CallbackCalls;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.store.Call;
import network.assay.coordinator.app.store.ChainEvents.Shown;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Jobs.Attempt;
import network.assay.coordinator.app.store.Jobs.Job;
import network.assay.coordinator.app.store.Outbox;
import network.assay.coordinator.app.store.Outbox.Kind;
import network.assay.coordinator.app.store.Results;

/**
 * Delivers final results to the contracts that ordered them, within the operator's gas limit. Any
 * account can send the delivery too, so the result is not lost if this class gives up.
 */
final class ResultCallbacks {
  /** The most delivery transactions per job, because each one that fails wastes gas. */
  private static final int SENT_MAX = 3;

  /** The delay before a rejected delivery is simulated again. Retries end after an hour. */
  private static final long ASK_AGAIN_S = 10;

  private static final long GIVE_UP_AFTER_S = 3_600;

  private final Database database;
  private final Chain chain;
  private final long gasMax;
  private final Map<Long, Long> askAgainAtS = new HashMap<>();

  ResultCallbacks(Database database, Chain chain, long gasMax) {
    this.database = database;
    this.chain = chain;
    this.gasMax = gasMax;
  }

  /**
   * Tries to deliver the result of a FINAL attempt.
   *
   * @param enqueue receives the delivery call if it should be sent now
   * @return whether the delivery is still pending
   */
  boolean tend(Attempt attempt, Job job, Shown shown, long nowS, Consumer<Call> enqueue) {
    if (!isWanted(attempt, job.order(), nowS)) {
      askAgainAtS.remove(attempt.jobId());
      return false;
    }
    if (nowS < askAgainAtS.getOrDefault(attempt.jobId(), 0L)
        || database.transaction(tx -> Outbox.owes(tx, attempt.jobId(), Kind.DELIVER))) {
      return true;
    }
    int sent = database.transaction(tx -> Outbox.count(tx, attempt.jobId(), Kind.DELIVER));
    if (sent >= SENT_MAX || chain.isDelivered(attempt.jobId())) {
      askAgainAtS.remove(attempt.jobId());
      return false;
    }
    Optional<Call> call = chain.deliver(result(attempt, job, shown));
    call.ifPresent(enqueue);
    askAgainAtS.put(attempt.jobId(), nowS + (call.isPresent() ? 0 : ASK_AGAIN_S));
    return true;
  }

  private boolean isWanted(Attempt attempt, Order order, long nowS) {
    return !order.callback().isZero()
        && order.callbackGas() <= gasMax
        && gasMax > 0
        && nowS <= attempt.deadlineS() + GIVE_UP_AFTER_S;
  }

  /**
   * Builds the delivery's arguments. The contract checks the result's hashes against the verdict.
   */
  private CallbackCalls.Shown result(Attempt attempt, Job job, Shown shown) {
    Optional<WorkCommit> commit =
        shown.outcome().resultHash().isZero()
            ? Optional.empty()
            : database
                .transaction(tx -> Results.head(tx, attempt.jobId()))
                .map(Results.Head::commit);
    return new CallbackCalls.Shown(
        job.order(),
        attempt.attempt(),
        attempt.offerHash() == null ? Bytes32.ZERO : attempt.offerHash(),
        shown.card(),
        shown.outcome(),
        commit.map(WorkCommit::ciphertextRoot).orElse(Bytes32.ZERO),
        commit.map(WorkCommit::plaintextRoot).orElse(Bytes32.ZERO));
  }
}
