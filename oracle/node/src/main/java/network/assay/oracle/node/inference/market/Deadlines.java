package network.assay.oracle.node.inference.market;

import network.assay.contracts.client.assay.InferenceState;

/**
 * When an oracle acts on a window, in chain time.
 *
 * @param blockS the chain's average block interval
 */
public record Deadlines(long holdS, long blockS) {
  /** A transaction is expected on chain within this many blocks. */
  private static final long INCLUSION_BLOCKS = 6;

  /** How often an uncommitted window is looked up on chain. */
  public long pollS() {
    return Math.max(1, holdS / 8);
  }

  /** How often something that may wait for hours is tried again. */
  public long retryS() {
    return Math.max(1, holdS / 60);
  }

  /** How long a device may take to open a sample before its silence counts against it. */
  public long openingS() {
    return holdS / 3;
  }

  /** How long before a deadline a transaction is sent. */
  public long marginS() {
    return Math.min(holdS / 2, Math.max(holdS / 3, INCLUSION_BLOCKS * blockS));
  }

  /** The market of release 0.2.0 accepts a demand only during the first, unextended hold. */
  public long demandUntilS(InferenceState.Window window) {
    return window.committedAt() + holdS;
  }

  /** When an oracle with unfinished audits sends its demand. */
  public long demandAtS(InferenceState.Window window) {
    return demandUntilS(window) - marginS();
  }

  /** A failure still counts between the hold's end and the release, so oracles stay for a while. */
  public long abandonAtS(InferenceState.Window window) {
    return window.holdUntil() + holdS;
  }
}
