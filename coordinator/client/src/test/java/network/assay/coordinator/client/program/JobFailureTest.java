package network.assay.coordinator.client.program;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import network.assay.coordinator.client.JobStatus;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobFailureTest {
  private static JobStatus status(String state, String verdict, String note) {
    return new JobStatus(
        "0x01",
        state,
        List.of(
            new JobStatus.Attempt(
                "7",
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
                false)));
  }

  @ParameterizedTest
  @CsvSource({
    "REPORTED, FRAUD, FRAUD, true",
    "FINAL, INCONCLUSIVE, NOT_VERIFIED, true",
    "REFUNDED, '', NOT_DELIVERED, true",
    "EXPIRED, '', NOT_DELIVERED, true",
    "UNPLACED, '', UNPLACED, true",
    "RUNNING, '', DEVICE_GONE, false"
  })
  void aProvidersNoteDoesNotChooseTheFailure(
      String state, String verdict, JobFailure expected, boolean refunded) {
    for (String note : List.of("", "FAILED EXITED 1", "FRAUD", "UNPLACED")) {
      assertThat(JobFailure.of(status(state, verdict, note)))
          .isEqualTo(expected)
          .returns(refunded, JobFailure::isRefunded);
    }
  }
}
