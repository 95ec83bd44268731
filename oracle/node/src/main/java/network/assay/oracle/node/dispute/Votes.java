package network.assay.oracle.node.dispute;

import java.math.BigInteger;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.DisputeCalls.Shown;
import network.assay.contracts.client.assay.PanelCalls;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.PanelVote;
import network.assay.contracts.protocol.VerdictCode;

/** Builds a panel member's vote, for the node and for {@code assay oracle panel}. */
public final class Votes {
  private Votes() {}

  /**
   * Signs a vote and returns its transaction, which any account may send. {@code member} is the
   * key's index in the panel.
   */
  public static TxIntent intent(
      String id,
      AssayContracts contracts,
      Shown shown,
      PanelVote vote,
      int member,
      EcdsaSigner key) {
    PanelCalls panel = contracts.panel();
    return panel.vote(id, shown, vote, member, key.sign(vote.digest(panel.domain())));
  }

  /**
   * Converts the verifier's amount to the amount in a vote. For a metered job, the verifier counts
   * the cumulative payment, but the DisputeCourt counts only the amount that the last verdict
   * added.
   */
  public static BigInteger paid(AssayContracts contracts, Shown shown, BigInteger cumulative) {
    return JobIds.isMetered(shown.jobId())
        ? cumulative
            .subtract(contracts.metered().job(shown.jobId()).paid())
            .add(shown.outcome().paid())
        : cumulative;
  }

  /**
   * Returns OK if {@code paid} equals {@link Shown#price()}, the most that a ruling may pay, and
   * PARTIAL otherwise.
   */
  public static VerdictCode paying(Shown shown, BigInteger paid) {
    return paid.equals(shown.price()) ? VerdictCode.OK : VerdictCode.PARTIAL;
  }
}
