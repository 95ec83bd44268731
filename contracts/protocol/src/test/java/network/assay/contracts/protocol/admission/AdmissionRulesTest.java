package network.assay.contracts.protocol.admission;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.ModelNames;
import org.junit.jupiter.api.Test;

class AdmissionRulesTest {
  private static final int MIB = 1 << 20;

  private static JobSpec builtIn(String workload, String model, String precision, int resultMax) {
    Bytes32 hash = ModelNames.find(model).orElseThrow();
    return new JobSpec(1, workload, hash, precision, Bytes32.ZERO, 1, resultMax);
  }

  private static JobSpec container(String name, Map<String, String> env, String egress, long mib) {
    ContainerJob job =
        new ContainerJob(
            "sha256:" + "0".repeat(64),
            name,
            List.of("true"),
            new TreeMap<>(env),
            List.of(new ContainerJob.Output("result", 1, MIB)),
            List.of(egress),
            new ContainerJob.Limits(1_000, mib * MIB, 64, MIB, 10, 60_000, MIB));
    return JobSpec.ofContainer(job, Bytes32.ZERO, 2, MIB);
  }

  private static String said(Optional<Refusal> refusal) {
    return refusal.map(Refusal::toString).orElse("admitted");
  }

  @Test
  void aTextIsAdmittedOnlyIfItIsUtf8AndItsVectorsFitTheResult() {
    JobSpec spec = builtIn("embeddings", "all-MiniLM-L6-v2", "fp32", 2 * MIB);
    assertThat(AdmissionRules.check(spec, "a\n\n".repeat(1_365).getBytes(UTF_8))).isEmpty();
    assertThat(said(AdmissionRules.check(spec, "a\n\n".repeat(1_366).getBytes(UTF_8))))
        .startsWith("RESULT_TOO_LARGE: A result of 2 MiB holds 1365 vectors")
        .contains("needs 1366");
    assertThat(said(AdmissionRules.check(spec, "café".getBytes(ISO_8859_1)))).contains("NOT_UTF8");
    assertThat(said(AdmissionRules.check(spec, "cafe".getBytes(UTF_16)))).contains("NOT_UTF8");
    assertThat(said(AdmissionRules.check(spec, " \n".getBytes(UTF_8)))).contains("NO_PASSAGE");
  }

  @Test
  void aBuiltInModelIsAdmittedOnlyForItsWorkloadAndPrecision() {
    assertThat(AdmissionRules.check(builtIn("embeddings", "all-MiniLM-L6-v2-fp16", "fp16", MIB)))
        .isEmpty();
    assertThat(said(AdmissionRules.check(builtIn("embeddings", "e5-small-v2", "fp16", MIB))))
        .contains("e5-small-v2 computes in fp32");
    assertThat(said(AdmissionRules.check(builtIn("embeddings", "assay-guide", "fp32", MIB))))
        .contains("for chat, not embeddings");
    assertThat(said(AdmissionRules.check(builtIn("chat", "assay-guide", "fp32", 100))))
        .startsWith("RESULT_TOO_LARGE");
  }

  @Test
  void aContainerIsRefusedInPlainWordsWithoutItsSecrets() {
    String image = "docker.io/library/busybox";
    JobSpec good = container(image, Map.of("A", "b"), "example.org:443", 256);
    assertThat(AdmissionRules.check(good, new byte[2])).isEmpty();
    assertThat(said(AdmissionRules.check(good, new byte[1])))
        .contains("not a container job's input");
    Map.of(
            container("Busy Box", Map.of(), "a:1", 256), "\"Busy Box\" is not an image name",
            container(image, Map.of("1A", "secret"), "a:1", 256), "\"1A\" is not the name",
            container(image, Map.of("A", "secret\0"), "a:1", 256), "NUL character",
            container(image, Map.of(), "example.org", 256), "not an egress target",
            container(image, Map.of(), "a:70000", 256), "not an egress target",
            container(image, Map.of(), "a:1", 1), "1 MiB of memory, but a container takes 16 MiB")
        .forEach((spec, message) ->
            assertThat(said(AdmissionRules.check(spec)))
                .contains(message)
                .doesNotContain("secret", "[a-z"));
  }

  @Test
  void aDeviceRefusesOnlyWhatIsAboveALimitThatItDeclares() {
    JobSpec spec = container("", Map.of(), "a:1", 1_536);
    Resources limits = Resources.fromKeys(Map.of("memoryBytes", 1L << 30, "ofALaterVersion", 1L));
    assertThat(said(AdmissionRules.check(spec, limits)))
        .endsWith("asks for 1.5 GiB of memory, but this device gives at most 1 GiB.");
    assertThat(AdmissionRules.check(spec, limits.with(Resource.MEMORY, 1_536L * MIB))).isEmpty();
    assertThat(AdmissionRules.check(spec, Resources.NONE)).isEmpty();
  }
}
