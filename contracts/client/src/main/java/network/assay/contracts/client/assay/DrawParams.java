package network.assay.contracts.client.assay;

/**
 * The parameters for randomly selecting appeal panels, fixed at deployment (see IPanelDraw.Params).
 *
 * @param size the number of panel members, 1 to 31
 * @param delayBlocks the number of blocks from a challenge to the block that supplies the
 *     randomness. This delay must be far shorter than half of the court's voteWindowS.
 * @param ageS how long a candidate must have held its stake, in seconds
 * @param randao whether to use the beacon chain's RANDAO from block headers instead of block hashes
 */
public record DrawParams(int size, long delayBlocks, long ageS, boolean randao) {
  /** Returns parameters for a private chain whose validators are known. */
  public static DrawParams development() {
    return new DrawParams(3, 2, 10, false);
  }
}
