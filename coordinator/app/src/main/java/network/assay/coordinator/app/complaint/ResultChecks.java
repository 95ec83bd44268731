package network.assay.coordinator.app.complaint;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Gatherers;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.ResultSealing;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.coordinator.app.chain.CommitteeViews;
import network.assay.coordinator.app.store.ChainEvents;
import network.assay.coordinator.app.store.Complaints;
import network.assay.coordinator.app.store.Complaints.Complaint;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Deletions;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Attempt;
import network.assay.coordinator.app.store.Jobs.Job;
import network.assay.coordinator.app.store.Results;
import network.assay.oracle.verify.receipt.RevealedResult;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the result that a job's provider is paid for, and checks it if the coordinator holds the
 * order's result key. A wrong result becomes a complaint, whether or not a buyer is waiting for it.
 */
public final class ResultChecks {
  private static final Logger LOG = LoggerFactory.getLogger(ResultChecks.class);
  private static final int ATTEMPTS_MAX = 2_000;

  /** A slow oracle must not delay the checks of other jobs. */
  private static final int CONCURRENT_CHECKS = 4;

  private final Database database;
  private final CommitteeViews committee;
  private final Function<Order, Optional<Bytes32>> secrets;
  private final LongSupplier clockMs;

  /**
   * @param secrets an order's result key, if the coordinator holds it
   */
  public ResultChecks(
      Database database,
      CommitteeViews committee,
      Function<Order, Optional<Bytes32>> secrets,
      LongSupplier clockMs) {
    this.database = database;
    this.committee = committee;
    this.secrets = secrets;
    this.clockMs = clockMs;
  }

  /** What the coordinator found when it opened a result. */
  public sealed interface Checked {}

  /** The plaintext matches the commitment that the committee holds. */
  public record Matches(WorkCommit commit, byte[] plaintext) implements Checked {}

  /** The device's own signature proves the result wrong, and a complaint is stored. */
  public record Wrong() implements Checked {}

  /** The result that the committee holds is not here. */
  public record Missing() implements Checked {}

  /** Opens the result of an order whose key the coordinator holds. */
  public Checked open(Attempt attempt, Order order, byte[] specBytes) {
    JobSpec spec = JobSpec.parse(specBytes);
    Bytes32 secret = secrets.apply(order).orElseThrow();
    Optional<Results.Result> result = attempt.isPaid() ? reported(attempt) : acknowledged(attempt);
    if (result.isEmpty()) {
      return new Missing();
    }
    WorkCommit commit = result.get().commit();
    byte[] ciphertext = result.get().ciphertext();
    RevealedResult found = RevealedResult.of(order, spec, commit, ciphertext, secret);
    if (found.says().isFraud()) {
      if (database.transaction(
          tx -> Complaints.add(tx, Complaint.of(commit, secret, found.says().name(), true)))) {
        LOG.warn("The result of job {} is wrong: {}", JobIds.text(attempt.jobId()), found.why());
      }
      return new Wrong();
    }
    return found.says() == RevealedResult.Says.RESULT_IS_FINE
        ? new Matches(
            commit, ResultSealing.open(secret, attempt.jobId(), order.specHash(), ciphertext))
        : new Missing();
  }

  /** The delivered result before the verdict, once no other can be paid. */
  private Optional<Results.Result> acknowledged(Attempt attempt) {
    return database
        .transaction(tx -> Results.head(tx, attempt.jobId()))
        .map(Results.Head::commit)
        .filter(commit -> attempt.epoch() > 0 && committee.hold(attempt, commit))
        .flatMap(commit -> stored(attempt, Results.hash(commit)));
  }

  /**
   * The reported result. It is fetched from the oracles if the device delivered another or none.
   */
  private Optional<Results.Result> reported(Attempt attempt) {
    Bytes32 hash = reportedHash(attempt);
    return stored(attempt, hash).or(() -> recover(attempt, hash));
  }

  private Bytes32 reportedHash(Attempt attempt) {
    return database
        .transaction(tx -> ChainEvents.shown(tx, attempt.jobId()))
        .outcome()
        .resultHash();
  }

  private Optional<Results.Result> stored(Attempt attempt, Bytes32 hash) {
    return database
        .transaction(tx -> Results.find(tx, attempt.jobId()))
        .filter(result -> Results.hash(result.commit()).equals(hash));
  }

  private Optional<Results.Result> recover(Attempt attempt, Bytes32 hash) {
    if (database.transaction(tx -> Deletions.ofJob(tx, attempt.jobId())).isPresent()) {
      return Optional.empty();
    }
    Optional<Results.Result> result = committee.result(attempt, hash);
    result.ifPresent(found ->
        database.transaction(tx -> {
          Results.put(tx, found, found.commit().ciphertextRoot(), clockMs.getAsLong());
          return true;
        }));
    return result;
  }

  /** Other containers are paid only after their delivery, which may include large files. */
  private static boolean isRecoverable(Job job) {
    JobSpec spec = JobSpec.parse(job.spec());
    return spec.container().isEmpty() || spec.isPaidOnItsBundle() || spec.isReplayed();
  }

  /** Checks each paid job once, before its challenge window ends. */
  public void step() {
    List<Long> done =
        database.transaction(tx -> Jobs.unchecked(tx, ATTEMPTS_MAX)).stream()
            .gather(
                Gatherers.mapConcurrent(
                    CONCURRENT_CHECKS,
                    attempt -> isChecked(attempt) ? List.of(attempt.jobId()) : List.<Long>of()))
            .flatMap(List::stream)
            .toList();
    if (!done.isEmpty()) {
      database.transaction(tx -> Jobs.setChecked(tx, done));
    }
  }

  private boolean isChecked(Attempt attempt) {
    try {
      return check(attempt);
    } catch (ProtocolException e) {
      // After a lost database, the specification is missing until the device sends it again.
      LOG.debug(
          "The result of job {} cannot be checked: {}",
          JobIds.text(attempt.jobId()),
          e.getMessage());
      return false;
    }
  }

  private boolean check(Attempt attempt) {
    Job job = database.transaction(tx -> Jobs.find(tx, attempt.orderHash())).orElseThrow();
    if (secrets.apply(job.order()).isPresent()) {
      return !(open(attempt, job.order(), job.spec()) instanceof Missing);
    }
    Bytes32 hash = reportedHash(attempt);
    return !isRecoverable(job)
        || database
            .transaction(tx -> Results.head(tx, attempt.jobId()))
            .filter(head -> Results.hash(head.commit()).equals(hash))
            .isPresent()
        || recover(attempt, hash).isPresent();
  }
}
