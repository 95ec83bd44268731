package network.assay.testchain.devnet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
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
  void theLimitCountsFromTheEndOfTheLastLoad() {
    var started = new CompletableFuture<Boolean>();
    var finish = new CompletableFuture<Boolean>();
    var load =
        CompletableFuture.supplyAsync(() ->
            loads.track("oracle 0", "granite", () -> started.complete(true) && finish.join()));
    started.join();
    BooleanSupplier neverOffered =
        () -> {
          now = now.plus(Duration.ofMinutes(4));
          if (now.isAfter(Instant.EPOCH.plus(Duration.ofMinutes(8)))) {
            finish.complete(true);
            load.join();
          }
          return false;
        };

    assertThatThrownBy(
            () -> loads.await("the offer", new Progress(new PrintWriter(printed)), neverOffered))
        .isInstanceOf(DevnetException.class);
    // The load was last seen at minute 8, so the poll at minute 12 is within the limit.
    assertThat(now).isEqualTo(Instant.EPOCH.plus(Duration.ofMinutes(16)));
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
