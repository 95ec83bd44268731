package network.assay.agent.gpu.matrix;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.challenge.MemoryFill;
import network.assay.contracts.protocol.matrix.Operands;
import network.assay.contracts.protocol.work.MatrixRoots;

/**
 * Base class of the matrix engines that run on the agent's CPU. Subclasses implement the
 * multiplication. To save memory, a round keeps the Merkle leaves of the n × n product (n²/2 bytes)
 * instead of its entries (4·n² bytes).
 */
public abstract class CpuEngine implements MatrixEngine {
  /**
   * Receives a piece of a row of the product matrix, from any thread. {@code place} is the row's
   * index in the list of requested rows.
   */
  interface Pieces {
    void take(int place, int column, int[] entries);
  }

  CpuEngine() {}

  /**
   * Computes the given rows of the matrix product and passes them to {@code pieces}, in parts whose
   * length is a multiple of 64 entries.
   */
  abstract void product(Operands operands, List<Integer> rows, Pieces pieces);

  @Override
  public boolean isCard() {
    return false;
  }

  @Override
  public long memoryBytes() {
    return Runtime.getRuntime().maxMemory();
  }

  @Override
  public Bytes32 round(Bytes32 seed, int n) {
    return MatrixRoots.round(rowRoots(seed, n)).root();
  }

  @Override
  public int[][] multiply(Operands operands, List<Integer> wanted) {
    int[][] whole = new int[wanted.size()][operands.n()];
    product(
        operands,
        wanted,
        (place, column, entries) ->
            System.arraycopy(entries, 0, whole[place], column, entries.length));
    return whole;
  }

  private List<Bytes32> rowRoots(Bytes32 seed, int n) {
    Bytes32[][] leaves = new Bytes32[n][n / MatrixRoots.CHUNK_ENTRIES];
    List<Integer> all = IntStream.range(0, n).boxed().toList();
    product(
        Operands.of(seed, n),
        all,
        (row, column, entries) -> {
          for (int at = 0; at < entries.length; at += MatrixRoots.CHUNK_ENTRIES) {
            leaves[row][(column + at) / MatrixRoots.CHUNK_ENTRIES] = leaf(entries, at);
          }
        });
    return rootsOf(Arrays.stream(leaves)).toList();
  }

  Stream<Bytes32> rootsOf(Stream<Bytes32[]> leaves) {
    return leaves.map(row -> Merkle.root(List.of(row)));
  }

  @Override
  public void multiplyOnly(int n) {
    product(Operands.of(Bytes32.ZERO, n), IntStream.range(0, n).boxed().toList(), (_, _, _) -> {});
  }

  @Override
  public void reopen(Bytes32 seed, int n, SortedSet<Integer> wanted, Rows rows) throws IOException {
    rows.roots(rowRoots(seed, n));
    List<Integer> numbers = List.copyOf(wanted);
    int[][] whole = multiply(Operands.of(seed, n), numbers);
    for (int i = 0; i < whole.length; i++) {
      rows.row(numbers.get(i), whole[i]);
    }
  }

  /** Returns the Merkle leaf of the 64 entries that start at {@code from}. */
  private static Bytes32 leaf(int[] entries, int from) {
    byte[] chunk = new byte[MatrixRoots.CHUNK_ENTRIES * Integer.BYTES];
    ByteBuffer.wrap(chunk).asIntBuffer().put(entries, from, MatrixRoots.CHUNK_ENTRIES);
    return Merkle.leaf(chunk);
  }

  @Override
  public FilledMemory fill(Bytes32 seed, long width) {
    long bytes = MemoryFill.bytes(width);
    if (bytes > Math.min(memoryBytes() / 2, Integer.MAX_VALUE - 8)) {
      throw new EngineException(
          ("A memory fill of %s bytes exceeds 2 GiB or half of the heap. Increase the"
                  + " heap, or use a GPU.")
              .formatted(bytes));
    }
    return new Heap(seed, width, new byte[(int) bytes]);
  }

  private static final class Heap implements FilledMemory {
    private final byte[] labels;
    private final Merkle.Tree tree;

    Heap(Bytes32 seed, long width, byte[] labels) {
      this.labels = labels;
      Bytes32 key = MemoryFill.key(seed);
      int count = labels.length / MemoryFill.LABEL_BYTES;
      for (int i = 0; i < count; i++) {
        long[] parents = MemoryFill.parents(key, i, width);
        byte[] theirs = new byte[parents.length * MemoryFill.LABEL_BYTES];
        for (int p = 0; p < parents.length; p++) {
          copy(labels, (int) parents[p], theirs, p);
        }
        copy(MemoryFill.label(key, i, theirs), 0, labels, i);
      }
      List<Bytes32> leaves = new ArrayList<>();
      for (int chunk = 0; chunk < count / MemoryFill.CHUNK_LABELS; chunk++) {
        leaves.add(Merkle.leaf(chunk(chunk)));
      }
      tree = Merkle.tree(leaves);
    }

    private static void copy(byte[] from, int label, byte[] to, int at) {
      int size = MemoryFill.LABEL_BYTES;
      System.arraycopy(from, label * size, to, at * size, size);
    }

    @Override
    public Bytes32 root() {
      return tree.root();
    }

    @Override
    public byte[] chunk(long number) {
      int from = Math.toIntExact(number * MemoryFill.CHUNK_BYTES);
      return Arrays.copyOfRange(labels, from, from + MemoryFill.CHUNK_BYTES);
    }

    @Override
    public List<Bytes32> path(long number) {
      return tree.path(Math.toIntExact(number));
    }

    @Override
    public void close() {
      // Nothing to release: the garbage collector frees the array.
    }
  }
}
