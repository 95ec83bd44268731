package network.assay.agent.engines.vllm;

import java.net.URI;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class RecordedVllmTest extends VllmCases {
  @Override
  Optional<URI> real() {
    return Optional.empty();
  }

  /** This answer repeats few tokens. Another CPU's answer reached only 98 % of the limit. */
  @Test
  void ignoringAPenaltyFailsInShortProse() {
    assertThatIgnoringPenaltiesFails(WEATHER);
  }
}
