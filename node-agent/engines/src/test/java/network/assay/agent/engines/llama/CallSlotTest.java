package network.assay.agent.engines.llama;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.IntStream;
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
  private final CallSlot.Reservations reservations = new CallSlot.Reservations();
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

  private int completeAlone(int... prompt) {
    try (CallSlot slot = new CallSlot(server, reservations)) {
      return complete(slot, prompt);
    }
  }

  @Test
  void aPromptStaysCachedAfterItsSlotWasReused() {
    for (int first = 10; first < 15; first++) {
      assertThat(completeAlone(first, 1, 2, 3, 4, 5)).isZero();
    }
    assertThat(completeAlone(10, 1, 2, 3, 4, 5, 6)).isEqualTo(6);
  }

  @Test
  void aReservedSlotIsNotTakenByASimilarPrompt() {
    try (CallSlot slot = new CallSlot(server, reservations)) {
      complete(slot, 1, 2, 3, 4);
      assertThat(slot.reserve()).isTrue();
      completeAlone(1, 2, 3, 9);
      assertThat(slot.tokens()).startsWith(1, 2, 3, 4);
    }
  }

  @Test
  void aSlotThatWasReusedCannotBeReserved() {
    try (CallSlot slot = new CallSlot(server, reservations)) {
      complete(slot, 1, 2, 3, 4);
      completeAlone(1, 2, 3, 9);
      assertThat(slot.reserve()).isFalse();
    }
  }
}
