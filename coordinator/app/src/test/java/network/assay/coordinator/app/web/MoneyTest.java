package network.assay.coordinator.app.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class MoneyTest {
  @Test
  void aCommaThatMaySeparateThousandsIsRefused() {
    assertThatThrownBy(() -> Money.read("1,000")).hasMessageContaining("Write 1000, or 1.00 if");
  }

  @Test
  void aDecimalCommaIsRead() {
    assertThat(Money.read(" $0,125 ")).isEqualTo(125_000);
    assertThat(Money.read("1,50")).isEqualTo(1_500_000);
  }
}
