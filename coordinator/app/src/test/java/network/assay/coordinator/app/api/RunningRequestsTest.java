package network.assay.coordinator.app.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

class RunningRequestsTest {
  private Instant now = Instant.EPOCH;
  private final RunningRequests requests = new RunningRequests(() -> now);

  /** How many answers count at the start of an unpaid request, and a minute later. */
  private List<Long> answersDuring(String path) throws Exception {
    var request = new MockHttpServletRequest("POST", path);
    request.setServletPath(path);
    List<Long> counts = new ArrayList<>();
    requests.doFilter(
        request,
        new MockHttpServletResponse(),
        (_, _) -> {
          counts.add(requests.answers());
          now = now.plus(Duration.ofMinutes(1));
          counts.add(requests.answers());
        });
    return counts;
  }

  @Test
  void anUnpaidRequestDelaysAStopOnlyBriefly() throws Exception {
    assertThat(answersDuring("/v1/chat/completions")).containsExactly(1L, 0L);
    assertThat(requests.all()).isZero();
  }

  @Test
  void fetchingASignedResponseIsAllowedAndIsNoAnswer() throws Exception {
    requests.refuseNewAnswers(true);

    assertThat(answersDuring("/v1/inference/requests/stored")).containsExactly(0L, 0L);
    assertThat(answersDuring("/v1/inference/requests")).isEmpty();
  }
}
