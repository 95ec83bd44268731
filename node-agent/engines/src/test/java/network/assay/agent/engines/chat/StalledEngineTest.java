package network.assay.agent.engines.chat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import network.assay.agent.engines.EditedModels;
import network.assay.agent.engines.Engines;
import network.assay.agent.engines.llama.LlamaBackend;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.files.FileHashes;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.models.gguf.ByteModel;
import network.assay.oracle.models.llama.LlamaInstallation;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class StalledEngineTest {
  @Test
  void anEngineWithoutProgressIsWithdrawnAndThenRestarted(@TempDir Path folder) throws Exception {
    assumeTrue(LlamaInstallation.find().isPresent(), "llama.cpp is not installed");
    LocalModel model = ByteModel.write(folder, "F32", 0);
    AtomicLong clockNs = new AtomicLong();
    ChatEngine chat =
        new ChatEngine(
            model, codec -> new LlamaBackend(model, codec, new EngineOptions(1, 1)), clockNs::get);
    Call call = new Call("{\"prompt\":\"a\",\"max_tokens\":4}".getBytes(UTF_8), Bytes32.ZERO);
    try (Engine engine = new QualifiedEngine(chat, Optional::empty)) {
      clockNs.addAndGet(Duration.ofHours(1).toNanos());
      assertThat(engine.isReady()).as("an idle engine").isTrue();
      long pid = chat.backend().run().orElseThrow();
      assertThat(new ProcessBuilder("sh", "-c", "kill -STOP " + pid).start().waitFor()).isZero();
      var stuck = CompletableFuture.supplyAsync(() -> engine.answer(call, _ -> {}, () -> false));
      Awaitility.await("the withdrawal")
          .atMost(Duration.ofMinutes(1))
          .until(
              () -> clockNs.addAndGet(Watchdog.WITHDRAW_AFTER.toNanos()) > 0 && !engine.isReady());
      assertThat(stuck).isNotDone();
      clockNs.addAndGet(Watchdog.RESTART_AFTER.toNanos());
      assertThatThrownBy(stuck::join).hasCauseInstanceOf(ModelException.class);
      Awaitility.await("the restart").atMost(Duration.ofMinutes(2)).until(engine::isReady);
      assertThat(engine.answer(call, _ -> {}, () -> false).usage().outputTokens()).isPositive();
    }
  }

  @Test
  void aFailedAuditWithdrawsAnEngineWhoseWeightsAreDamaged(@TempDir Path folder) throws Exception {
    assumeTrue(LlamaInstallation.find().isPresent(), "llama.cpp is not installed");
    LocalModel model = withHashes(ByteModel.write(folder, "F32", 0));
    try (Engine engine = Engines.qualified(model, new EngineOptions(1, 1))) {
      assertThat(engine.isReady()).as(engine.obstacle()).isTrue();
      try (FileChannel weights =
          FileChannel.open(model.path(Manifest.WEIGHTS), StandardOpenOption.WRITE)) {
        weights.write(ByteBuffer.allocate(1_024), weights.size() - 1_024);
      }
      engine.requalify();
      Awaitility.await("the withdrawal")
          .atMost(Duration.ofMinutes(1))
          .until(() -> !engine.isReady());
      assertThat(engine.obstacle()).contains("is damaged");
    }
  }

  private static LocalModel withHashes(LocalModel model) throws IOException {
    return EditedModels.withFiles(
        model,
        Map.of(
            Manifest.WEIGHTS, FileHashes.describe("weights.gguf", model.path(Manifest.WEIGHTS))));
  }
}
