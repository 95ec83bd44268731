package network.assay.oracle.replay;

import network.assay.oracle.verify.work.MixedRows;
import network.assay.oracle.verify.work.Pooling;

/**
 * The embedding model's outputs for one passage.
 *
 * <p>Arrays are shared, not copied: treat them as read-only.
 *
 * @param tokenIds the 2 to 256 input tokens, with [CLS] first and [SEP] last
 * @param rows the {@link MixedRows} that a provider commits to, [tokens][hidden width], all finite
 * @param embedding the mean over all tokens, L2-normalised ({@link Pooling})
 */
// Arrays are safe here because equals is never used, and copying 256 × 384 numbers on every read
// would be slow.
@SuppressWarnings("ArrayRecordComponent")
public record Activations(int[] tokenIds, float[][] rows, float[] embedding) {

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

  /** Derives the activations from the last layer's output, [tokens][hidden width]. */
  static Activations of(int[] tokenIds, float[][] lastHidden) {
    return new Activations(tokenIds, MixedRows.of(lastHidden), Pooling.embedding(lastHidden));
  }
}
