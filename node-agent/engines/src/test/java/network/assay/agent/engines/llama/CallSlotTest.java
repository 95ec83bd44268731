package network.assay.agent.engines.llama;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.models.gguf.ByteModel;
import network.assay.oracle.models.llama.LlamaInstallation;
import network.assay.oracle.models.llama.LlamaServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

@Tag("integration")
class CallSlotTest {
  private static final Bytes32 FIRST = Keccak.hashUtf8("first wallet");
  private static final Bytes32 SECOND = Keccak.hashUtf8("second wallet");

  private final Slots slots = new Slots(2);
  private LlamaServer server;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    assumeTrue(LlamaInstallation.find().isPresent(), "llama.cpp is not installed");
    server =
        new LlamaServer(
            LlamaBackend.settings(ByteModel.write(folder, "F32", 0), new EngineOptions(2, 1)));
  }

  @AfterEach
  void stop() {
    if (server != null) {
      server.close();
    }
  }

  /** Generates one letter, and returns how many prompt tokens came from the cache. */
  private int complete(CallSlot slot, int... prompt) {
    ObjectNode request =
        JsonNodeFactory.instance.objectNode().put("n_predict", 1).put("grammar", "root ::= [a-z]");
    IntStream.of(prompt).forEach(request.putArray("prompt")::add);
    return server.post("/completion", slot.tag(request)).requiredAt("/timings/cache_n").asInt();
  }

  private int completeAlone(Bytes32 cacheKey, int... prompt) {
    try (CallSlot slot = new CallSlot(server, slots, cacheKey, prompt)) {
      int cached = complete(slot, prompt);
      slot.promptRead();
      return cached;
    }
  }

  @Test
  void aPromptIsCachedOnlyForItsOwnConsumer() {
    assertThat(completeAlone(FIRST, 1, 2, 3, 4, 5)).isZero();
    assertThat(completeAlone(SECOND, 1, 2, 3, 4, 5)).isZero();
    assertThat(completeAlone(FIRST, 1, 2, 3, 4, 5, 6)).isEqualTo(5);
    assertThat(completeAlone(SECOND, 1, 2, 3, 4, 5, 6)).isEqualTo(5);
    assertThat(completeAlone(Bytes32.ZERO, 1, 2, 3, 4, 5, 6)).as("in another's slot").isZero();
  }

  @Test
  void aCancelledCallDoesNotInheritItsSlotsCache() {
    completeAlone(FIRST, 1, 2, 3, 4, 5);
    completeAlone(FIRST, 9, 2, 3, 4, 5);
    for (int i = 0; i < 2; i++) {
      new CallSlot(server, slots, SECOND, new int[] {1, 2, 3, 4, 5}).close();
    }
    assertThat(completeAlone(SECOND, 1, 2, 3, 4, 5)).isZero();
  }

  @Test
  void aSlotInUseIsNotTakenByASimilarPrompt() {
    try (CallSlot slot = new CallSlot(server, slots, FIRST, new int[] {1, 2, 3, 4})) {
      complete(slot, 1, 2, 3, 4);
      slot.promptRead();
      completeAlone(FIRST, 1, 2, 3, 9);
      assertThat(slot.tokens()).startsWith(1, 2, 3, 4);
    }
  }
}
