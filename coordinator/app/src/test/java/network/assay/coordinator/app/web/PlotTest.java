package network.assay.coordinator.app.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class PlotTest {
  private static Plot plot(Long... values) {
    return Plot.of(
        "id", "Title", List.of(1L, 2L, 3L), List.of(values), 1, Long::toString, Long::toString);
  }

  @Test
  void everyValueAboveZeroIsVisible() {
    assertThat(plot(0L, 1L, 1_000_000L).columns())
        .extracting(Plot.Column::height)
        .containsExactly(0, 2, 148);
    assertThat(plot(0L, 1L, 0L).isBlank()).isFalse();
    assertThat(plot(0L, 0L, 0L).isBlank()).isTrue();
  }
}
