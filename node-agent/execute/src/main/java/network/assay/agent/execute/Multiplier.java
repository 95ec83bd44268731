package network.assay.agent.execute;

import java.util.SortedSet;
import network.assay.contracts.protocol.matrix.Operands;

/** Multiplies matrices of small integers exactly, so all implementations give the same result. */
public interface Multiplier {

  /**
   * Returns a lower bound on this machine's scalar multiplications per second. The agent declines
   * work that would exceed its run window at this rate.
   */
  long productsPerS();

  default boolean usesGpu() {
    return false;
  }

  /**
   * Computes rows of C = A·B and passes them to the sink in ascending order. Interruptible.
   *
   * @param rows the indexes of the rows to compute, from 0 to n − 1
   */
  void rows(Operands operands, SortedSet<Integer> rows, RowSink sink) throws InterruptedException;

  @FunctionalInterface
  interface RowSink {
    void accept(int row, int[] entries);
  }
}
