package network.assay.contracts.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.client.HealthReading.Level;
import org.junit.jupiter.api.Test;

class FollowedSettingTest {
  private final List<String> taken = new ArrayList<>();
  private String written = "first";

  private String read() {
    if (written.isEmpty()) {
      throw new ConfigProblem("expected a setting, got none");
    }
    return written;
  }

  private final FollowedSetting<String> setting =
      new FollowedSetting<>("test", "first", this::read, taken::add);

  @Test
  void whatChangesIsTakenOverOnce() {
    setting.refresh();
    assertThat(taken).isEmpty();
    written = "second";
    setting.refresh();
    setting.refresh();
    assertThat(taken).containsExactly("second");
    assertThat(setting.health().isUp()).isTrue();
  }

  @Test
  void whatCannotBeReadChangesNothingAndIsSaid() {
    written = "";
    setting.refresh();
    assertThat(taken).isEmpty();
    assertThat(setting.health().level()).isEqualTo(Level.DEGRADED);
    assertThat(setting.health().reason()).endsWith("expected a setting, got none");
    written = "third";
    setting.refresh();
    assertThat(taken).containsExactly("third");
    assertThat(setting.health().isUp()).isTrue();
  }
}
