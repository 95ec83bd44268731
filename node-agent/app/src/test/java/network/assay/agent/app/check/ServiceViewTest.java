package network.assay.agent.app.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class ServiceViewTest {
  @Test
  void aServiceThatLacksAGpuOfTheCheckStopsIt() {
    var status =
        JsonMapper.shared().readTree("{\"gpu\": \"no GPU: no permission\", \"cards\": []}");

    assertThat(ServiceView.compare(status, List.of("GPU-a")).text())
        .contains("STOP", "GPU-a", "no permission");
  }
}
