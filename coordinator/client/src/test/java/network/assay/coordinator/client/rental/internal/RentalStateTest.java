package network.assay.coordinator.client.rental.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import network.assay.coordinator.client.CoordinatorApi;
import org.junit.jupiter.api.Test;

class RentalStateTest {
  @Test
  void theJsonOutputKeepsTheReleasedValues() {
    assertThat(RentalState.values())
        .extracting(RentalStateTest::inJson)
        .containsExactly("STARTING", "RUNNING", "UNREACHABLE", "STOPPING", "CLOSING", "ENDED");
  }

  private static String inJson(RentalState state) {
    RentalClient.Status status =
        new RentalClient.Status("", "", "", state, "", "", "", "", 0, 0, "", List.of(), false, "");
    return CoordinatorApi.JSON.valueToTree(status).path("state").stringValue();
  }
}
