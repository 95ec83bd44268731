package network.assay.oracle.replay;

import network.assay.oracle.verify.work.MixedRows;
import network.assay.oracle.verify.work.Pooling;

/**
 * What the model computed for one passage.
 *
 * <p>Arrays are shared, not copied: treat them as read-only.
 *
 * @param tokenIds the tokens fed in, [CLS] first and [SEP] last; 2..256 of them
 * @param rows what is committed of the last layer's output, [tokens][hidden width], finite ({@link
 *     MixedRows})
 * @param embedding mean over all tokens, L2-normalised ({@link Pooling})
 */
// A record of arrays: nobody compares two of these with equals, and copying 256 × 384 numbers at
// every read would hurt.
@SuppressWarnings("ArrayRecordComponent")
public record Activations(int[] tokenIds, float[][] rows, float[] embedding) {

  /** Refuses a number of rows that is not the number of tokens. */
  public Activations {
    if (tokenIds.length != rows.length) {
      throw new IllegalArgumentException(
          "expected one row for each of the "
              + tokenIds.length
              + " tokens, got "
              + rows.length
              + " rows");
    }
  }

  /** From the last layer's output, [tokens][hidden width]. */
  static Activations of(int[] tokenIds, float[][] lastHidden) {
    return new Activations(tokenIds, MixedRows.of(lastHidden), Pooling.embedding(lastHidden));
  }
}
