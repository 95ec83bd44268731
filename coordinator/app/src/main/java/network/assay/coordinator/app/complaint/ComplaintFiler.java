package network.assay.coordinator.app.complaint;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.client.assay.DisputeCalls.Shown;
import network.assay.contracts.client.assay.PanelCalls.Case;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.chain.Court;
import network.assay.coordinator.app.store.Call;
import network.assay.coordinator.app.store.Complaints;
import network.assay.coordinator.app.store.Complaints.Complaint;
import network.assay.coordinator.app.store.Complaints.State;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Attempt;
import network.assay.coordinator.app.store.Outbox;
import network.assay.coordinator.app.store.Outbox.Kind;
import network.assay.coordinator.app.store.Transaction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Files the stored complaints and follows their cases: it funds the bond, draws the panel and
 * closes a case without a ruling. Each step is derived from the database and the chain, and is sent
 * through the outbox, so a restart or a second coordinator repeats nothing.
 */
public final class ComplaintFiler {
  private static final Logger LOG = LoggerFactory.getLogger(ComplaintFiler.class);

  /** How long the bond of a failed complaint counts against the budget. */
  private static final long FAILED_BOND_S = 24 * 3_600;

  private static final int COMPLAINTS_MAX = 200;
  private static final int FAILURES_MAX = 10;

  private final Database database;
  private final Chain chain;
  private final Court court;
  private final BigInteger bondsMax;
  private final LongSupplier clockMs;
  private final Runnable wake;
  private volatile HealthReading health = HealthReading.up("No complaint is blocked.");

  /**
   * @param bondsMax token base units that may be at risk as bonds
   * @param wake called when a transaction is added to the outbox
   */
  public ComplaintFiler(
      Database database,
      Chain chain,
      Court court,
      BigInteger bondsMax,
      LongSupplier clockMs,
      Runnable wake) {
    this.database = database;
    this.chain = chain;
    this.court = court;
    this.bondsMax = bondsMax;
    this.clockMs = clockMs;
    this.wake = wake;
  }

  public void step() {
    List<Complaint> open = database.transaction(tx -> Complaints.open(tx, COMPLAINTS_MAX));
    health =
        open.stream()
            .filter(complaint -> !complaint.obstacle().isEmpty())
            .findFirst()
            .map(blocked ->
                HealthReading.degraded(
                    "The complaint about job %s is blocked. %s"
                        .formatted(JobIds.text(blocked.jobId()), blocked.obstacle())))
            .orElseGet(() -> HealthReading.up("No complaint is blocked."));
    for (Complaint complaint : open) {
      try {
        advance(complaint, chain.nowS());
      } catch (ProtocolException e) {
        LOG.warn("{} cannot advance: {}", complaint, e.getMessage());
      }
    }
  }

  /** DEGRADED while a complaint cannot be filed. */
  public HealthReading health() {
    return health;
  }

  private void advance(Complaint complaint, long nowS) {
    long jobId = complaint.jobId();
    Attempt attempt = database.transaction(tx -> Jobs.attempt(tx, jobId)).orElseThrow();
    if (!attempt.isPaid()) {
      if (attempt.settled()) {
        close(complaint, "", nowS);
      }
      return;
    }
    // Read before the chain: a transaction that ends in between must not look as if it were never
    // sent.
    Sent sent = database.transaction(tx -> Sent.of(tx, jobId));
    Case last = court.lastCase(jobId);
    boolean seen = complaint.state() == State.OPEN && last.number() >= complaint.caseNumber();
    if (last.isOpen() && (seen || court.hasComplaint(jobId, complaint.secret()))) {
      follow(complaint, last, sent, nowS);
    } else if (seen) {
      // After an overturned verdict the follower's next events refund the attempt.
      if (attempt.state() != JobState.DISPUTED && !court.isOverturned(jobId)) {
        close(complaint, "", nowS);
      }
    } else {
      court.reported(jobId).ifPresent(job -> file(complaint, job, sent, nowS));
    }
  }

  private void follow(Complaint complaint, Case open, Sent sent, long nowS) {
    long jobId = complaint.jobId();
    if (complaint.state() != State.OPEN) {
      database.transaction(tx -> Complaints.filed(tx, jobId, open.number()));
    }
    if (!sent.pending()) {
      court
          .nextStep(jobId, open, nowS)
          .filter(call -> chain.wouldRevert(call).isEmpty())
          .ifPresent(call ->
              send(tx -> Outbox.add(tx, sent.next(Kind.ADVANCE_CASE, call), clockMs.getAsLong())));
    }
  }

  private void file(Complaint complaint, Shown job, Sent sent, long nowS) {
    if (sent.pending() || job.outcome().paid().signum() == 0) {
      return;
    }
    if (!job.outcome().resultHash().equals(complaint.resultHash())) {
      close(
          complaint,
          "The committee reported another result than the one that was found wrong.",
          nowS);
    } else if (nowS > job.outcome().challengeUntil()) {
      String tooLate =
          "The challenge window ended before the complaint was filed. " + complaint.obstacle();
      close(complaint, sent.complained() ? "" : tooLate.strip(), nowS);
    } else {
      String obstacle =
          complaint.sponsored() && !sent.complained()
              ? sponsor(complaint, job, sent, nowS).orElse("")
              : "";
      if (complaint.state() != State.WAITING || !obstacle.equals(complaint.obstacle())) {
        database.transaction(tx -> Complaints.waiting(tx, job.jobId(), obstacle));
      }
    }
  }

  /**
   * Sends the next transaction of a complaint at the coordinator's cost, or says what prevents it.
   */
  private Optional<String> sponsor(Complaint complaint, Shown job, Sent sent, long nowS) {
    BigInteger bond = court.bond(job);
    if (!database.transaction(tx -> fitsBudget(tx, bond, nowS))) {
      return Optional.of("The coordinator's budget for bonds (complaintBondsMax) is used up.");
    }
    if (court.funds(chain.self()).compareTo(bond) < 0) {
      return Optional.of(
          "The coordinator's account %s needs %s for the bond."
              .formatted(chain.self(), Units.dollars(bond)));
    }
    if (sent.failures() >= FAILURES_MAX) {
      return Optional.of(
          "The chain refused %d transactions of this complaint.".formatted(FAILURES_MAX));
    }
    Optional<Call> funding = court.funding(chain.self(), bond);
    Call call = funding.orElseGet(() -> court.complain(job, complaint.secret()));
    Optional<String> refusal = chain.wouldRevert(call);
    if (refusal.isEmpty()) {
      send(tx -> {
        if (!Complaints.takeTurn(tx) || !fitsBudget(tx, bond, nowS)) {
          return false;
        }
        Complaints.setBond(tx, job.jobId(), bond);
        return Outbox.add(
            tx,
            sent.next(funding.isPresent() ? Kind.FUND_BOND : Kind.COMPLAIN, call),
            clockMs.getAsLong());
      });
    }
    return refusal.map(reason -> "The contract refuses the complaint: " + reason + ".");
  }

  private boolean fitsBudget(Transaction tx, BigInteger bond, long nowS) {
    return Complaints.bondsAtRisk(tx, nowS - FAILED_BOND_S).add(bond).compareTo(bondsMax) <= 0;
  }

  private void send(Function<Transaction, Boolean> add) {
    if (database.transaction(add)) {
      wake.run();
    }
  }

  /** Ends a complaint once the court no longer holds its bond. */
  private void close(Complaint complaint, String obstacle, long nowS) {
    long jobId = complaint.jobId();
    Sent sent = database.transaction(tx -> Sent.of(tx, jobId));
    Address consumer =
        database.transaction(tx -> Jobs.findByJobId(tx, jobId)).orElseThrow().order().consumer();
    Optional<Call> settle = court.settleBond(jobId, Set.copyOf(List.of(chain.self(), consumer)));
    if (sent.pending()) {
      return;
    }
    if (settle.isPresent() && sent.failures() < FAILURES_MAX) {
      send(tx -> Outbox.add(tx, sent.next(Kind.ADVANCE_CASE, settle.get()), clockMs.getAsLong()));
    } else if (database.transaction(tx -> Complaints.close(tx, complaint.jobId(), obstacle, nowS))
        && !obstacle.isEmpty()) {
      LOG.warn(
          "The complaint about job {} was not filed. {}", JobIds.text(complaint.jobId()), obstacle);
    }
  }

  /** The transactions of one complaint so far. */
  private record Sent(long jobId, List<Outbox.Status> all) {
    static Sent of(Transaction tx, long jobId) {
      return new Sent(
          jobId,
          Outbox.statuses(tx, jobId, List.of(Kind.FUND_BOND, Kind.COMPLAIN, Kind.ADVANCE_CASE)));
    }

    boolean pending() {
      return all.stream().anyMatch(status -> status.state().equals("DUE"));
    }

    boolean complained() {
      return all.contains(new Outbox.Status(Kind.COMPLAIN, "DONE"));
    }

    long failures() {
      return all.stream().filter(status -> status.state().equals("FAILED")).count();
    }

    /** Two coordinators that saw the same transactions choose the same key, so only one adds it. */
    Outbox.Entry next(Kind kind, Call call) {
      return new Outbox.Entry(
          "complaint/%s/%d".formatted(JobIds.text(jobId), all.size() + 1), kind, jobId, call);
    }
  }
}
