package network.assay.coordinator.app.rentals;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.coordinator.app.json.JsonBody;
import network.assay.coordinator.app.objects.StoredObjects;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Backups;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Rentals;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** What a volume's owner can do beyond restic's own commands. */
@RestController
public class VolumeOwnerController {
  private final Database database;
  private final Volumes volumes;
  private final VolumeSpace space;
  private final VolumeReservations reservations;
  private final RentalBilling billing;

  public VolumeOwnerController(
      Database database,
      Volumes volumes,
      VolumeSpace space,
      VolumeReservations reservations,
      RentalBilling billing) {
    this.reservations = reservations;
    this.billing = billing;
    this.database = database;
    this.volumes = volumes;
    this.space = space;
  }

  public record VolumeLogin(Address consumer, String token) {
    Bytes32 volume() {
      return Backups.volumeId(consumer, RentalTerms.hash(token));
    }
  }

  record VolumeView(
      @Schema(description = "The bytes that the wallet can still store") long freeBytes,
      @Schema(description = "The bytes of its stored snapshots") long storedBytes,
      @Schema(description = "The last snapshots of finished rentals, the oldest first")
          List<String> snapshots,
      @Schema(description = "Whether it has no snapshot, and no rental that could still save one")
          boolean blank,
      @Schema(description = "The order of the rental that runs with it")
          @Nullable Bytes32 usedBy) {}

  @Operation(summary = "The free quota and the snapshots of a volume, which need not exist yet")
  @PostMapping("/v1/volumes/state")
  VolumeView volumeState(@JsonBody(bytesMax = 1_024) VolumeLogin login) {
    VolumeRoom room = database.transaction(tx -> space.room(tx, login.consumer(), login.volume()));
    List<String> ids = volumes.settledSnapshots(login.volume());
    Optional<Rental> writer = volumes.writer(login.volume());
    return new VolumeView(
        Math.max(0, room.ofWallet()),
        database.transaction(tx -> VolumeSpace.usedBytes(tx, login.volume())),
        ids.subList(Math.max(0, ids.size() - RentalTerms.BATCH_MAX), ids.size()),
        ids.isEmpty() && writer.isEmpty(),
        writer
            .filter(VolumeOwnerController::runs)
            .map(rental -> rental.job().orderHash())
            .orElse(null));
  }

  record VolumeOffer(
      @Schema(description = "The largest size that an order can reserve now") long sizeMaxBytes,
      @Schema(description = "The size that is reserved for it now, or 0") long sizeBytes) {}

  @Operation(summary = "The size that a volume's next rental can reserve")
  @GetMapping("/v1/volumes/room/{consumer}/{tokenHash}")
  VolumeOffer volumeRoom(
      @PathVariable("consumer") String consumer, @PathVariable("tokenHash") String tokenHash) {
    Address owner = Address.fromHex(consumer);
    Bytes32 volume = Backups.volumeId(owner, Bytes32.fromHex(tokenHash).hex());
    return database.transaction(tx ->
        new VolumeOffer(
            space.room(tx, owner, volume).sizeMax(), VolumeReservations.reservedSize(tx, volume)));
  }

  @Operation(summary = "Changes the size that is reserved for the rental that has a volume")
  @PostMapping("/v1/volumes/resize/{sizeBytes}")
  VolumeView resizeVolume(
      @PathVariable("sizeBytes") String sizeBytes, @JsonBody(bytesMax = 1_024) VolumeLogin login) {
    if (!sizeBytes.matches("[0-9]{1,18}")) {
      throw RefusedException.malformed("OUT_OF_RANGE", "The size must be a number of bytes.");
    }
    Rental rental =
        volumes
            .writer(login.volume())
            .filter(writer -> billing.meter(writer).releasedS() > 0)
            .orElseThrow(() ->
                RefusedException.conflict(
                    "NOT_RUNNING",
                    "No rental runs with this volume. Give the next one --volume-size."));
    reservations.resize(rental, Long.parseLong(sizeBytes));
    return volumeState(login);
  }

  private static boolean runs(Rental rental) {
    return !rental.stopping() && !rental.row().stopped() && !rental.row().isGone();
  }

  @Operation(summary = "Deletes the files that a volume keeps only so that rentals can be undone")
  @PostMapping("/v1/volumes/prune")
  VolumeView pruneVolume(@JsonBody(bytesMax = 1_024) VolumeLogin login) {
    database.run(tx -> VolumeHistory.forget(tx, login.volume()));
    return volumeState(login);
  }

  @Operation(summary = "Deletes a volume that no rental has, with the backup of its secrets")
  @PostMapping("/v1/volumes/delete")
  VolumeView deleteVolume(@JsonBody(bytesMax = 1_024) VolumeLogin login) {
    Bytes32 volume = login.volume();
    boolean isWritten = volumes.writer(volume).isPresent();
    database.run(tx -> {
      // An order that has not started yet shows only as a reservation, which takes this lock.
      StoredObjects.lock(tx);
      if (isWritten || VolumeReservations.isAwaited(tx, volume)) {
        throw RefusedException.conflict(
            "VOLUME_IN_USE",
            "A rental has this volume, or is still saving it. See assay rent list.");
      }
      VolumeHistory.release(tx, volume, "writer >= ?", 0);
      VolumeReservations.releaseAll(tx, volume);
      Backups.deleteVolume(tx, volume);
    });
    return volumeState(login);
  }

  @Operation(summary = "Stops a rental, and returns its volume to the state before it")
  @PostMapping("/v1/volumes/undo/{id}")
  VolumeView undoRental(
      @PathVariable("id") String id, @JsonBody(bytesMax = 1_024) VolumeLogin login) {
    long jobId = JobIds.metered(Bytes32.fromHex(id), 1);
    database.run(tx -> {
      Rentals.Row rental =
          Rentals.find(tx, jobId)
              .filter(row -> row.volume().equals(Optional.of(login.volume())))
              .orElseThrow(() ->
                  RefusedException.notFound("NO_RENTAL", "That rental did not have this volume."));
      Rentals.stop(tx, jobId);
      Rentals.discard(tx, jobId);
      VolumeHistory.undo(tx, login.volume(), rental.volumeOrder());
    });
    return volumeState(login);
  }
}
