package network.assay.oracle.models.vllm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import network.assay.contracts.service.CacheFiles;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelKind;
import network.assay.oracle.models.checkpoint.ServeCommand;
import network.assay.oracle.models.hub.Hub;
import network.assay.oracle.models.hub.MockHub;
import network.assay.oracle.models.listing.Calibration;
import network.assay.oracle.models.listing.CheckpointListing;
import network.assay.oracle.models.listing.ListingOptions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Calibrates tiny checkpoints with random weights, on the real renderer and vLLM for the CPU. */
@Tag("integration")
@Tag("deep")
@Timeout(3_600)
class TinyCheckpointsTest {
  private static final Path VLLM = Path.of("../../node-agent/engines/vllm-cpu.sh").toAbsolutePath();

  @TempDir static Path checkpoints;
  @TempDir Path folder;
  @AutoClose private final MockHub mock = new MockHub();
  private final List<String> progress = new CopyOnWriteArrayList<>();

  TinyCheckpointsTest() throws IOException {}

  @BeforeAll
  static void writeCheckpoints() throws Exception {
    assumeTrue(
        RendererInstallation.obstacle().isEmpty(), RendererInstallation.obstacle().orElse(""));
    Path python = RendererInstallation.require(System.out::println).resolveSibling("python");
    Path log = checkpoints.resolve("log");
    int status =
        new ProcessBuilder(
                python.toString(),
                "src/test/resources/listing/tiny_checkpoints.py",
                checkpoints.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start()
            .waitFor();
    assertThat(status).as(Files.readString(log)).isZero();
  }

  private static void assumeCpuHas(String flag) throws IOException {
    assumeTrue(
        Files.readString(Path.of("/proc/cpuinfo")).contains(flag),
        "vLLM's kernels for this checkpoint need a CPU with " + flag);
  }

  private static ListingOptions options(List<String> vllmFlags, List<String> also) {
    return new ListingOptions(
        Optional.empty(), Optional.empty(), vllmFlags, also, Optional.of(VLLM));
  }

  private Calibration calibrate(String shape) throws IOException {
    return calibrate(shape, options(List.of(), List.of()));
  }

  private Calibration calibrate(String shape, ListingOptions options) throws IOException {
    for (String name : CacheFiles.list(checkpoints.resolve(shape))) {
      mock.files.put(name, Files.readAllBytes(checkpoints.resolve(shape).resolve(name)));
    }
    CheckpointListing listing =
        new CheckpointListing(new Hub(mock.environment(folder.resolve("hub"))), folder);
    Calibration found = listing.calibrate(MockHub.REPOSITORY, options, progress::add).calibration();
    System.out.printf(
        "%s: honest up to %s, controls from %s%n",
        shape, found.worstHonest(), found.nearestControl());
    return found;
  }

  private static List<String> controlsOf(Calibration calibration) {
    return calibration.controls().stream()
        .map(control -> control.engine().replaceFirst(".* with ", ""))
        .toList();
  }

  @Test
  void awqIsToldFromThreeBits() throws IOException {
    assumeCpuHas("avx512f");
    assertThat(controlsOf(calibrate("awq"))).containsExactly("3-bit weights");
  }

  @Test
  void gptqIsToldFromThreeBits() throws IOException {
    assumeCpuHas("avx512f");
    assertThat(controlsOf(calibrate("gptq"))).containsExactly("3-bit weights");
  }

  @Test
  void tablesOfExpertsAreToldFromFewerExperts() throws IOException {
    assumeCpuHas("amx_bf16");
    Path patches = Path.of("src/test/resources/listing/interpreted/sitecustomize.py");
    Files.copy(patches, folder.resolve(patches.getFileName()));
    Path program =
        Files.writeString(
            folder.resolve("vllm"),
            "#!/bin/sh\nPYTHONPATH='%s' exec '%s' \"$@\"\n".formatted(folder, VLLM));
    program.toFile().setExecutable(true);
    // On one CPU, all honest set-ups give equal logits, which calibration refuses. Another epsilon
    // stands in for the rounding of other hardware.
    ListingOptions options = options(List.of(), List.of("--hf-overrides.rms_norm_eps 0.0001"));

    assertThat(controlsOf(calibrate("expert_tables", options.running(program))))
        .hasSize(2)
        .anyMatch(control -> control.contains("experts"));
  }

  @Test
  void aKernelThatRefuses32BitsGetsAnEagerReference() throws IOException {
    assumeCpuHas("avx512_bf16");
    // vllm-cpu.sh turns this default off, but linear attention needs it.
    ListingOptions options = options(List.of("--enable-chunked-prefill"), List.of());
    assertThat(calibrate("linear_attention", options).reference()).endsWith("--enforce-eager");
    assertThat(progress).anyMatch(line -> line.contains("does not run this model in 32 bits"));
  }

  /**
   * This model's FP8 cache lies too near to its 4-bit copy, so the test takes the error's advice.
   */
  @Test
  void fp4ExpertsGetRatioLimitsWithoutAnFp8Cache() throws IOException {
    assumeCpuHas("amx_bf16");
    assertThat(calibrate("gpt_oss", options(List.of(), List.of("--enforce-eager"))).ratios())
        .isPresent();
  }

  @Test
  void thePrintedCommandShortensTheContextToTheMemory() throws IOException {
    assumeCpuHas("avx512f");
    Manifest manifest =
        new Manifest(
            "tiny",
            ModelKind.CHECKPOINT.id(),
            "awq",
            1,
            new Manifest.Source("", "", List.of()),
            Map.of(),
            Map.of(),
            Map.of(),
            Map.of());
    Files.createSymbolicLink(folder.resolve("vllm"), VLLM);
    // The cache holds 6,144 of the model's 8,192 tokens. Of the added address, only the port is
    // used.
    String command =
        "exec env %s --kv-cache-memory-bytes 6291456 --port $3"
            .formatted(ServeCommand.forProvider(manifest, checkpoints.resolve("awq")));
    Map<String, String> path = Map.of("PATH", folder + ":" + System.getenv("PATH"));
    Path log = folder.resolve("log");

    try (var server =
        VllmProcess.start(List.of("sh", "-c", command), VllmProcess.ANY_PORT, path, log)) {
      ServedModel served = ServedModel.find(new VllmHttp(server.url()), Optional.empty(), "");
      assertThat(served.contextTokens()).isBetween(4_096, 6_144);
      assertThat(log).content().contains(server.url());
    }
  }

  @Test
  void aModelThatNeedsItsOwnCodeIsRefusedWithoutItsWeights() {
    assertThatThrownBy(() -> calibrate("own_code")).hasMessageContaining("repository's own code");
    assertThat(mock.downloads).noneMatch(file -> file.contains(".safetensors"));
  }
}
