package network.assay.agent.engines.vllm;

import java.util.Map;
import network.assay.oracle.inference.manifest.LocalModel;
import org.junit.jupiter.api.Tag;

@Tag("integration")
class RecordedCheckpointTest extends CheckpointCases {
  @Override
  Map<String, String> real(LocalModel granite) {
    return Map.of();
  }
}
