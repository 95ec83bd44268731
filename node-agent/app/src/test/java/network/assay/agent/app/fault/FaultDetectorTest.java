package network.assay.agent.app.fault;

import static network.assay.contracts.protocol.TelemetrySample.UNKNOWN_U32;
import static network.assay.contracts.protocol.TelemetrySample.UNKNOWN_U64;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import network.assay.agent.execute.GpuErrors;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.TelemetrySample;
import network.assay.contracts.service.ConfigProblem;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FaultDetectorTest {
  private static final TelemetrySample.Gpu ANSWERS =
      new TelemetrySample.Gpu(Bytes32.ZERO, 0, 50_000, 0, 40_000, 1);
  private static final TelemetrySample.Gpu SILENT =
      new TelemetrySample.Gpu(
          Bytes32.ZERO, UNKNOWN_U32, UNKNOWN_U32, UNKNOWN_U64, UNKNOWN_U32, UNKNOWN_U64);

  @TempDir Path folder;
  private GpuFaults faults;
  private FaultDetector detector;

  @BeforeEach
  void restart() {
    faults = new GpuFaults(folder);
    detector = new FaultDetector(faults, List.of("GPU-a"));
  }

  private void report(long uncorrected, Long... xids) {
    var errors = new GpuErrors(OptionalLong.of(uncorrected), List.of(xids), false, false);
    detector.check(List.of(ANSWERS), List.of(errors), 0);
  }

  @Test
  void errorsThatAConsumersProgramCanCauseAreNoFault() {
    report(0, 13L, 31L, 43L, 45L, 68L, 109L);
    assertThat(faults.active()).isEmpty();
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void aDriverThatHangsForTwoMinutesHasLostItsGpus() {
    IntStream.range(0, 120).forEach(_ -> detector.tick());
    report(0);
    IntStream.range(0, 120).forEach(_ -> detector.tick());
    assertThat(faults.active()).isEmpty();
    detector.tick();
    assertThat(faults.fault("GPU-a")).contains("the driver no longer responds");
  }

  @Test
  void aSeriousXidOutlastsARestartUntilItIsCleared() {
    report(0, 79L);
    restart();
    report(0);
    assertThat(faults.summary()).contains("GPU-a: Xid 79");

    faults.clear();
    restart();
    assertThat(faults.isActive()).isFalse();
    report(0, 79L);
    assertThat(faults.isActive()).isTrue();
  }

  @Test
  void aClearedErrorCountFaultsAgainOnlyWithANewError() {
    report(1);
    faults.clear();
    restart();
    report(1);
    assertThat(faults.isActive()).isFalse();

    report(0); // the GPU was reset
    report(1);
    assertThat(faults.isActive()).isTrue();
    faults.clear();
    report(2);
    assertThat(faults.isActive()).isTrue();
  }

  @Test
  void aGpuThatFallsSilentForAMinuteIsLostAndCannotBeCleared() {
    detector.check(List.of(ANSWERS), List.of(), 0);
    detector.check(List.of(SILENT), List.of(), 60);
    assertThat(faults.isActive()).isFalse();
    detector.check(List.of(SILENT), List.of(), 61);
    faults.clear();
    detector.check(List.of(SILENT), List.of(), 62);
    assertThat(faults.active()).extracting(GpuFault::kind).containsExactly(GpuFault.Kind.LOST);
  }

  @Test
  void aGpuThatNeverHadReadingsIsNotLost() {
    detector.check(List.of(SILENT), List.of(), 0);
    detector.check(List.of(SILENT), List.of(), 1_000);
    assertThat(faults.isActive()).isFalse();
  }

  @Test
  void aDamagedFileIsNotTakenForNoFault() throws IOException {
    Files.writeString(folder.resolve("gpu-faults.json"), "{\"act");
    assertThatThrownBy(this::restart)
        .isInstanceOf(ConfigProblem.class)
        .hasMessageContaining("gpu-faults.json");
  }

  @Test
  void aGpuThatReportsOnlyItsMemoryIsLost() {
    var memory =
        new TelemetrySample.Gpu(
            Bytes32.ZERO, UNKNOWN_U32, UNKNOWN_U32, 0, UNKNOWN_U32, UNKNOWN_U64);
    detector.check(List.of(ANSWERS), List.of(), 0);
    detector.check(List.of(memory), List.of(), 61);
    assertThat(faults.isActive()).isTrue();
  }

  @Test
  void aRisingErrorCountHidesNoOtherGpusFault() {
    LongStream.rangeClosed(1, 70).forEach(count -> report(count));
    var lost = new GpuErrors(OptionalLong.empty(), List.of(), false, true);
    detector.check(List.of(ANSWERS, SILENT), List.of(GpuErrors.NONE, lost), 0);
    assertThat(faults.active()).extracting(GpuFault::gpu).contains("GPU 1");
  }

  @Test
  void aContainedMemoryErrorOnlyWarns() {
    var pending = Set.of(GpuErrors.Sign.REMAP_PENDING);
    var contained = new GpuErrors(OptionalLong.of(1), List.of(94L), false, false, pending);
    detector.check(List.of(ANSWERS), List.of(contained), 0);
    assertThat(faults.active()).isEmpty();
    assertThat(faults.warnings("GPU-a")).containsExactly(GpuWarning.REMAP_PENDING);

    var uncontained = new GpuErrors(OptionalLong.of(2), List.of(95L), false, false, pending);
    detector.check(List.of(ANSWERS), List.of(uncontained), 2);
    assertThat(faults.active()).hasSize(2);
  }
}
