package network.assay.agent.engines.llama;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import network.assay.agent.engines.Engines;
import network.assay.agent.engines.chat.ChatEngine;
import network.assay.agent.engines.chat.Qualification;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.audit.AuditorFactory;
import network.assay.oracle.audit.chat.ChatAuditor;
import network.assay.oracle.inference.chat.ChatOutput;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.inference.workload.Usage;
import network.assay.oracle.models.chat.AnswerText;
import network.assay.oracle.models.chat.ChatCodec;
import network.assay.oracle.models.gguf.ByteModel;
import network.assay.oracle.models.gguf.GgufConversion;
import network.assay.oracle.models.gguf.Weights;
import network.assay.oracle.models.llama.LlamaInstallation;
import network.assay.oracle.models.llama.MemoryBudget;
import network.assay.oracle.models.llama.RerunOptions;
import network.assay.oracle.models.store.ModelImport;
import network.assay.oracle.models.store.ModelStore;
import network.assay.oracle.verify.Finding;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tiny random models with reference weights, on the real llama-server and libllama. */
@Tag("integration")
class ReferenceAuditTest {
  @TempDir static Path folder;
  private static LocalModel dense;

  @BeforeAll
  static void importModel() throws IOException {
    assumeTrue(LlamaInstallation.find().isPresent(), "llama.cpp is not installed");
    dense = add(ByteModel.publish(folder.resolve("dense.gguf"), ByteModel.Layout.DENSE));
  }

  private static LocalModel add(Path source) {
    return new ModelImport(new ModelStore(folder.resolve("store")))
        .run(source.toString(), Optional.empty(), _ -> {});
  }

  private static EngineOptions serving(String quant) {
    return new EngineOptions(
        2,
        1,
        new ChatServing(
            Optional.empty(),
            Optional.empty(),
            List.of(),
            Optional.of(512),
            Optional.of(quant),
            InferenceTier.FULL));
  }

  private static Call call(String text, InferenceRules rules) {
    return new Call(
        ("{\"messages\":[{\"role\":\"user\",\"content\":\"" + text + "\"}]}").getBytes(UTF_8),
        Keccak.hashUtf8(text),
        rules);
  }

  private static Qualification qualify(LocalModel model, String quant) {
    try (ChatEngine engine = Engines.chat(model, serving(quant))) {
      return Qualification.run(model, engine, 1, Qualification.LONG);
    }
  }

  @Test
  void eightBitWeightsQualifyAndFourBitWeightsAreRefusedWithTheCause() {
    assertThat(qualify(dense, "Q8_0").refusal()).isEmpty();
    try (Engine engine = Engines.qualified(dense, serving("Q4_0"))) {
      assertThat(engine.isReady()).isFalse();
      assertThat(engine.obstacle()).contains("does not qualify", "% of the band");
    }
  }

  @Test
  void aRestartedEngineIsOfferedOnlyIfItQualifiesAgain() throws IOException {
    Path served = Weights.of(dense).quantized("F16").file();
    try (Engine engine = Engines.qualified(dense, serving("F16"))) {
      assertThat(engine.isReady()).isTrue();
      Files.copy(
          Weights.of(dense).quantized("Q4_0").file(), served, StandardCopyOption.REPLACE_EXISTING);
      assertThat(
              ProcessHandle.current()
                  .children()
                  .filter(
                      child -> child.info().commandLine().orElse("").contains(served.toString())))
          .hasSize(1)
          .allMatch(ProcessHandle::destroyForcibly);
      await("the refusal")
          .atMost(Duration.ofMinutes(2))
          .until(() -> engine.obstacle().contains("% of the band"));
      assertThat(engine.isReady()).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(doubles = {0.9, 1.1, 1e9})
  void theRegistrarCannotChooseTheBands(double factor) {
    Manifest forged =
        dense
            .manifest()
            .calibrated(
                Map.of(Manifest.DISTANCE, factor * dense.manifest().band(Manifest.DISTANCE)),
                Map.of());
    assertThatThrownBy(
            () -> AuditorFactory.open(new LocalModel(forged, dense.paths()), RerunOptions.cpu(1)))
        .hasMessageContaining("but its weights allow");
  }

  @Test
  void theSignedTierChoosesTheBands() {
    try (Engine engine = Engines.open(dense, serving("F32"));
        ChatAuditor auditor = new ChatAuditor(dense, RerunOptions.cpu(1))) {
      String text = "x".repeat(450);
      Answer answer = blurred(engine.answer(call(text, InferenceRules.FULL), _ -> {}, () -> false));
      assertThat(auditor.audit(call(text, InferenceRules.FULL), answer))
          .isInstanceOf(Finding.Rejected.class);
      assertThat(auditor.audit(call(text, InferenceRules.UNVERSIONED), answer))
          .isInstanceOf(Finding.Rejected.class);
      assertThat(auditor.audit(call(text, new InferenceRules(1, InferenceTier.REDUCED)), answer))
          .isInstanceOf(Finding.Accepted.class);
      assertThat(answer.usage().inputTokens() + answer.usage().outputTokens())
          .isLessThanOrEqualTo(512);
    }
  }

  /** Stretches the logits to a distance between the bands of the two tiers. */
  private static Answer blurred(Answer exact) {
    Transcript transcript = Transcript.decode(exact.transcript()).orElseThrow();
    for (TopLogits top : transcript.logits()) {
      for (int rank = top.size() / 2; rank < top.size(); rank++) {
        top.logits()[rank] -= (float) (0.95 * dense.manifest().band(Manifest.DISTANCE));
      }
    }
    return new Answer(exact.output(), transcript.encode(), exact.usage());
  }

  @Test
  void theWholeContextNeedsRulesVersionOne() {
    String text = "a b ".repeat(32_000);
    try (ChatCodec codec = new ChatCodec(dense)) {
      Usage most = codec.usageMax(call(text, InferenceRules.FULL));
      assertThat(most.inputTokens() + most.outputTokens()).isEqualTo(131_072);
      assertThatThrownBy(() -> codec.usageMax(call(text, InferenceRules.UNVERSIONED)))
          .hasMessageContaining("32768 tokens");
    }
  }

  @Test
  void onlyTheManifestsEndTokensEndAnAnswer() {
    try (ChatCodec codec = new ChatCodec(dense)) {
      AnswerText text = new AnswerText(codec, codec.prompt(call("hi", InferenceRules.FULL)));
      IntStream.of(ByteModel.START, 'a', ByteModel.END, 'b').forEach(text::add);
      assertThat(text.output()).isEqualTo(new ChatOutput("<|im_start|>a", ChatOutput.Finish.STOP));
    }
  }

  @Test
  void aModelThatWouldGiveEmptyAnswersIsRefused() throws IOException {
    Path mute = ByteModel.publish(folder.resolve("mute.gguf"), ByteModel.Layout.MUTE);
    assertThatThrownBy(() -> add(mute)).hasMessageContaining("empty answers");
  }

  @Test
  void aSplitBf16MixtureOfExpertsIsAReference() throws Exception {
    Path whole = folder.resolve("experts-BF16.gguf");
    GgufConversion.quantize(
        ByteModel.publish(folder.resolve("experts.gguf"), ByteModel.Layout.EXPERTS), whole, "BF16");
    Path parts = Files.createDirectory(folder.resolve("parts"));
    Process split =
        new ProcessBuilder(
                LlamaInstallation.require().server().resolveSibling("llama-gguf-split").toString(),
                "--split-max-tensors",
                "7",
                "--no-tensor-first-split",
                whole.toString(),
                parts.resolve("experts-BF16").toString())
            .start();
    assertThat(split.waitFor()).isZero();

    LocalModel model = add(parts);
    assertThat(model.manifest().hasReference()).isTrue();
    assertThat(model.paths()).containsKeys("weights", "weights-2", "weights-3");
    for (String type : List.of("BF16", "Q8_0", "Q4_0")) {
      Qualification result = qualify(model, type);
      System.out.println("Mixture of experts: " + result);
      assertThat(result.refusal().isPresent()).as("%s", result).isEqualTo(type.equals("Q4_0"));
    }
  }

  @Test
  void aModelThatExceedsTheOraclesBudgetIsNotReady() {
    RerunOptions tight = new RerunOptions(1, false, new MemoryBudget(Optional.of(1_000L)));
    assertThatThrownBy(() -> AuditorFactory.open(dense, tight))
        .hasMessageContaining("inference.memoryMb");
  }
}
