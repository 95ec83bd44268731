package network.assay.coordinator.app.web;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** What an order's page says while there is nothing to do but wait. */
class JobViewTest {
  @Test
  void whoWaitsIsToldHisPlaceAndWhoRunsWhatItCosts() {
    assertThat(said("SUBMITTED", "\"queue\": {\"position\": 3, \"estimateMs\": 41001}"))
        .endsWith("Before it in the queue: 3; about 42 s remain.");
    assertThat(said("FUNDED", "\"queue\": {\"position\": 0, \"estimateMs\": -1}"))
        .endsWith("It is next in the queue.");
    String metered =
        """
        "metered": {"pricePerSecond": "400", "paidPerSecond": "200", "funded": "100000", "spent": "12400", "runUntilS": 86399}
        """;
    assertThat(said("RUNNING", metered))
        .endsWith(
            "It costs $0.0002 a second. So far $0.0124 of $0.10 are used; all of it lasts until"
                + " 23:59:59 (UTC).");
    assertThat(said("FINAL", metered)).doesNotContain("a second");
    assertThat(said("RUNNING", "\"amount\": \"5\"")).doesNotContain("queue", "a second");
  }

  @Test
  void aMeteredJobShowsWhatWasFundedAndNotThePriceOfASecond() {
    JobView job =
        view(
            "RUNNING",
            """
            "amount": "100", "paid": "6000", "metered": {"funded": "300000"}, "timeline": [
              {"source": "coordinator", "what": "MATCHED", "text": "attempt 1 of 3 matched at 100"},
              {"source": "coordinator", "what": "PROMISED", "text": "one transaction pays, joins and accepts"},
              {"source": "chain", "what": "RateJobOpened", "values": {"price": "100", "funded": "300000"}},
              {"source": "consumer", "what": "STOPPED", "text": "stopped by its consumer"},
              {"source": "chain", "what": "VoucherPaid", "values": {"amount": "6000"}},
              {"source": "chain", "what": "JobStopping"}]
            """);
    assertThat(job.escrow()).isEqualTo("$0.294");
    assertThat(job.lines())
        .extracting(JobLine::text)
        .containsExactly(
            "a provider was chosen",
            "$0.30 paid into escrow; a provider accepted the job",
            "$0.006 paid to the provider for the time used",
            "the job was stopped");
  }

  @Test
  void anOrderThatNobodyTookWasNeverRunningOrChecked() {
    assertThat(view("UNPLACED", "\"amount\": \"5\"").stages()).containsExactly("Sent", "Ended");
  }

  private static String said(String state, String more) {
    return view(state, more).explanation();
  }

  private static JobView view(String state, String more) {
    String json = "{\"attempts\": [{\"state\": \"%s\", %s}]}".formatted(state, more);
    return JobView.of(JsonMapper.shared().readTree(json));
  }
}
