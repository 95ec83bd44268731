package network.assay.testchain.devnet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class ModelLoadsTest {
  private Instant now = Instant.EPOCH;
  private final ModelLoads loads = new ModelLoads(() -> now);
  private final StringWriter printed = new StringWriter();

  @Test
  void waitsForAnHourWhileAModelLoads() {
    String output = loads.track("oracle 0", "granite", this::awaitAnOfferAfterAnHour);

    assertThat(output).contains("Still loading and testing granite in oracle 0.");
  }

  @Test
  void givesUpIfNothingLoads() {
    assertThatThrownBy(this::awaitAnOfferAfterAnHour)
        .hasMessage("Timed out after 300 s without progress, waiting for the offer.");
  }

  @Test
  void aRetryIsNoProgressAndItsCauseIsNamed() {
    assertThatThrownBy(() -> loads.track("oracle 0", "granite", ModelLoadsTest::runOutOfMemory))
        .isInstanceOf(IllegalStateException.class);

    assertThatThrownBy(() -> loads.track("oracle 0", "granite", this::awaitAnOfferAfterAnHour))
        .hasMessageEndingWith("Loading granite in oracle 0 failed: No memory is left.");
  }

  private static String runOutOfMemory() {
    throw new IllegalStateException("No memory is left.");
  }

  private String awaitAnOfferAfterAnHour() {
    Instant offeredAt = now.plus(Duration.ofHours(1));
    loads.await(
        "the offer",
        new Progress(new PrintWriter(printed)),
        () -> {
          now = now.plus(Duration.ofMinutes(25));
          return now.isAfter(offeredAt);
        });
    return printed.toString();
  }
}
