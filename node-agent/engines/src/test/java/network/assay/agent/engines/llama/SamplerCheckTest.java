package network.assay.agent.engines.llama;

import static org.assertj.core.api.Assertions.assertThat;

import network.assay.oracle.inference.workload.Sampler;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class SamplerCheckTest {
  /** The seed's first two draws are 0.227 and 0.319; the first token has no alternative. */
  private static boolean passes(int secondToken, Sampler sampler) {
    String result =
        """
        {"tokens":[5,%1$d],"completion_probabilities":[{"id":5,"top_probs":[{"id":5,"prob":1}]},
         {"id":%1$d,"top_probs":[{"id":1,"prob":0.3},{"id":2,"prob":0.25},{"id":3,"prob":0.25},{"id":4,"prob":0.2}]}]}
        """
            .formatted(secondToken);
    return SamplerCheck.followsSeed(JsonMapper.shared().readTree(result), sampler, 7);
  }

  @Test
  void aDrawForASingleCandidateTellsTheSamplersApart() {
    for (int token = 1; token <= 4; token++) {
      assertThat(passes(token, Sampler.LLAMA_9222)).isEqualTo(token == 1);
      assertThat(passes(token, Sampler.LLAMA)).isEqualTo(token == 2);
    }
  }
}
