package network.assay.coordinator.client.cli.order;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;
import network.assay.coordinator.client.JobStatus;
import org.junit.jupiter.api.Test;

class JobProgressTest {
  private final StringWriter out = new StringWriter();
  private final JobProgress progress = new JobProgress(new PrintWriter(out, true));
  private String jobId = "7";

  private void report(String state, String verdict, String note) {
    var attempt =
        new JobStatus.Attempt(
            jobId,
            1,
            state,
            "",
            verdict,
            "0",
            "0",
            false,
            false,
            false,
            note,
            Optional.empty(),
            0,
            false);
    progress.accept(new JobStatus("0x01", state, List.of(attempt)));
  }

  @Test
  void aPriceBySecondHasItsUnit() {
    jobId = Long.toUnsignedString(-7);
    report("SUBMITTED", "", "MATCHED matched with 0x5d at 100");
    assertThat(out.toString()).contains("for $0.36 an hour");
  }

  @Test
  void eachStepIsOneSentenceWithDollars() {
    report("SUBMITTED", "", "MATCHED matched with 0x5d at 800000");
    report(
        "SUBMITTED", "", "PROMISED the device accepted; one transaction pays, joins and accepts");
    report("SUBMITTED", "", "ACCEPTED");
    report("RUNNING", "", "ACCEPTED");
    report("RUNNING", "", "EXECUTING");
    report("REPORTED", "OK", "DONE");
    report("FINAL", "OK", "DONE");

    assertThat(out.toString().lines())
        .containsExactly(
            "job 7: matched with 0x5d for $0.80",
            "job 7: the device accepted; waiting for the payment's transaction",
            "job 7: running",
            "job 7: the oracles' verdict is OK");
  }

  @Test
  void aFailureNamesItsCause() {
    report("REFUNDED", "", "FAILED the image was not found");

    assertThat(out.toString()).contains("refunded (the image was not found)");
  }

  @Test
  void aRentalsPriceIsShownForAnHour() {
    assertThat(JobProgress.rentalNote("MATCHED matched with 0x5d at 100"))
        .isEqualTo("matched with 0x5d for $0.36 an hour");
  }

  @Test
  void progressHasNoInternalWords() {
    assertThat(JobProgress.rentalNote("RateJobOpened")).isEqualTo("the device has the order");
    assertThat(JobProgress.rentalNote("JobAssigned")).isEmpty();
    assertThat(JobProgress.rentalNote("DECLINED WOULD_REVERT: OrderConsumed(7)")).isEmpty();
  }

  @Test
  void aRentalsRefusalsAreInPlainWordsAndHourlyPrices() {
    String lost =
        "FAILED coordinator: FAILED_PRECONDITION INPUT_LOST: expected an input that this"
            + " coordinator stores, got a database that lost it";
    String noOffer =
        " none of 3 offers fits: 1 with any GPU meet all but PRICE:"
            + " the cheapest charges 200, you allow 100";

    assertThat(JobProgress.rentalNote(lost + noOffer))
        .isEqualTo(
            "The device could not fetch the input, which is no longer stored. No offer fits:"
                + " the cheapest costs $0.72 an hour, and you allow $0.36; raise --max-price.");
  }
}
