package network.assay.coordinator.app.rentals;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.coordinator.app.api.TestObjects;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.objects.Claim;
import network.assay.coordinator.app.objects.DiskStore;
import network.assay.coordinator.app.objects.StoredObjects;
import network.assay.coordinator.app.store.Backups;
import network.assay.coordinator.app.store.Database;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store of 120 MiB, in which a wallet may have 60. */
@Tag("integration")
class VolumeReservationsTest {
  private static final long MIB = 1 << 20;
  private static final Address WALLET = TestParties.address(1);
  private static final String TOKEN_HASH = RentalTerms.hash("token");

  private final Database database = TestDatabase.empty();
  private StoredObjects objects;
  private VolumeSpace space;
  private VolumeReservations reservations;

  @BeforeEach
  void open(@TempDir Path folder) throws IOException {
    objects = TestObjects.in(folder, database, 60 * MIB);
    space = new VolumeSpace(objects);
    reservations = new VolumeReservations(database, space);
  }

  private void reserve(long jobId, Address wallet, long sizeBytes) {
    var env = Map.of(RentalTerms.VOLUME, TOKEN_HASH, RentalTerms.VOLUME_SIZE, "" + sizeBytes);
    reservations.reserve(
        jobId,
        wallet,
        new ContainerJob(
            "sha256:" + "ab".repeat(32),
            "",
            List.of("true"),
            new TreeMap<>(env),
            List.of(new ContainerJob.Output("out", 1, 100)),
            List.of(),
            new ContainerJob.Limits(1_000, 1L << 28, 64, 1L << 26, 100, 60_000, 1_000)));
  }

  private VolumeRoom room(Address wallet) {
    return database.transaction(tx -> space.room(tx, wallet, Backups.volumeId(wallet, TOKEN_HASH)));
  }

  private void keep(Address wallet, long bytes) {
    objects.reserve(
        new Claim("order/" + wallet, Keccak.hashUtf8(wallet + "/" + bytes), wallet, bytes));
  }

  @Test
  void theLargestSizeIsGrantedAndNoLargerOne() {
    long sizeMax = room(WALLET).sizeMax();

    assertThat(sizeMax).isBetween(18 * MIB, 20 * MIB);
    assertThatThrownBy(() -> reserve(1, WALLET, sizeMax + 1)).hasMessageContaining("three times");
    reserve(1, WALLET, sizeMax);
    assertThat(room(WALLET).reservedLeft()).isBetween(3 * sizeMax, 60 * MIB);
  }

  @Test
  void neitherOtherVolumesNorJobsCanUseReservedSpace() {
    reserve(1, WALLET, 10 * MIB);
    long reserved = room(WALLET).reservedLeft();
    keep(TestParties.address(2), 60 * MIB);
    keep(TestParties.address(3), 60 * MIB - reserved);

    assertThatThrownBy(() -> keep(TestParties.address(4), 1)).hasMessageContaining("is full");
    assertThatThrownBy(() -> keep(WALLET, 1)).hasMessageContaining("is full");
    assertThat(room(TestParties.address(4)).sizeMax()).isZero();
    database.run(
        tx -> space.credit(tx, Backups.volumeId(WALLET, TOKEN_HASH), BigInteger.valueOf(1_000)));
    assertThat(room(WALLET).bytes()).isEqualTo(reserved);
  }

  @Test
  void aRefusedOrderLeavesTheReservationOfTheRunningOne() {
    reserve(1, WALLET, 10 * MIB);
    long reserved = room(WALLET).reservedLeft();

    reserve(2, WALLET, 15 * MIB);
    reservations.cancel(2);

    assertThat(room(WALLET).reservedLeft()).isEqualTo(reserved);
  }

  @Test
  void anUnpaidReservationEndsWithinMinutes() {
    long ofOther = room(TestParties.address(2)).sizeMax();
    reserve(1, WALLET, 18 * MIB);
    assertThat(room(TestParties.address(2)).sizeMax()).isLessThan(ofOther);

    database.run(tx ->
        tx.sql("UPDATE volume_reservations SET until_at=until_at - interval '15 minutes'")
            .update());

    assertThat(room(WALLET).reservedLeft()).isZero();
    assertThat(room(TestParties.address(2)).sizeMax()).isEqualTo(ofOther);
  }

  @Test
  void aFullQuotaAndTheHealthCheckCountReservedSpace() {
    reserve(1, WALLET, 18 * MIB);

    assertThatThrownBy(() -> keep(WALLET, 10 * MIB)).hasMessageContaining("volumes have reserved");
    keep(TestParties.address(2), 55 * MIB);
    assertThat(objects.health().level()).isEqualTo(HealthReading.Level.DEGRADED);
  }

  @Test
  void aDiskBelowTheLimitIsSharedLikeAStoreOfItsSize(@TempDir Path folder) throws IOException {
    var huge = new StoredObjects.Limits(1L << 60, 1L << 60, MIB, Duration.ofHours(1), MIB);
    space = new VolumeSpace(new StoredObjects(database, new DiskStore(folder), folder, huge));

    assertThat(room(WALLET).ofWallet()).isBetween(1L, folder.toFile().getUsableSpace() / 2);
  }
}
