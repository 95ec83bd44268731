package network.assay.coordinator.app.rentals;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.wire.RentalStage;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Backups;
import network.assay.coordinator.app.store.ChainEvents;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.RentalEndings;
import network.assay.coordinator.app.store.Rentals;
import network.assay.coordinator.app.store.Transaction;

/**
 * A rental that is open on chain, as the database has it.
 *
 * @param price of a second of escrow, in token base units, as the job opened with it
 * @param funded the escrow so far
 */
record Rental(
    Jobs.Job job,
    Jobs.Attempt attempt,
    ContainerJob container,
    Rentals.Row row,
    Address provider,
    BigInteger price,
    BigInteger funded,
    long startedAtS,
    boolean stopping) {

  /** Loads it, or refuses a job that is no rental or is not open yet. */
  static Rental load(Transaction tx, long jobId) {
    Jobs.Job job = Jobs.findByJobId(tx, jobId).orElseThrow(() -> notRental(jobId));
    ContainerJob container =
        JobSpec.parse(job.spec())
            .container()
            .filter(each -> each.has(ContainerFeature.RENTAL))
            .orElseThrow(() -> notRental(jobId));
    List<ChainEvents.Dated> events = ChainEvents.of(tx, jobId);
    ChainEvents.Dated opened =
        last(events, "RateJobOpened")
            .orElseThrow(
                () -> RefusedException.conflict("NOT_RUNNING", "The rental has not started."));
    return new Rental(
        job,
        Jobs.attempt(tx, jobId).orElseThrow(),
        container,
        Rentals.open(tx, jobId),
        Address.fromHex(opened.event().value("provider")),
        new BigInteger(opened.event().value("price")),
        new BigInteger(last(events, "ToppedUp").orElse(opened).event().value("funded")),
        opened.atS(),
        last(events, "JobStopping").isPresent());
  }

  private static Optional<ChainEvents.Dated> last(List<ChainEvents.Dated> events, String name) {
    return events.reversed().stream().filter(each -> each.event().name().equals(name)).findFirst();
  }

  private static RefusedException notRental(long jobId) {
    return RefusedException.notFound("NO_RENTAL", "Job " + JobIds.text(jobId) + " is no rental.");
  }

  long jobId() {
    return row.jobId();
  }

  boolean isInterruptible() {
    return container.has(ContainerFeature.INTERRUPTIBLE);
  }

  /** What its vouchers pay for a second. */
  BigInteger paidPerSecond() {
    return RentalTerms.paidPerSecond(price, isInterruptible());
  }

  /** When an escrow of this amount runs out. */
  long endS(BigInteger escrow) {
    return startedAtS + escrow.divide(price).longValue();
  }

  RentalEndings.Kind kind() {
    if (!container.argv().equals(RentalTerms.IDLE)) {
      return RentalEndings.Kind.WITH_COMMAND;
    }
    return isInterruptible() ? RentalEndings.Kind.INTERRUPTIBLE : RentalEndings.Kind.ORDINARY;
  }

  /** Whether its provider was the first to stop it on chain. */
  boolean isStoppedByProvider(Transaction tx) {
    return ChainEvents.of(tx, jobId()).stream()
        .filter(each -> each.event().name().equals("JobStopping"))
        .findFirst()
        .filter(each -> Address.fromHex(each.event().value("by")).equals(provider))
        .isPresent();
  }

  boolean isOpen() {
    return attempt.state() == JobState.RUNNING;
  }

  /** Refuses a token other than the one whose hash the consumer has signed. */
  void authorize(String token) {
    if (!RentalTerms.hash(token).equals(container.env().get(RentalTerms.ACCESS))) {
      throw RefusedException.forbidden("WRONG_TOKEN", "This is not the rental's token.");
    }
  }

  /** The id of its volume; empty if it has none. */
  Optional<Bytes32> volume() {
    return Optional.ofNullable(container.env().get(RentalTerms.VOLUME))
        .map(hash -> Backups.volumeId(job.order().consumer(), hash));
  }

  /** Whether its device may still write to its volume. After its job's close, it can only add. */
  boolean mayWrite() {
    return (isOpen() || (row.isGone() && row.ranRecently()))
        && !row.superseded()
        && !row.discarded()
        && row.stage() != RentalStage.RENTAL_STAGE_DONE;
  }

  /** Whether the volume's next rental must wait for this one's last snapshot. */
  boolean holdsVolume(long nowMs) {
    return row.volume().isPresent()
        && isOpen()
        && mayWrite()
        && (row.isAttended(nowMs) || row.isGone());
  }

  /** Whether its device is sending a last snapshot that an outage has kept back. */
  boolean savesLate(long nowMs) {
    return !isOpen() && mayWrite() && row.isAttended(nowMs);
  }
}
