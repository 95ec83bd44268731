package network.assay.agent.gpu.matrix;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import network.assay.agent.gpu.matrix.Accelerator.Buffer;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.challenge.MemoryFill;
import network.assay.contracts.protocol.matrix.Operands;
import network.assay.contracts.protocol.work.OperandGenerator.Matrix;

/** Runs matrix rounds and memory fills on a GPU. Only each round's 32-byte root is copied back. */
public final class DeviceEngine implements MatrixEngine {
  /** The ids of the two input matrices. A row's pseudorandom entries depend on its matrix's id. */
  private static final int A = 0;

  private static final int B_TRANSPOSED = 1;

  private final Accelerator card;
  private final Lock turn = new ReentrantLock(true);
  private Optional<Workspace> workspace = Optional.empty();

  /** The operands whose matrix B is still on the GPU, so that {@link #multiply} can reuse it. */
  private Optional<Operands> right = Optional.empty();

  DeviceEngine(Accelerator card) {
    this.card = card;
  }

  @Override
  public String describe() {
    return card.describe();
  }

  @Override
  public boolean isCard() {
    return card.isCard();
  }

  @Override
  public long memoryBytes() {
    return card.memoryBytes();
  }

  private Workspace workspace(int n) {
    if (workspace.isPresent() && workspace.get().n() == n) {
      return workspace.get();
    }
    rest();
    Workspace made = Workspace.allocate(card, n);
    workspace = Optional.of(made);
    return made;
  }

  @Override
  public Bytes32 round(Bytes32 seed, int n) {
    return compute(seed, n).rows().root();
  }

  @Override
  public boolean isTuned() {
    return card.isTuned();
  }

  @Override
  public void multiplyOnly(int n) {
    Workspace at = workspace(n);
    for (int first = 0; first < n; first += at.panel()) {
      card.multiply(at.a(), at.b(), at.c(), Math.min(at.panel(), n - first), n);
    }
    int[] _ = row(at, 0); // waits for the kernels to finish
  }

  @Override
  public int[][] multiply(Operands operands, List<Integer> wanted) {
    turn.lock();
    try {
      Workspace at = workspace(operands.n());
      if (right.filter(operands::equals).isEmpty()) {
        right = Optional.empty();
        load(at, operands, Matrix.B_TRANSPOSED, numbers(0, at.n()), at.b());
        right = Optional.of(operands);
      }
      int[][] entries = new int[wanted.size()][];
      for (int from = 0; from < entries.length; from += at.panel()) {
        List<Integer> some = wanted.subList(from, Math.min(entries.length, from + at.panel()));
        load(at, operands, Matrix.A, some, at.a());
        int tiles = Math.ceilDiv(some.size(), Workspace.ROWS_MIN);
        card.multiply(at.a(), at.b(), at.c(), tiles * Workspace.ROWS_MIN, at.n());
        for (int i = 0; i < some.size(); i++) {
          entries[from + i] = row(at, i);
        }
      }
      return entries;
    } finally {
      turn.unlock();
    }
  }

  private static List<Integer> numbers(int from, int to) {
    return IntStream.range(from, to).boxed().toList();
  }

  /**
   * Loads matrix rows into a buffer. If the operands have a seed, the GPU generates the rows from
   * that seed. Otherwise the rows are uploaded.
   */
  private void load(Workspace at, Operands operands, Matrix matrix, List<Integer> rows, Buffer to) {
    Optional<Bytes32> seed = operands.seed();
    if (seed.isEmpty()) {
      card.write(to, sent(operands, matrix, rows));
      return;
    }
    int number = matrix == Matrix.A ? A : B_TRANSPOSED;
    card.write(at.seed(), seed.get().toArray());
    if (rows.getLast() - rows.getFirst() == rows.size() - 1) {
      operands(at, number, rows.getFirst(), rows.size(), to);
      return;
    }
    for (int i = 0; i < rows.size(); i++) {
      card.run("row_keys", 1, at.seed(), number, rows.get(i), 1, at.keys(), i);
    }
    expand(at, rows.size(), to);
  }

  /** Encodes rows as signed bytes, or as bf16 (the upper 16 bits of a float). */
  private byte[] sent(Operands operands, Matrix matrix, List<Integer> rows) {
    int each = card.operandBytes();
    ByteBuffer bytes =
        ByteBuffer.allocate(Math.toIntExact((long) rows.size() * operands.n() * each))
            .order(ByteOrder.LITTLE_ENDIAN);
    for (int row : rows) {
      for (int operand : Operands.unpacked(operands.row(matrix, row))) {
        if (each == 1) {
          bytes.put((byte) operand);
        } else {
          bytes.putShort((short) (Float.floatToRawIntBits(operand) >>> 16));
        }
      }
    }
    return bytes.array();
  }

  /** Computes a round's product. Matrix B and the rows' Merkle tree stay in the workspace. */
  private Workspace compute(Bytes32 seed, int n) {
    right = Optional.empty();
    Workspace at = workspace(n);
    card.write(at.seed(), seed.toArray());
    operands(at, B_TRANSPOSED, 0, n, at.b());
    for (int first = 0; first < n; first += at.panel()) {
      int rows = Math.min(at.panel(), n - first);
      operands(at, A, first, rows, at.a());
      card.multiply(at.a(), at.b(), at.c(), rows, n);
      DeviceTree chunks = at.chunks();
      long perRow = chunks.counts().getFirst();
      card.run(
          "chunk_leaves",
          rows * perRow,
          at.c(),
          rows * perRow,
          perRow,
          chunks.stride(),
          chunks.hashes());
      chunks.grow(rows);
      card.run(
          "gather_roots",
          rows,
          chunks.hashes(),
          (long) rows,
          chunks.stride(),
          chunks.rootAt(),
          at.rows().hashes(),
          (long) first);
    }
    at.rows().grow(1);
    return at;
  }

  private void operands(Workspace at, int matrix, int first, int rows, Buffer to) {
    card.run("row_keys", rows, at.seed(), matrix, first, rows, at.keys(), 0);
    expand(at, rows, to);
  }

  private void expand(Workspace at, int rows, Buffer to) {
    card.run(card.operands(), (long) rows * (at.n() / 64), at.keys(), rows, at.n(), to);
  }

  @Override
  public void reopen(Bytes32 seed, int n, SortedSet<Integer> wanted, Rows rows) throws IOException {
    Workspace at = compute(seed, n);
    rows.roots(at.rows().read(0, n));
    List<Integer> numbers = List.copyOf(wanted);
    for (int from = 0; from < numbers.size(); from += Workspace.ROWS_MIN) {
      List<Integer> some =
          numbers.subList(from, Math.min(from + Workspace.ROWS_MIN, numbers.size()));
      multiply(at, some);
      for (int i = 0; i < some.size(); i++) {
        rows.row(some.get(i), row(at, i));
      }
    }
  }

  /** Computes up to 64 given rows of the product. Matrix B must already be in the workspace. */
  private void multiply(Workspace at, List<Integer> numbers) {
    for (int i = 0; i < numbers.size(); i++) {
      card.run("row_keys", 1, at.seed(), A, numbers.get(i), 1, at.keys(), i);
    }
    expand(at, numbers.size(), at.a());
    card.multiply(at.a(), at.b(), at.c(), Workspace.ROWS_MIN, at.n());
  }

  private int[] row(Workspace at, int number) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment bytes = arena.allocate((long) at.n() * Integer.BYTES, Integer.BYTES);
      card.read(at.c(), number * bytes.byteSize(), bytes);
      return bytes.toArray(ValueLayout.JAVA_INT);
    }
  }

  @Override
  public FilledMemory fill(Bytes32 seed, long width) {
    return DeviceMemory.fill(card, MemoryFill.key(seed), width);
  }

  @Override
  public void rest() {
    turn.lock();
    try {
      workspace.ifPresent(Workspace::release);
      workspace = Optional.empty();
      right = Optional.empty();
    } finally {
      turn.unlock();
    }
  }

  @Override
  public void close() {
    rest();
    card.close();
  }
}
