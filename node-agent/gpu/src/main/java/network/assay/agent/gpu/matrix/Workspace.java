package network.assay.agent.gpu.matrix;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import network.assay.agent.gpu.matrix.Accelerator.Buffer;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.work.MatrixRoots;

/**
 * The GPU buffers for multiplying n × n matrices. The product is computed a group of rows at a
 * time, to leave room for the memory that a GPU challenge fills. At n = 16,384, the buffers take
 * just under 1 GiB with 2-byte operands.
 *
 * @param panel the number of product rows in one group
 * @param chunks a Merkle tree for each row of the current group
 * @param rows the Merkle tree of all rows
 */
record Workspace(
    int n,
    int panel,
    Buffer seed,
    Buffer keys,
    Buffer a,
    Buffer b,
    Buffer c,
    DeviceTree chunks,
    DeviceTree rows) {

  /** The height in rows of the tiles that the kernels compute. */
  static final int ROWS_MIN = 64;

  private static final long PANEL_BYTES = 256L << 20;

  static Workspace allocate(Accelerator card, int n) {
    int fits = (int) (PANEL_BYTES / Integer.BYTES / n) / ROWS_MIN * ROWS_MIN;
    int panel = Math.clamp(fits, ROWS_MIN, n);
    long rowBytes = (long) n * card.operandBytes();
    List<Buffer> taken = new ArrayList<>();
    LongFunction<Buffer> take =
        bytes -> {
          taken.add(card.allocate(bytes));
          return taken.getLast();
        };
    try {
      return new Workspace(
          n,
          panel,
          take.apply(Bytes32.SIZE),
          take.apply((long) n * Bytes32.SIZE),
          take.apply(panel * rowBytes),
          take.apply(n * rowBytes),
          take.apply((long) panel * n * Integer.BYTES),
          DeviceTree.of(card, panel, n / MatrixRoots.CHUNK_ENTRIES, take),
          DeviceTree.of(card, 1, n, take));
    } catch (EngineException e) {
      taken.forEach(card::release);
      throw e;
    }
  }

  void release() {
    for (Buffer buffer : List.of(seed, keys, a, b, c)) {
      chunks.card().release(buffer);
    }
    chunks.release();
    rows.release();
  }
}
