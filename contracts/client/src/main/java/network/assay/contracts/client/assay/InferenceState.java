package network.assay.contracts.client.assay;

import java.math.BigInteger;
import network.assay.contracts.protocol.Bytes32;

/** What the InferenceMarket stores. Times are chain time. */
public final class InferenceState {
  private InferenceState() {}

  /** The life of a session or a window. An open window is one whose pay is held. */
  public enum Phase {
    NONE,
    OPEN,
    CLOSED
  }

  /**
   * A provider's standing.
   *
   * @param reserve prepaid penalties, or earnings that the market of 0.2.0 held back
   * @param reserveTarget released pay goes into the reserve until it is this large; zero after
   *     0.2.0
   * @param debt forfeits that the next releases must pay
   */
  public record Account(
      boolean bonded,
      BigInteger reserve,
      BigInteger reserveTarget,
      BigInteger debt,
      long windowsHeld,
      long suspendedUntil) {
    /** Whether sessions can be opened with this provider. */
    public boolean sellsAt(long nowS) {
      return bonded && nowS > suspendedUntil;
    }

    /** Whether the bond covers the debt. The market of release 0.2.0 does not ask. */
    public boolean isSolvent(InferenceParams params) {
      return !params.clears() || (bonded && debt.compareTo(params.bond()) <= 0);
    }
  }

  /**
   * A session.
   *
   * @param endsAt no request is served later; the session can be closed noticeS afterwards
   * @param balance what is left of the budget
   * @param charged what committed windows have taken
   */
  public record Session(
      Phase phase, long epoch, long endsAt, BigInteger balance, BigInteger charged) {}

  /**
   * A committed window.
   *
   * @param holdUntil the pay can be released afterwards
   * @param pay what is held for the provider, after forfeits
   * @param reserve the cover, which sets the audit rate and caps a forfeit
   */
  public record Window(
      Phase phase,
      long committedAt,
      long holdUntil,
      BigInteger pay,
      BigInteger reserve,
      Bytes32 certificateHash) {}

  /** An oracle's demand that the responses which its seed selects be opened to the committee. */
  public record Demand(Bytes32 seed, long answerUntil) {}
}
