package network.assay.oracle.models.vllm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import network.assay.contracts.protocol.Keccak;
import org.junit.jupiter.api.Test;

class EnginePromptTest {
  private static String imageId(String image, String cacheKey) {
    return new EnginePrompt(new int[1], new int[1], List.of(image))
        .requestInCache("model", Keccak.hashUtf8(cacheKey))
        .at("/content_parts/0/uuid")
        .stringValue();
  }

  @Test
  void anImageIsCachedOnlyForItsOwnConsumer() {
    assertThat(imageId("data:a", "alice"))
        .isEqualTo(imageId("data:a", "alice"))
        .isNotIn(imageId("data:a", "bob"), imageId("data:b", "alice"));
  }
}
