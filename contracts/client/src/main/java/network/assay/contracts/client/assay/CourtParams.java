package network.assay.contracts.client.assay;

import java.math.BigInteger;
import network.assay.contracts.bindings.abi.Structs;

/**
 * The DisputeCourt's parameters, fixed at deployment (see IDisputeCourt.Params). Amounts are in
 * token base units. {@code draw} holds the parameters of the PanelDraw contract.
 */
public record CourtParams(
    long answerWindowS,
    long voteWindowS,
    long graceS,
    int demandsMax,
    BigInteger demandBondMin,
    long demandBondBps,
    BigInteger challengeBondMin,
    long challengeBondBps,
    long forfeitBps,
    BigInteger forfeitMax,
    BigInteger rewardMax,
    BigInteger panelDeposit,
    BigInteger panelPenalty,
    DrawParams draw) {
  /** Returns parameters for development networks, with windows of a minute or less. */
  public static CourtParams development() {
    return new CourtParams(
        30,
        60,
        10,
        5,
        dollars(1),
        2_000,
        dollars(2),
        1_000,
        5_000,
        dollars(10),
        dollars(10),
        dollars(5),
        dollars(3),
        DrawParams.development());
  }

  /** Returns a copy in which appointed panel members may vote without a deposit. */
  public CourtParams withoutDeposit() {
    return with(voteWindowS, BigInteger.ZERO, draw);
  }

  static CourtParams of(Structs.DisputeCourtParams p, DrawParams draw) {
    return new CourtParams(
        p.answerWindowS(),
        p.voteWindowS(),
        p.graceS(),
        p.demandsMax(),
        p.demandBondMin(),
        p.demandBondBps(),
        p.challengeBondMin(),
        p.challengeBondBps(),
        p.forfeitBps(),
        p.forfeitMax(),
        p.rewardMax(),
        p.panelDeposit(),
        p.panelPenalty(),
        draw);
  }

  public CourtParams withDraw(DrawParams other) {
    return with(voteWindowS, panelDeposit, other);
  }

  public CourtParams votingFor(long windowS) {
    return with(windowS, panelDeposit, draw);
  }

  private CourtParams with(long newVoteWindowS, BigInteger newPanelDeposit, DrawParams newDraw) {
    return new CourtParams(
        answerWindowS,
        newVoteWindowS,
        graceS,
        demandsMax,
        demandBondMin,
        demandBondBps,
        challengeBondMin,
        challengeBondBps,
        forfeitBps,
        forfeitMax,
        rewardMax,
        newPanelDeposit,
        panelPenalty,
        newDraw);
  }

  private static BigInteger dollars(long count) {
    return BigInteger.valueOf(count * 1_000_000);
  }

  /** Returns how many seconds a dispute can continue after the challenge window has ended. */
  public long disputeS() {
    return Math.max(answerWindowS, voteWindowS) + graceS;
  }
}
