package network.assay.oracle.models.listing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.AuditRatio;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.inference.manifest.AuditMethod;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelKind;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.inference.manifest.RatioReading;
import network.assay.oracle.inference.manifest.ReducedSetups;
import network.assay.oracle.models.checkpoint.ServeCommand;
import network.assay.oracle.models.vllm.EngineCapacity;
import network.assay.oracle.models.vllm.Sizing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

class RatioCalibrationTest {
  private static final AuditMethod FOUR_BIT =
      new AuditMethod(false, true, new ReducedSetups(List.of("4-bit")));
  private static final Manifest DRAFT = draft("acme/tiny", Map.of());

  private static Manifest draft(String repository, Map<String, String> calibration) {
    return new Manifest(
        repository,
        ModelKind.CHECKPOINT.id(),
        "bf16",
        8_192,
        new Manifest.Source(repository, "a".repeat(40), List.of()),
        Map.of(),
        Map.of(),
        Map.of(),
        calibration);
  }

  private static List<RatioCalibration.Ratios> group(String name, Double... windows) {
    return List.of(new RatioCalibration.Ratios(name, List.of(windows), 0));
  }

  private static CheckpointListing.Report report(
      double worstHonest, double nearestReduced, double nearestWrong) {
    RatioCalibration ratios =
        new RatioCalibration(
            0.1,
            group("honest", 0.8, worstHonest),
            group("FP8", nearestReduced, 4.0),
            group("4-bit", nearestWrong, 20.0),
            4_300,
            Map.of("longNoise", "0.1"));
    Calibration calibration =
        new Calibration(
            "",
            List.of(new Calibration.Distances("honest", List.of(0.16))),
            List.of(new Calibration.Distances("with 4-bit weights", List.of(1.0))),
            "",
            Optional.of(ratios),
            Optional.of(new Sizing(64, 4_300, "A reason.")),
            Optional.of(14.0));
    return new CheckpointListing.Report(calibration.applyTo(DRAFT), calibration);
  }

  private static RatioLimits limitsOf(CheckpointListing.Report report) {
    return RatioLimits.of(report.manifest()).orElseThrow();
  }

  @Test
  void eachLimitLiesBetweenItsNeighbouringGroups() {
    assertThat(limitsOf(report(1, 2.25, 9)))
        .isEqualTo(new RatioLimits(0.1, 1.5, 6, true, FOUR_BIT));
  }

  @Test
  void aModelWhoseHonestEnginesReachFp8HasOneTierAndStillThreeOutcomes() {
    assertThat(limitsOf(report(2, 2.1, 16))).isEqualTo(new RatioLimits(0.1, 4, 8, false, FOUR_BIT));
  }

  @Test
  void aModelThatCannotBeToldFromFourBitsIsRefused() {
    assertThatThrownBy(() -> report(3, 3, 4.5))
        .hasMessageContaining("could not tell this model from a cheaper one");
  }

  /** Honest engines reach 1, and all matrices in 4 bits start at 5. */
  private static Calibration withControls(double experts, double otherModel) {
    List<RatioCalibration.Ratios> wrong =
        Stream.of(
                group("vLLM with 4-bit weights", 5.0),
                group("vLLM with 4-bit experts", experts),
                group("vLLM with " + EngineSetup.FEWER_LAYERS.name(), otherModel))
            .flatMap(List::stream)
            .toList();
    Map<String, String> sample = Map.of("longNoise", "0.1", AuditMethod.YARDSTICK, AuditMethod.FP8);
    return new Calibration(
        "",
        List.of(new Calibration.Distances("honest", List.of(1.0))),
        wrong.stream()
            .map(each -> new Calibration.Distances(each.engine(), each.windows()))
            .toList(),
        "",
        Optional.of(
            new RatioCalibration(0.1, group("honest", 0.8, 1.0), List.of(), wrong, 4_300, sample)),
        Optional.empty(),
        Optional.empty());
  }

  private static String receiptOf(Manifest listed, int tokens) {
    var ratio = new AuditRatio(Bytes32.ZERO, Bytes32.ZERO, 1_000, tokens);
    return new RatioReading(
            ratio, RatioLimits.of(listed), ReducedSetups.NONE, InferenceTier.FULL, true)
        .describe();
  }

  @Test
  void aReceiptNamesTheControlsThatWereMeasured() {
    Manifest listed = withControls(3, 30).applyTo(DRAFT);
    assertThat(receiptOf(listed, 64))
        .contains("own FP8 run", "(4-bit weights; 4-bit experts; an eighth fewer layers)")
        .doesNotContain(AuditMethod.UNCHECKED);
    assertThat(receiptOf(listed, 63)).contains("rules out no cheaper weights");
    assertThat(RatioLimits.of(listed).orElseThrow().reduced()).isLessThan(3);
    assertThat(listed.calibration())
        .containsEntry(AuditMethod.HONEST_RATIO, "0.90")
        .containsEntry(AuditMethod.CHEAPER_RATIO, "3.00 to 5.00");
  }

  @Test
  void aModelWithTooLittleRoomIsListedIfItIsToldFromAnotherModel() {
    Calibration measured = withControls(1.3, 30);
    Manifest listed = measured.applyTo(DRAFT);
    assertThat(receiptOf(listed, 64)).contains(AuditMethod.UNCHECKED).doesNotContain("experts");
    assertThat(listed.calibration().get(Manifest.RULES_OUT)).endsWith("but not 4-bit experts");
    assertThat(listed.bands()).containsEntry(Manifest.DISTANCE, 2.0).doesNotContainKey("ratioFull");
    assertThat(Reproduction.ratioProblems(listed, RatioLimits.of(listed).orElseThrow(), measured))
        .isEmpty();
    assertThatThrownBy(() -> withControls(1.3, 1.7).applyTo(DRAFT))
        .hasMessageContaining("could not tell");
  }

  @Test
  void aCheckRefusesAControlThatItCannotTellApart() {
    Manifest listed = withControls(3, 30).applyTo(DRAFT);
    assertThat(ListedClaims.problems(listed, withControls(3, 30))).isEmpty();
    Map<String, String> raised = new HashMap<>(listed.calibration());
    raised.put(AuditMethod.HONEST_RATIO, "0.90 to 1.30");
    assertThat(
            ListedClaims.problems(listed.calibrated(listed.bands(), raised), withControls(3, 30)))
        .singleElement()
        .asString()
        .contains(AuditMethod.HONEST_RATIO);
    assertThat(ListedClaims.problems(listed, withControls(1.3, 30)))
        .anyMatch(problem -> problem.contains("rule out 4-bit experts"));
  }

  @Test
  void reportsWithDifferentYardsticksAreNotMerged() {
    assertThatThrownBy(() -> withControls(3, 30).merged(report(1, 2.25, 9).calibration()))
        .hasMessageContaining("yardsticks");
  }

  @Test
  void theCommandsForAnFp8CheckpointSwitchOffTheSecondRounding() {
    var fp8 =
        new Manifest(
            DRAFT.name(),
            DRAFT.kind(),
            "fp8",
            DRAFT.contextTokens(),
            DRAFT.source(),
            DRAFT.files(),
            DRAFT.settings(),
            Map.of(),
            Map.of());
    assertThat(List.of(ServeCommand.forProvider(fp8), ServeCommand.forOracle(fp8)))
        .allMatch(command -> command.contains("VLLM_USE_DEEP_GEMM=0 vllm serve"));
    assertThat(ServeCommand.forProvider(DRAFT)).doesNotContain("GEMM");
    assertThat(ServeCommand.exactVariables("DeepseekV4ForCausalLM", "fp8")).isEmpty();
  }

  @Test
  void aMergedReportAllowsTheHonestEnginesOfBothMachines() {
    CheckpointListing.Report first = report(1, 2.25, 9);
    CheckpointListing.Report second = report(1.69, 2.25, 9);
    assertThat(limitsOf(first).full()).isLessThan(1.69);
    assertThat(limitsOf(first.merged(second)).full()).isEqualTo(1.95);
    assertThat(first.merged(first).manifest()).isEqualTo(first.manifest());
  }

  @Test
  void reportsAndRunsWithoutASizingStillOpen() {
    CheckpointListing.Report current = report(1, 2.25, 9);
    ObjectNode json = current.toJson().withObjectProperty("calibration");
    assertThat(JsonMapper.shared().treeToValue(json, Calibration.class))
        .isEqualTo(current.calibration());

    json.remove("sizing");
    // Release 0.5.0 uses the same mapper, and must skip the field that it does not know.
    json.put("unknown", 1);
    Calibration released = JsonMapper.shared().treeToValue(json, Calibration.class);
    assertThat(released.sizing()).isEmpty();
    assertThat(current.calibration().merged(released)).isEqualTo(released);
    String run = "{\"setup\":\"\",\"version\":\"\",\"traces\":[]}";
    assertThat(JsonMapper.shared().readValue(run, CalibrationRuns.Run.class).capacity()).isEmpty();
  }

  @Test
  void aKeptRunKeepsItsCapacity() {
    var capacity = new EngineCapacity(8_192, Optional.of(50_000L));
    var run = new CalibrationRuns.Run("", "", List.of(), Optional.of(capacity), Optional.of(7L));
    JsonMapper json = JsonMapper.shared();
    assertThat(json.readValue(json.writeValueAsBytes(run), CalibrationRuns.Run.class))
        .isEqualTo(run);
  }

  @Test
  void aCheckAimsAtTheListedContext() {
    Manifest listed = DRAFT.calibrated(Map.of(RatioLimits.CONTEXT, 140_000.0), Map.of());
    assertThat(ContextChoice.toCheck(listed).tokens()).isEqualTo(140_000);
    assertThat(ContextChoice.toCheck(report(1, 2.25, 9).manifest()).tokens()).isEqualTo(32_768);
  }

  @Test
  void onlyAProvidersCommandNeedsRoomForAllSlots() {
    assertThat(ServeCommand.forProvider(DRAFT)).contains(" --max-num-seqs 64 ");
    assertThat(ServeCommand.forOracle(DRAFT)).contains(" --max-num-seqs 32 ");
  }

  @Test
  void reportsOfOtherFilesAreNotMerged() {
    CheckpointListing.Report own = report(1, 2.25, 9);
    CheckpointListing.Report other =
        new CheckpointListing.Report(draft("acme/other", Map.of()), own.calibration());
    assertThatThrownBy(() -> own.merged(other)).hasMessageContaining("different files");
  }

  @ParameterizedTest
  @CsvSource({
    "ratioFull, 1.9, so wide",
    "ratioFull, 1.1, so narrow",
    "ratioReduced, 8.5, so wide",
    "tiers, 1, Its tiers",
    "ratioReduced, 3, so narrow",
    "ratioExcess, 100, so wide",
    "ratioExcess, 1, so narrow",
    "noise, 0.5, usual noise",
    "ratioContext, 100000, --context"
  })
  void aListerCannotStateItsOwnLimits(String band, double value, String problem) {
    CheckpointListing.Report measured = report(1, 2.25, 9);
    assertThat(
            Reproduction.ratioProblems(
                measured.manifest(), limitsOf(measured), measured.calibration()))
        .isEmpty();
    Map<String, Double> bands = new HashMap<>(measured.manifest().bands());
    bands.put(band, value);
    Manifest listed = DRAFT.calibrated(bands, measured.manifest().calibration());
    assertThat(
            Reproduction.ratioProblems(
                listed, RatioLimits.of(listed).orElseThrow(), measured.calibration()))
        .singleElement()
        .asString()
        .contains(problem);
  }

  @Test
  void printedCommandsStayOnLoopbackAndFitTheContextToTheCard() {
    Manifest manifest = draft("acme/tiny", Map.of());
    String fromFolder = ServeCommand.forProvider(manifest, Path.of("/Jo's models"));
    assertThat(
            List.of(
                ServeCommand.forProvider(manifest), ServeCommand.forOracle(manifest), fromFolder))
        .allSatisfy(command ->
            assertThat(command)
                .contains(
                    "VLLM_HOST_IP=127.0.0.1 ", " --host 127.0.0.1 ", " --max-model-len auto "));
    assertThat(fromFolder).contains("vllm serve '/Jo'\\''s models' ");
  }

  @Test
  void printedCommandsSwitchOffDeepSeeksApproximation() {
    Manifest stated =
        draft("acme/tuned", Map.of(ServeCommand.ARCHITECTURE, "DeepseekV41ForCausalLM"));
    Manifest released = draft("deepseek-ai/DeepSeek-V4.1-Flash", Map.of());
    assertThat(
            Stream.of(stated, released)
                .flatMap(each ->
                    Stream.of(ServeCommand.forProvider(each), ServeCommand.forOracle(each))))
        .allMatch(command -> command.endsWith(" --no-swa-bounded-replay"));
    assertThat(ServeCommand.forProvider(draft("deepseek-ai/DeepSeek-V4-Flash", Map.of())))
        .doesNotContain("swa");
  }
}
