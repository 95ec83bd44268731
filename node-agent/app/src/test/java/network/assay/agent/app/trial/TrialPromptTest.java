package network.assay.agent.app.trial;

import static org.assertj.core.api.Assertions.assertThat;

import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.Usage;
import network.assay.oracle.verify.Finding;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrialPromptTest {
  private static final class ThreeBytesPerToken implements RequestCodec {
    @Override
    public Usage usageMax(byte[] body) {
      return new Usage(body.length / 3, TrialPrompt.ANSWER_TOKENS);
    }

    @Override
    public Finding check(Call call, Answer answer) {
      return Finding.accepted("any answer");
    }

    @Override
    public void close() {
      // Holds nothing.
    }
  }

  @ParameterizedTest
  @CsvSource({"10, 4000", "100000, 100000", "300000, 199872"})
  void theLongPromptFollowsTheFailedOnesWithinTheContext(int failedTokens, int tokens) {
    byte[] body = TrialPrompt.LONG.body("model", new ThreeBytesPerToken(), 200_000, failedTokens);
    assertThat(body.length / 3).isBetween(tokens * 85 / 100, tokens);
  }
}
