package network.assay.coordinator.client.rental.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class VolumeSizesTest {
  private static final long GIB = 1L << 30;

  @Test
  void theDefaultLeavesRoomForOtherVolumes() {
    assertThat(new VolumeSizes.Room(80 * GIB, 0).byDefault(2 * GIB)).isEqualTo(2 * GIB);
    assertThat(new VolumeSizes.Room(80 * GIB, 0).byDefault(320 * GIB)).isEqualTo(12 * GIB);
    assertThat(new VolumeSizes.Room(2 * GIB, 0).byDefault(40 * GIB)).isEqualTo(GIB);
  }

  @Test
  void aServiceKeepsItsSizeAtAMoveWhileThatFits() {
    assertThat(new VolumeSizes.Room(6 * GIB, 5 * GIB).forSuccessor(3 * GIB)).isEqualTo(5 * GIB);
    assertThat(new VolumeSizes.Room(4 * GIB, 5 * GIB).forSuccessor(3 * GIB)).isEqualTo(4 * GIB);
  }
}
