package network.assay.agent.runtime;

import java.util.Arrays;
import network.assay.agent.execute.WorkloadRuntime.UnitWork;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.work.EmbeddingLeaves;

/**
 * Encodes the Merkle leaves of one passage of an embeddings job for storage: a work leaf for each
 * token, and a result leaf with the embedding ({@link EmbeddingLeaves}).
 */
public final class Leaves {
  private static final int WORK_HEADER = 8;
  private static final int RESULT_HEADER = 4;

  private Leaves() {}

  /** Concatenates the work leaves of a passage's tokens, each {@link #workLeafBytes} bytes long. */
  public static byte[] work(UnitWork unit) {
    Bytes out = Bytes.start();
    for (int token = 0; token < unit.rows().length; token++) {
      out.raw(EmbeddingLeaves.work(unit.unit(), token, unit.rows()[token]));
    }
    return out.toArray();
  }

  public static byte[] result(UnitWork unit) {
    return EmbeddingLeaves.result(unit.unit(), unit.embedding());
  }

  static int workLeafBytes(int dim) {
    return WORK_HEADER + Float.BYTES * dim;
  }

  static int dim(byte[] resultLeaf) {
    return (resultLeaf.length - RESULT_HEADER) / Float.BYTES;
  }

  /** Returns the embedding vector in a result leaf, as the bytes of the unencrypted result. */
  static byte[] vector(byte[] resultLeaf) {
    return Arrays.copyOfRange(resultLeaf, RESULT_HEADER, resultLeaf.length);
  }
}
