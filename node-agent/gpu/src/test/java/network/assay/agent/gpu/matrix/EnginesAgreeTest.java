package network.assay.agent.gpu.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.challenge.MemoryFill;
import network.assay.contracts.protocol.matrix.Operands;
import network.assay.contracts.protocol.work.MatrixDraw;
import network.assay.contracts.protocol.work.OperandGenerator;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.work.gemm.GemmCheck;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Whatever computes, the bits are those of contracts/vectors/gemm.json, and an oracle takes them.
 */
@Tag("integration")
class EnginesAgreeTest {
  private static final Bytes32 SEED = Keccak.hashUtf8("engines");

  private static MatrixEngine openCl() {
    assumeFalse(
        OpenCl.devices().isEmpty(), "no OpenCL device: install pocl-opencl-icd for the processor");
    return new DeviceEngine(new OpenCl(OpenCl.devices().getFirst()));
  }

  private static void computesTheVectors(MatrixEngine engine) throws IOException {
    JsonNode work =
        new JsonMapper()
            .readTree(Files.readAllBytes(Path.of("../../contracts/vectors/gemm.json")))
            .get("work");
    Bytes32 seed = Bytes32.fromHex(work.get("seed").asString());
    List<String> roots = new ArrayList<>();
    for (int round = 0; round < work.get("roundRoots").size(); round++) {
      Bytes32 root = engine.round(seed, work.get("n").asInt());
      roots.add(root.hex());
      seed = OperandGenerator.nextSeed(root);
    }
    assertThat(roots)
        .isEqualTo(work.get("roundRoots").valueStream().map(JsonNode::asString).toList());
  }

  private static void anOracleTakesTheOpening(MatrixEngine engine, int n) throws IOException {
    MatrixProver prover = MatrixProver.prove(engine, SEED, n, 4);
    WorkCommit commit =
        new WorkCommit(
            7,
            Address.ZERO,
            Bytes32.ZERO,
            SEED,
            4,
            n,
            Bytes32.ZERO,
            prover.workRoot(),
            Bytes32.ZERO,
            Bytes32.ZERO,
            0);
    MatrixDraw draw = MatrixDraw.of(Keccak.hashUtf8("drawn"), 7, prover.workRoot(), 4, n);
    ByteArrayOutputStream opening = new ByteArrayOutputStream();
    prover.open(draw, new DataOutputStream(opening));
    assertThat(
            GemmCheck.check(
                commit,
                draw,
                new SplittableRandom(1),
                new ByteArrayInputStream(opening.toByteArray())))
        .isInstanceOf(Finding.Accepted.class);
  }

  @Test
  void plainJava() throws IOException {
    try (MatrixEngine engine = new JavaEngine()) {
      computesTheVectors(engine);
      anOracleTakesTheOpening(engine, 576); // two panels, the second of one chunk
    }
  }

  @Test
  void onnxRuntimeComputesTheSame() throws IOException {
    for (int panelBytes : new int[] {1 << 26, 576 * 128}) { // one panel; several, the last narrower
      try (MatrixEngine engine = new OnnxEngine(panelBytes)) {
        computesTheVectors(engine);
        anOracleTakesTheOpening(engine, 576);
        multipliesForJobs(engine);
      }
    }
  }

  @Test
  void onnxRuntimeIsExactForTheLargestOperands() {
    int n = 1_024;
    try (MatrixEngine engine = new OnnxEngine()) {
      for (int left : new int[] {0x00, 0xff}) {
        for (int right : new int[] {0x00, 0xff}) {
          byte[] packed = new byte[n * n];
          Arrays.fill(packed, 0, n * n / 2, (byte) left);
          Arrays.fill(packed, n * n / 2, n * n, (byte) right);
          assertThat(engine.multiply(Operands.given(packed, n), List.of(3))[0])
              .containsOnly(n * (left % 16 - 8) * (right % 16 - 8));
        }
      }
    }
  }

  @Test
  void openClComputesTheSame() throws IOException {
    try (MatrixEngine engine = openCl()) {
      computesTheVectors(engine);
      anOracleTakesTheOpening(engine, 576);
      anOracleTakesTheOpening(engine, 64);
    }
  }

  /** Of a seed and of somebody's own, rows from here and there. */
  static void multipliesForJobs(MatrixEngine engine) {
    SplittableRandom random = new SplittableRandom(5);
    for (int n : new int[] {64, 192}) {
      byte[] own = new byte[n * n];
      random.nextBytes(own);
      for (Operands operands : List.of(Operands.of(SEED, n), Operands.given(own, n))) {
        List<Integer> wanted = List.of(0, 5, 6, n - 1);
        int[][] rows = engine.multiply(operands, wanted);
        for (int i = 0; i < rows.length; i++) {
          for (int j = 0; j < n; j++) {
            assertThat(rows[i][j]).isEqualTo(operands.entry(wanted.get(i), j));
          }
        }
      }
    }
  }

  @Test
  void jobsGetTheSameEntriesFromEveryEngine() {
    try (MatrixEngine engine = new JavaEngine()) {
      multipliesForJobs(engine);
    }
    try (MatrixEngine engine = openCl()) {
      multipliesForJobs(engine);
    }
  }

  /** The vector of docs/PROTOCOL.md, 17. */
  @Test
  void filledMemoryIsTheSameEverywhere() {
    long width = 128;
    try (MatrixEngine java = new JavaEngine();
        MatrixEngine.FilledMemory one = java.fill(SEED, width)) {
      isAMemory(one, width);
      try (MatrixEngine card = openCl();
          MatrixEngine.FilledMemory other = card.fill(SEED, width)) {
        assertThat(other.root()).isEqualTo(one.root());
        isAMemory(other, width);
      }
    }
  }

  private static void isAMemory(MatrixEngine.FilledMemory memory, long width) {
    long chunks = MemoryFill.chunks(width);
    for (long chunk : new long[] {0, 1, chunks / 2, chunks - 1}) {
      Bytes32 leaf = Merkle.leaf(memory.chunk(chunk));
      assertThat(Merkle.verify(leaf, chunk, chunks, memory.path(chunk), memory.root())).isTrue();
    }
  }
}
