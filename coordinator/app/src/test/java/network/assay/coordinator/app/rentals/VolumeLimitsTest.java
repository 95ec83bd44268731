package network.assay.coordinator.app.rentals;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import network.assay.contracts.protocol.Address;
import network.assay.coordinator.app.objects.StoredObjects;
import network.assay.coordinator.app.problem.RefusedException;
import org.junit.jupiter.api.Test;

class VolumeLimitsTest {
  private static final long GIB = 1L << 30;
  private static final StoredObjects.Limits LIMITS =
      new StoredObjects.Limits(20 * GIB, 10 * GIB, GIB, Duration.ZERO, 1L << 40);

  private static VolumeRoom room(long ofOthers, long paid) {
    return new VolumeRoom(LIMITS, new VolumeRoom.Usage(ofOthers, ofOthers, 0, 0), paid, 0);
  }

  @Test
  void twoWalletsLeaveRoomForAThirdAndForJobs() {
    long first = room(0, 99 * GIB).bytes();
    long second = room(first, 99 * GIB).bytes();

    assertThat(first).isEqualTo(10 * GIB);
    assertThat(room(first + second, 99 * GIB).bytes()).isGreaterThan(GIB);
    assertThat(room(15 * GIB, 99 * GIB).bytes()).isZero();
    assertThat(room(first, 99 * GIB).limit()).contains("share");
  }

  @Test
  void anUnpaidVolumeHoldsOnlyAnEmptyRepository() {
    assertThat(room(0, 0).bytes()).isEqualTo(1 << 20);
    assertThat(room(0, 0).limit()).contains("paid for");
  }

  @Test
  void walletsThatHoldAllTheirUploadSlotsLeaveOneForEachOther() {
    UploadSlots slots = new UploadSlots();
    for (int slot = 0; slot < UploadSlots.SHARED_MAX; slot++) {
      slots.take(wallet(slot / UploadSlots.OF_WALLET_MAX));
    }
    assertThatThrownBy(() -> slots.take(wallet(0))).isInstanceOf(RefusedException.class);

    slots.take(wallet(9));

    assertThatThrownBy(() -> slots.take(wallet(9))).isInstanceOf(RefusedException.class);
  }

  private static Address wallet(int number) {
    return Address.fromHex("0x%040x".formatted(number));
  }
}
