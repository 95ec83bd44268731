package network.assay.agent.gpu.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * CUDA without a card: NVIDIA's compiler takes the kernels, and an emulated driver runs them,
 * tensor instructions included. No real card has run them in this project yet.
 */
@Tag("integration")
class CudaTest {
  private static final Bytes32 SEED = Keccak.hashUtf8("a card");

  private static boolean has(String program) {
    return List.of(System.getenv("PATH").split(":")).stream()
        .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
  }

  @Test
  void nvidiasCompilerTakesTheKernelsForEveryGeneration() {
    assumeTrue(Nvcc.find().isPresent(), "SKIPPED: no nvcc on this machine");
    PtxCompiler compiler = Nvcc.find().orElseThrow();
    String source = Accelerator.source("common.h", "gemm.cu");
    IntStream.of(80, 89, 90, 100, 120)
        .parallel()
        .forEach(capability -> {
          String ptx = new String(compiler.compile(source, capability), StandardCharsets.UTF_8);
          assertThat(ptx)
              .contains(".target sm_" + capability)
              .contains("mma.sync.aligned.m16n8k32.row.col.s32.s8.s8.s32")
              .contains("mma.sync.aligned.m16n8k16.row.col.f32.bf16.bf16.f32")
              .endsWith("\0");
        });
    assertThatThrownBy(() -> compiler.compile("no CUDA", 90))
        .isInstanceOf(EngineException.class)
        .hasMessageContaining("does not compile");
  }

  private static NativeLibrary emulated(Path folder) throws IOException, InterruptedException {
    assumeTrue(has("g++"), "SKIPPED: no g++ on this machine");
    Path source =
        Files.writeString(
            folder.resolve("emulated.cpp"),
            Accelerator.source("emulated.cpp")
                .replace("// KERNELS", Accelerator.source("common.h", "gemm.cu")));
    Path library = folder.resolve("libcuda-emulated.so");
    Process process =
        new ProcessBuilder(
                "g++",
                "-std=c++17",
                "-O2",
                "-fno-strict-aliasing", // as on a card, bytes are read as what they are
                "-U_FORTIFY_SOURCE", // it takes a jump to another stack for an attack
                "-w",
                "-shared",
                "-fPIC",
                "-o",
                library.toString(),
                source.toString())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("log").toFile())
            .start();
    assertThat(process.waitFor(120, TimeUnit.SECONDS)).isTrue();
    assertThat(process.exitValue()).as(Files.readString(folder.resolve("log"))).isZero();
    return NativeLibrary.open(library.toString()).orElseThrow();
  }

  private static List<Object> rows(MatrixEngine engine, int n) throws IOException {
    SortedSet<Integer> wanted = new TreeSet<>(List.of(0, 5, n - 1));
    List<Object> all = new ArrayList<>();
    engine.reopen(
        SEED,
        n,
        wanted,
        new MatrixEngine.Rows() {
          @Override
          public void roots(List<Bytes32> rowRoots) {
            all.add(rowRoots);
          }

          @Override
          public void row(int number, int[] entries) {
            all.add(number + ": " + Arrays.toString(entries));
          }
        });
    return all;
  }

  @Test
  void cublasGivesTheBitsOfPlainJavaOrIsRefused(@TempDir Path folder) throws Exception {
    NativeLibrary driver = emulated(folder);
    Supplier<MatrixEngine> open =
        () ->
            Engines.withCublas(new Cuda(driver, (_, _) -> new byte[1], 0, Cuda.Path.INT8), driver);
    try (MatrixEngine java = new JavaEngine();
        MatrixEngine card = open.get()) {
      assertThat(card.isTuned()).isTrue();
      assertThat(rows(card, 192)).isEqualTo(rows(java, 192));
      EnginesAgreeTest.multipliesForJobs(card);
    }
    assertThat(driver.call("emulateWrongProducts", 1)).isZero();
    assertThatThrownBy(open::get).hasMessageContaining("wrong product");
    assertThat(driver.call("emulateInitError", 802)).isZero();
    assertFallbackIsReported(open);
  }

  private static void assertFallbackIsReported(Supplier<MatrixEngine> notReady) {
    List<String> warnings = new ArrayList<>();
    Function<String, MatrixEngine> open =
        name -> name.startsWith("cu") ? notReady.get() : new JavaEngine();
    Engines.best(open, false, () -> false, warnings::add).close();
    assertThat(warnings).as("a machine without NVIDIA's driver").isEmpty();
    Engines.best(open, true, () -> false, warnings::add).close();
    assertThat(warnings)
        .hasSize(2)
        .allSatisfy(warning -> assertThat(warning).contains("cuInit answered 802", "ready state"));
  }

  @Test
  void tensorCoresGiveTheBitsOfPlainJava(@TempDir Path folder) throws Exception {
    NativeLibrary driver = emulated(folder);
    for (Cuda.Path path : Cuda.Path.values()) {
      try (MatrixEngine java = new JavaEngine();
          MatrixEngine card = new DeviceEngine(new Cuda(driver, (_, _) -> new byte[1], 0, path))) {
        assertThat(card.describe()).startsWith("Emulated card through CUDA");
        for (int n : new int[] {64, 192}) { // a tile's quarter; two tiles, the second half empty
          assertThat(card.round(SEED, n)).as(path + " " + n).isEqualTo(java.round(SEED, n));
          assertThat(rows(card, n)).isEqualTo(rows(java, n));
        }
        EnginesAgreeTest.multipliesForJobs(card);
        try (MatrixEngine.FilledMemory one = java.fill(SEED, 64);
            MatrixEngine.FilledMemory other = card.fill(SEED, 64)) {
          assertThat(other.root()).isEqualTo(one.root());
        }
        assertThatThrownBy(() -> card.fill(SEED, 64 * 1_024))
            .isInstanceOf(EngineException.class)
            .hasMessageContaining("out of memory");
      }
    }
  }
}
