package network.assay.oracle.node.dispute;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.DisputeCalls.Shown;
import network.assay.contracts.client.assay.PanelCalls.Appeal;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.PanelVote;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.protocol.ResultComplaint;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.oracle.node.error.OracleProblem;
import network.assay.oracle.verify.receipt.ReportedJob;
import network.assay.oracle.verify.receipt.RevealedResult;

/**
 * Lists the appeals whose panel includes this node's key, and builds manual votes on them. A panel
 * member that does not vote loses stake.
 */
public final class ManualVotes {
  private final AssayContracts contracts;
  private final EcdsaSigner key;

  public ManualVotes(AssayContracts contracts, EcdsaSigner key) {
    this.contracts = contracts;
    this.key = key;
  }

  /**
   * This panel member's ruling on an appealed verdict.
   *
   * @param paid the provider's payment, in token base units
   */
  public record Ruling(
      Appeal appeal, Shown shown, VerdictCode verdict, BigInteger paid, String why) {
    /** Returns a ruling that upholds the committee's verdict. */
    static Ruling upheld(Appeal appeal, Shown shown, String why) {
      return new Ruling(appeal, shown, shown.verdict(), shown.outcome().paid(), why);
    }

    /** Returns a ruling with the given verdict that pays the provider nothing. */
    static Ruling unpaid(Appeal appeal, Shown shown, VerdictCode verdict, String why) {
      return new Ruling(appeal, shown, verdict, BigInteger.ZERO, why);
    }
  }

  /** Returns the open appeals whose panel includes this key, oldest first. */
  public List<Appeal> appeals() {
    return contracts.panel().recent().stream()
        .map(each -> contracts.panel().appeal(each, key.address()))
        .filter(Appeal::isOurs)
        .toList();
  }

  /**
   * Returns the job's case that awaits this key's vote. Throws {@link OracleProblem} if the key is
   * not on an open panel for the job, or has already voted.
   */
  public Appeal waiting(String job) {
    Appeal appeal =
        appeals().stream()
            .filter(each -> JobIds.text(each.challenge().jobId()).equals(job))
            .findFirst()
            .orElseThrow(() ->
                new OracleProblem(
                    "this key is on no open panel for this job: assay oracle panel ls lists its cases"));
    if (appeal.hasVoted()) {
      throw new OracleProblem("this key has voted on job " + job + " already");
    }
    return appeal;
  }

  public Shown shown(Appeal appeal) {
    return contracts.reported(appeal.challenge().jobId()).orElseThrow();
  }

  /**
   * Judges a complaint about a result, using the decryption secret published with the challenge.
   *
   * @param receipt the receipt as JSON; untrusted
   * @param sealed the encrypted result; untrusted
   * @throws OracleProblem if the evidence does not decide the case; the member must then not vote
   */
  public Ruling judge(Appeal appeal, ResultComplaint complaint, byte[] receipt, byte[] sealed) {
    Shown shown = shown(appeal);
    RevealedResult found =
        RevealedResult.of(verifiedReceipt(receipt, shown), sealed, complaint.secret());
    if (found.says() == RevealedResult.Says.OTHER_CIPHERTEXT) {
      throw new OracleProblem(
          found.why() + ": no vote without the bytes that the device committed to");
    }
    return found.says().isFraud()
        ? Ruling.unpaid(appeal, shown, VerdictCode.FRAUD, found.why())
        : Ruling.upheld(appeal, shown, found.why());
  }

  private Receipt verifiedReceipt(byte[] json, Shown shown) {
    try {
      Receipt receipt = Receipt.parse(json);
      Bytes32 committee = contracts.committee().epochDigest(contracts.epochOf(shown.jobId()));
      Optional<String> refusal =
          new ReportedJob(shown.jobId(), committee, shown.card(), shown.outcome()).refusal(receipt);
      if (refusal.isPresent()) {
        throw new OracleProblem("the receipt is not this job's: " + refusal.get());
      }
      return receipt;
    } catch (ProtocolException e) {
      throw new OracleProblem("the receipt cannot be read: " + e.getMessage(), e);
    }
  }

  /** Signs the vote and returns its transaction, which any account may send. */
  public TxIntent intent(Ruling ruling) {
    long jobId = ruling.shown().jobId();
    long number = ruling.appeal().last().number();
    PanelVote vote =
        new PanelVote(
            jobId, number, ruling.verdict().code(), ruling.paid(), Keccak.hashUtf8(ruling.why()));
    String id = "vote " + key.address() + " " + JobIds.text(jobId) + " " + number;
    return Votes.intent(id, contracts, ruling.shown(), vote, ruling.appeal().member(), key);
  }
}
