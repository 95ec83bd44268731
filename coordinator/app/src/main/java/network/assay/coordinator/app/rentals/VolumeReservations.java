package network.assay.coordinator.app.rentals;

import java.time.Duration;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.coordinator.app.objects.StoredObjects;
import network.assay.coordinator.app.orders.OrderIntake;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Backups;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Transaction;

/**
 * Reserves space for a rental's snapshots when it is ordered, so that nobody else's files can make
 * one fail. Only a rental that has paid keeps its reservation.
 */
public final class VolumeReservations implements OrderIntake.Storage {
  /** Long enough to load an image, and for an agent to restart. */
  private static final Duration LIFE = Duration.ofMinutes(15);

  private static final String UNTIL = "now() + interval '" + LIFE.toSeconds() + " seconds'";

  private final Database database;
  private final VolumeSpace space;

  public VolumeReservations(Database database, VolumeSpace space) {
    this.database = database;
    this.space = space;
  }

  private record Reservation(long sizeBytes, long baseBytes, boolean holds) {}

  private record Claim(long jobId, Address consumer, Bytes32 volume) {
    static Optional<Claim> of(Rental rental) {
      return rental
          .volume()
          .map(volume -> new Claim(rental.jobId(), rental.job().order().consumer(), volume));
    }
  }

  @Override
  public void reserve(long jobId, Address consumer, ContainerJob job) {
    String tokenHash = job.env().get(RentalTerms.VOLUME);
    String size = job.env().get(RentalTerms.VOLUME_SIZE);
    if (tokenHash == null || size == null) {
      return;
    }
    if (!size.matches("[0-9]{1,18}")) {
      throw RefusedException.malformed(
          "OUT_OF_RANGE", RentalTerms.VOLUME_SIZE + " must be a number of bytes.");
    }
    Claim claim = new Claim(jobId, consumer, Backups.volumeId(consumer, tokenHash));
    database.run(tx -> {
      StoredObjects.lock(tx);
      VolumeRoom room = space.room(tx, consumer, claim.volume());
      if (Long.parseLong(size) > room.sizeMax()) {
        throw tooLarge(room, room.sizeMax());
      }
      grant(tx, claim, Long.parseLong(size), VolumeSpace.usedBytes(tx, claim.volume()));
    });
  }

  private static RefusedException tooLarge(VolumeRoom room, long sizeMax) {
    return RefusedException.conflict(
        "QUOTA_EXCEEDED",
        "A volume needs three times its size, and that exceeds %s. The largest size that fits is %dMiB."
            .formatted(room.limitOfWallet(), sizeMax >> 20));
  }

  private static void grant(Transaction tx, Claim claim, long sizeBytes, long baseBytes) {
    tx.sql("DELETE FROM volume_reservations WHERE job_id=?", claim.jobId()).update();
    tx.sql(
            "INSERT INTO volume_reservations VALUES (?,?,?,?,?,?," + UNTIL + ")",
            claim.jobId(),
            claim.volume(),
            claim.consumer(),
            sizeBytes,
            baseBytes,
            baseBytes + VolumeRoom.spaceFor(sizeBytes))
        .update();
  }

  @Override
  public void cancel(long jobId) {
    database.run(tx ->
        tx.sql(
                "DELETE FROM volume_reservations WHERE job_id=? AND job_id NOT IN (SELECT job_id FROM attempts)",
                jobId)
            .update());
  }

  /** Takes a report of a rental's device. */
  void follow(Rental rental, boolean hasPaid) {
    Optional<Claim> claim = Claim.of(rental);
    if (claim.isEmpty()) {
      return;
    }
    boolean keptForSuccessor = hasPaid && rental.container().has(ContainerFeature.HTTP_SERVICE);
    if (rental.mayWrite() && hasPaid) {
      database.run(tx -> renew(tx, claim.get()));
    } else if (!rental.mayWrite() && !keptForSuccessor) {
      database.run(
          tx -> tx.sql("DELETE FROM volume_reservations WHERE job_id=?", rental.jobId()).update());
    }
  }

  /** One that has run out, for example during a slow start, gets what fits now. */
  private void renew(Transaction tx, Claim claim) {
    Optional<Reservation> known = find(tx, claim.jobId());
    if (known.isPresent() && known.get().holds()) {
      tx.sql("UPDATE volume_reservations SET until_at=" + UNTIL + " WHERE job_id=?", claim.jobId())
          .update();
    } else if (known.isPresent()) {
      StoredObjects.lock(tx);
      long usedBytes = VolumeSpace.usedBytes(tx, claim.volume());
      long baseBytes = Math.min(usedBytes, known.get().baseBytes());
      long sizeMax =
          space.room(tx, claim.consumer(), claim.volume()).sizeMax(usedBytes - baseBytes);
      grant(tx, claim, Math.min(known.get().sizeBytes(), sizeMax), baseBytes);
    }
  }

  /** Changes the size of a rental that has paid. Its own snapshots count towards the new one. */
  void resize(Rental rental, long sizeBytes) {
    Claim claim = Claim.of(rental).orElseThrow();
    database.run(tx -> {
      StoredObjects.lock(tx);
      VolumeRoom room = space.room(tx, claim.consumer(), claim.volume());
      long usedBytes = VolumeSpace.usedBytes(tx, claim.volume());
      long baseBytes =
          Math.min(
              usedBytes, find(tx, claim.jobId()).map(Reservation::baseBytes).orElse(usedBytes));
      if (sizeBytes > room.sizeMax(usedBytes - baseBytes)) {
        throw tooLarge(room, room.sizeMax(usedBytes - baseBytes));
      }
      grant(tx, claim, sizeBytes, baseBytes);
    });
  }

  /** Empty for a rental that has reserved nothing, as those of release 0.5.0. */
  Optional<Long> sizeOf(Rental rental) {
    return rental
        .volume()
        .flatMap(_ -> database.transaction(tx -> find(tx, rental.jobId())))
        .map(Reservation::sizeBytes);
  }

  /** The size that a volume's running rental, or a service's last machine, has reserved. */
  static long reservedSize(Transaction tx, Bytes32 volume) {
    return tx.sql(
            "SELECT coalesce(max(size_bytes), 0) FROM volume_reservations WHERE volume=? AND until_at > now()",
            volume)
        .query(Long.class)
        .single();
  }

  /** Whether an order that has not started yet has reserved space for the volume. */
  static boolean isAwaited(Transaction tx, Bytes32 volume) {
    return tx.sql(
            """
            SELECT count(*) > 0 FROM reserved_space JOIN volume_reservations r USING (volume)
            WHERE volume=? AND until_at > now()
              AND NOT EXISTS (SELECT 1 FROM rentals WHERE job_id=r.job_id AND volume IS NOT NULL)
            """,
            volume)
        .query(Boolean.class)
        .single();
  }

  static void releaseAll(Transaction tx, Bytes32 volume) {
    tx.sql("DELETE FROM volume_reservations WHERE volume=?", volume).update();
  }

  /** Present while a rental's files exceed its reserved size. */
  Optional<String> warning(Rental rental) {
    long bytes = rental.row().volumeBytes().orElse(0L);
    return sizeOf(rental)
        .filter(size -> bytes > size)
        .map(size -> RentalTerms.outgrown(bytes, size));
  }

  private static Optional<Reservation> find(Transaction tx, long jobId) {
    return tx.sql(
            "SELECT size_bytes, base_bytes, until_at > now() FROM volume_reservations WHERE job_id=?",
            jobId)
        .query((row, _) -> new Reservation(row.getLong(1), row.getLong(2), row.getBoolean(3)))
        .optional();
  }
}
