package network.assay.agent.gpu.matrix;

import java.io.IOException;
import java.util.List;
import java.util.SortedSet;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.matrix.Operands;

/**
 * Computes rounds of matrix work on a GPU or CPU (docs/PROTOCOL.md §9). All engines give identical
 * results, because the entries are exact integers.
 *
 * <p>Methods are not thread-safe unless their comment states otherwise. A device failure, such as
 * exhausted memory or a lost GPU, throws an {@link EngineException} that explains what to do.
 */
public interface MatrixEngine extends AutoCloseable {

  /** Returns one line for display that names the device and the API that drives it. */
  String describe();

  /**
   * Returns whether multiplication uses an optimized library. Calibration of a GPU class needs one:
   * otherwise a weaker GPU with faster code could match the class's timings.
   */
  boolean isTuned();

  /** Runs one n × n multiplication without hashing the product, for benchmarks. */
  void multiplyOnly(int n);

  /** Computes one round of n × n matrices and returns its Merkle root. Keeps no results. */
  Bytes32 round(Bytes32 seed, int n);

  /**
   * Recomputes a round, so that its sampled rows can be sent with their Merkle proofs.
   *
   * @param wanted the row indices, each below n
   * @param rows receives the roots of all n rows, then the wanted rows in ascending order
   */
  void reopen(Bytes32 seed, int n, SortedSet<Integer> wanted, Rows rows) throws IOException;

  /**
   * Computes rows of C = A·B for arbitrary operands. This method is thread-safe.
   *
   * @param wanted ascending row indices, each below n; the rows must fit into memory together
   * @return the entries of each requested row
   */
  int[][] multiply(Operands operands, List<Integer> wanted);

  /**
   * Fills the device's memory with labels, which are pseudorandom values derived from the seed.
   *
   * @param width labels per layer; see {@link
   *     network.assay.contracts.protocol.challenge.MemoryFill}
   */
  FilledMemory fill(Bytes32 seed, long width);

  /** Returns true for a GPU with its own memory, and false for the CPU. */
  boolean isCard();

  /** Returns the device's memory in bytes as its driver reports it, or the maximum Java heap. */
  long memoryBytes();

  /** Frees the memory that is cached between rounds. This method is thread-safe. */
  default void rest() {}

  @Override
  void close();

  /** Receives the row roots and the requested rows of a recomputed round. */
  interface Rows {
    void roots(List<Bytes32> rowRoots) throws IOException;

    /** Receives the n entries of one requested row. */
    void row(int number, int[] entries) throws IOException;
  }

  /** Memory that stays filled until it is closed. */
  interface FilledMemory extends AutoCloseable {
    Bytes32 root();

    byte[] chunk(long number);

    /** Returns the Merkle path from a chunk's leaf up to the root. */
    List<Bytes32> path(long number);

    @Override
    void close();
  }
}
