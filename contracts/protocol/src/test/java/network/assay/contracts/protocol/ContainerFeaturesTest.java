package network.assay.contracts.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.contracts.protocol.ContainerFeature.FILE_NAMES;
import static network.assay.contracts.protocol.ContainerFeature.KEEP_ENTRYPOINT;
import static network.assay.contracts.protocol.ContainerFeature.OPTIONAL_OUTPUTS;
import static network.assay.contracts.protocol.ContainerFeature.SECRETS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ContainerFeaturesTest {
  private static final ContainerJob JOB = job("out");

  private static ContainerJob job(String output) {
    return new ContainerJob(
        "sha256:" + "ab".repeat(32),
        "",
        List.of("true"),
        new TreeMap<>(),
        List.of(new ContainerJob.Output(output, 5, 100)),
        List.of(),
        new ContainerJob.Limits(1, 2, 3, 4, 5, 6, 7));
  }

  private static JobSpec spec(ContainerJob job) {
    return JobSpec.ofContainer(job, Bytes32.ZERO, 2, 1_000);
  }

  private static String text(ContainerJob job) {
    return new String(spec(job).toBytes(), UTF_8);
  }

  private static ContainerEvidence evidence(String... paths) {
    OptionalLong none = OptionalLong.empty();
    return new ContainerEvidence(
        Bytes32.ZERO,
        0,
        1,
        new ContainerEvidence.Counters(none, none, none),
        0,
        false,
        Bytes32.ZERO,
        Stream.of(paths).map(path -> new ContainerEvidence.File(path, 1, Bytes32.ZERO)).toList(),
        List.of());
  }

  private static byte[] input(String path, byte[] content) {
    return FilePackage.input(new TreeMap<>(Map.of(path, content)));
  }

  @Test
  void aJobWithoutFeaturesHasTheReleasedBytesAndCapability() {
    assertThat(text(JOB))
        .isEqualTo(
            """
            {"version":2,"workload":"container","image":"%s","imageName":"","argv":["true"],\
            "env":{},"outputs":[{"path":"out","filesMax":5,"bytesMax":100}],"egress":[],\
            "limits":{"cpuMillis":1,"memoryBytes":2,"pidsMax":3,"diskBytes":4,"filesMax":5,\
            "timeMs":6,"logBytesMax":7},"gpus":0,"serve":[],"inputRoot":"%s","inputBytes":2,\
            "resultBytesMax":1000}\
            """
                .formatted(JOB.image(), Bytes32.ZERO.hex()));
    assertThat(spec(JOB).readiness()).isEqualTo(ContainerJob.CAPABILITY);
  }

  @Test
  void featuresSurviveEveryCopyAndKeepTheJobFromOlderAgents() {
    ContainerJob job =
        JOB.with(SECRETS)
            .with(KEEP_ENTRYPOINT)
            .withImage(JOB.image(), "a/b")
            .withGpus(1)
            .withServe(List.of(80))
            .startedIn("/a")
            .sealedTo(Keccak.hashUtf8("key"));
    assertThat(text(job)).endsWith(",\"features\":[\"keep-entrypoint\",\"secrets\"]}");
    assertThat(JobSpec.parse(spec(job).toBytes())).isEqualTo(spec(job));
    assertThat(new ContainerNeeds(true, true, true).met()).doesNotContain(ContainerNeeds.of(job));
    assertThat(new ContainerNeeds(true, true, true, true).met()).contains(ContainerNeeds.of(job));
  }

  @ParameterizedTest
  @ValueSource(strings = {"[]", "null", "[null]", "[[]]", "[\"x\"]", "[\"secrets\",\"secrets\"]"})
  void aMalformedListOfFeaturesIsRefused(String list) {
    byte[] bad = text(JOB.with(SECRETS)).replace("[\"secrets\"]", list).getBytes(UTF_8);
    assertThatThrownBy(() -> JobSpec.parse(bad)).hasMessageContaining("features");
  }

  @ParameterizedTest
  @ValueSource(strings = {"my notes.txt", "Übung/résumé (1).csv", ".config/a", "a:b", "数据/😀"})
  void ordinaryNamesWorkInBothDirectionsWithTheFeatureOnly(String path) {
    byte[] input = input(path, new byte[1]);
    assertThat(FilePackage.needsFileNames(FilePackage.readInput(input))).isTrue();
    assertThat(FilePackage.readInput(input, JOB.with(FILE_NAMES)).files()).containsOnlyKeys(path);
    assertThatThrownBy(() -> FilePackage.readInput(input, JOB)).hasMessageContaining("file-names");

    ContainerEvidence evidence = evidence("out/" + path);
    assertThat(ContainerEvidence.parse(evidence.encode())).isEqualTo(evidence);
    assertThat(evidence.undeclared(JOB.with(FILE_NAMES))).isEmpty();
    assertThat(evidence.undeclared(JOB)).isPresent();

    assertThat(job(path).features()).containsExactly(FILE_NAMES);
    byte[] unlisted = text(job(path)).replaceFirst(",\"features\".*]", "").getBytes(UTF_8);
    assertThatThrownBy(() -> JobSpec.parse(unlisted)).hasMessageContaining("file-names");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "/a", "a/", "a//b", "..", "a/../b", "./a", "a\\b", "a\nb", "a\0", "\u202Ea"})
  void noNameLeavesItsFolderOrForgesALine(String path) {
    assertThatThrownBy(() -> input(path, new byte[0])).hasMessageContaining("INVALID_SPEC");
    assertThatThrownBy(() -> evidence(path)).hasMessageContaining("INVALID_SPEC");
    assertThatThrownBy(() -> job(path)).hasMessageContaining("INVALID_SPEC");
  }

  @Test
  void aNameMustBeWellFormedUtf8AndItsLengthCountsInBytes() {
    byte[] input = input("ab", new byte[0]);
    input[4] = (byte) 0xe9;
    assertThatThrownBy(() -> FilePackage.readInput(input)).hasMessageContaining("UTF-8");
    assertThat(FileNames.violation("é".repeat(127))).isEmpty();
    assertThat(FileNames.violation("é".repeat(128))).isPresent();
  }

  @Test
  void aFolderOfManyFilesNeedsTheFeature() {
    SortedMap<String, byte[]> files = new TreeMap<>();
    for (int i = 0; i < FilePackage.FILES_MAX_EXTENDED; i++) {
      files.put("data/" + i, new byte[1]);
    }
    byte[] input = FilePackage.input(files);
    assertThat(FilePackage.readInput(input, JOB.with(FILE_NAMES)).count()).isEqualTo(files.size());
    assertThatThrownBy(() -> FilePackage.readInput(input, JOB)).hasMessageContaining("at most 64");
    files.put("more", new byte[1]);
    assertThatThrownBy(() -> FilePackage.input(files)).hasMessageContaining("TOO_MANY");
  }

  @Test
  void optionalOutputsMayBeMissingButStillBoundTheResult() {
    assertThat(evidence().undeclared(JOB)).isPresent();
    assertThat(evidence().undeclared(JOB.with(OPTIONAL_OUTPUTS))).isEmpty();
    assertThat(evidence("other").undeclared(JOB.with(OPTIONAL_OUTPUTS))).isPresent();
    ContainerJob everything = job(ContainerJob.Output.EVERYTHING);
    assertThat(evidence("a", "b/c d").undeclared(everything)).isEmpty();
    assertThat(evidence("1", "2", "3", "4", "5", "6").undeclared(everything)).isPresent();
  }

  @Test
  void secretsNeedASealedInputAndAreNeverQuoted() {
    byte[] input = input(ContainerSecrets.path("TOKEN"), ContainerSecrets.encode("TOKEN", "s3 ü="));
    ContainerJob job = JOB.with(SECRETS);
    assertThatThrownBy(() -> FilePackage.readInput(input, job)).hasMessageContaining("sealed");
    FilePackage.Input read = FilePackage.readInput(input, job.sealedTo(Keccak.hashUtf8("key")));
    assertThat(ContainerSecrets.of(read)).isEqualTo(Map.of("TOKEN", "s3 ü="));
    assertThat(ContainerSecrets.without(read).count()).isZero();
    assertThat(FilePackage.needsFileNames(read)).isFalse();
    assertThatThrownBy(() -> ContainerSecrets.encode("TOKEN", "hunter2\nB=c"))
        .hasMessageContaining("one line")
        .hasMessageNotContaining("hunter2");
    assertThatThrownBy(() -> ContainerSecrets.path("TOKEN=hunter2"))
        .hasMessageNotContaining("hunter2");
  }
}
