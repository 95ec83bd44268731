package network.assay.agent.engines.vllm;

import java.net.URI;
import java.util.Optional;
import org.junit.jupiter.api.Tag;

@Tag("integration")
class RecordedVllmTest extends VllmCases {
  @Override
  Optional<URI> real() {
    return Optional.empty();
  }
}
