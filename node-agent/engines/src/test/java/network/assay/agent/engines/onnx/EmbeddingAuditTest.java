package network.assay.agent.engines.onnx;

import static network.assay.oracle.models.embeddings.Fixtures.OPTIONS;
import static network.assay.oracle.models.embeddings.Fixtures.answer;
import static network.assay.oracle.models.embeddings.Fixtures.call;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import network.assay.agent.engines.Engines;
import network.assay.oracle.audit.AuditorFactory;
import network.assay.oracle.inference.embeddings.Vectors;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.inference.workload.Usage;
import network.assay.oracle.models.embeddings.Cuda;
import network.assay.oracle.models.embeddings.Fixtures;
import network.assay.oracle.models.embeddings.convert.OnnxFolder;
import network.assay.oracle.models.embeddings.convert.WeightRounding;
import network.assay.oracle.models.llama.RerunOptions;
import network.assay.oracle.verify.Finding;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
class EmbeddingAuditTest {
  private static final int WIDTH = 8;
  private static final List<String> TEXTS =
      IntStream.range(0, 2_000)
          .mapToObj(
              i -> (Integer.toString(i * 7_919, 36).replaceAll("\\d", "q") + " ").repeat(1 + i % 9))
          .toList();
  private static final Call CALL = call(TEXTS);

  private static LocalModel model;
  private static Engine engine;
  private static Auditor auditor;
  private static Answer honest;

  @BeforeAll
  static void open(@TempDir Path folder) throws IOException {
    model = Fixtures.load(Fixtures.source("bert"), folder);
    engine = Engines.open(model, OPTIONS);
    auditor = AuditorFactory.open(model, RerunOptions.cpu(1));
    honest = answer(engine, CALL);
  }

  @AfterAll
  static void close() {
    engine.close();
    auditor.close();
  }

  @Test
  void anHonestAnswerPasses() {
    assertThat(auditor.audit(CALL, honest)).isInstanceOf(Finding.Accepted.class);
    assertThat(engine.codec().check(CALL, honest)).isInstanceOf(Finding.Accepted.class);
    assertThat(honest.usage()).isEqualTo(engine.codec().usageMax(CALL.body()));
  }

  @Test
  void concurrentSingleRequestsGetTheVectorsOfTheBatch() {
    IntStream.range(0, 50)
        .parallel()
        .forEach(i -> {
          float[] alone = Vectors.decode(answer(engine, call(TEXTS.get(i))).output(), 0, WIDTH);
          assertThat(Vectors.distance(alone, Vectors.decode(honest.output(), i, WIDTH)))
              .isLessThan(model.manifest().band(Manifest.DISTANCE));
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1_234, 1_999})
  void oneSlightlyWrongVectorInTwoThousandFails(int index) {
    Answer wrong = shifted(index, (float) (2 * model.manifest().band(Manifest.DISTANCE)));
    assertThat(auditor.audit(CALL, wrong))
        .isInstanceOfSatisfying(
            Finding.Rejected.class,
            rejected -> {
              assertThat(rejected.reason()).isEqualTo("WRONG_VECTOR");
              assertThat(rejected.got()).startsWith("vector " + index + " ");
            });
  }

  @Test
  void weightsRoundedToHalfPrecisionFail() throws IOException {
    try (OnnxFolder cheaper = OnnxFolder.copied(model)) {
      WeightRounding.round(cheaper, 10);
      assertThat(reason(answer(cheaper.model(), TEXTS))).isEqualTo("WRONG_VECTOR");
    }
  }

  @ParameterizedTest
  @ValueSource(floats = {Float.NaN, Float.POSITIVE_INFINITY})
  void aNumberThatIsNotFiniteFails(float value) {
    assertThat(reason(shifted(7, value))).isEqualTo("NOT_FINITE");
  }

  @Test
  void countsThatDifferFromTheTranscriptAreAContradiction() {
    long tokens = honest.usage().inputTokens();
    for (Usage usage : List.of(new Usage(tokens + 1, 0), new Usage(tokens, 1))) {
      assertThat(reason(new Answer(honest.output(), honest.transcript(), usage)))
          .isEqualTo(RequestCodec.WRONG_COUNTS);
    }
    assertThat(reason(new Answer(honest.output(), new byte[3], honest.usage())))
        .isEqualTo(RequestCodec.WRONG_COUNTS);
  }

  @Test
  void aTranscriptThatIsInflatedTooFails() {
    byte[] transcript = honest.transcript().clone();
    transcript[3]++;
    assertThat(
            reason(
                new Answer(
                    honest.output(), transcript, new Usage(honest.usage().inputTokens() + 1, 0))))
        .isEqualTo("WRONG_TOKENS");
  }

  @Test
  void aMissingVectorFails() {
    byte[] output = Arrays.copyOf(honest.output(), honest.output().length - WIDTH * Float.BYTES);
    assertThat(reason(new Answer(output, honest.transcript(), honest.usage())))
        .isEqualTo("WRONG_SIZE");
  }

  @Test
  void anAnswerToAnInvalidRequestFails() {
    assertThat(auditor.audit(call(""), honest)).isInstanceOf(Finding.Rejected.class);
  }

  @Test
  void aClosedModelBlamesNobodyAndServesNothing() {
    Auditor closedAuditor = AuditorFactory.open(model, RerunOptions.cpu(1));
    closedAuditor.close();
    assertThat(closedAuditor.audit(CALL, shifted(0, 1))).isInstanceOf(Finding.Inconclusive.class);
    Engine closedEngine = Engines.open(model, OPTIONS);
    closedEngine.close();
    assertThat(closedEngine.isReady()).isFalse();
    assertThatThrownBy(() -> answer(closedEngine, CALL)).isInstanceOf(ModelException.class);
  }

  @Test
  void aRequestCancelledBeforeItStartsIsRefused() {
    assertThatThrownBy(() -> engine.answer(CALL, _ -> {}, () -> true))
        .isInstanceOf(RequestRefused.class);
  }

  @Test
  void theTagFollowsWhatTheModelReads() {
    assertThat(auditor.promptTag(call(List.of("Ferry ", "harbour"))))
        .isEqualTo(auditor.promptTag(call(List.of("harbour", "ferry", "ferry"))))
        .isNotEqualTo(auditor.promptTag(call("ferry")))
        .isBetween(1L, 0xFFFF_FFFFL);
  }

  @Test
  void withoutTheCudaProviderTheHardwareIsTheCpu() {
    assumeTrue(!Cuda.isInstalled(), "This build has ONNX Runtime's CUDA provider.");
    assertThat(engine.hardware()).isEqualTo("CPU");
  }

  private static Answer shifted(int index, float shift) {
    ByteBuffer output = ByteBuffer.wrap(honest.output().clone()).order(ByteOrder.LITTLE_ENDIAN);
    int at = index * WIDTH * Float.BYTES;
    output.putFloat(at, output.getFloat(at) + shift);
    return new Answer(output.array(), honest.transcript(), honest.usage());
  }

  private static String reason(Answer answer) {
    Finding finding = auditor.audit(CALL, answer);
    return finding instanceof Finding.Rejected rejected ? rejected.reason() : finding.toString();
  }

  @ParameterizedTest
  @ValueSource(doubles = {1e9, 1e-9})
  void aBandThatTheRegistrarMadeUpIsRefused(double band) {
    LocalModel forged =
        new LocalModel(
            model.manifest().calibrated(Map.of(Manifest.DISTANCE, band), Map.of()), model.paths());
    assertThatThrownBy(() -> AuditorFactory.open(forged, RerunOptions.cpu(1)))
        .hasMessageContaining("cannot tell a cheat");
  }
}
