package network.assay.coordinator.app.rentals;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LateVolumeAccessTest {
  @ParameterizedTest
  @CsvSource({
    "GET, data, true",
    "POST, data, true",
    "POST, snapshots, true",
    "DELETE, locks, true",
    "DELETE, data, false",
    "DELETE, snapshots, false",
    "DELETE, locks/../snapshots, false",
    "POST, keys, false",
    "POST, damaged, false"
  })
  void aClosedJobsDeviceCanOnlyAdd(String method, String kind, boolean isAllowed) {
    String path = "/v1/volume/" + kind + "/" + "ab".repeat(32);

    assertThat(VolumeController.removesData(method, path)).isNotEqualTo(isAllowed);
  }
}
