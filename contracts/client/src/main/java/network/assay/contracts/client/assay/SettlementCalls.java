package network.assay.contracts.client.assay;

import java.math.BigInteger;
import java.util.List;
import network.assay.contracts.bindings.abi.Bounds;
import network.assay.contracts.bindings.abi.SettlementAbi;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.JobCard;
import network.assay.contracts.protocol.JobOutcome;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.Report;

/** Calls the Settlement contract, which accepts reports, releases pay and slashes stake. */
public final class SettlementCalls {
  private static final int VERDICTS_BYTES_MAX = 256 * 53;
  private static final int CARDS_BYTES_MAX = 256 * JobCard.SIZE;
  private static final int SIGNATURES_BYTES_MAX = 64 * 31;

  private final ContractReader reader;
  private final Address contract;

  SettlementCalls(ContractReader reader, Address contract) {
    this.reader = reader;
    this.contract = contract;
  }

  /** An account's funds and locked stake that the Settlement contract holds. */
  public record Holding(BigInteger amount, BigInteger lock) {
    public boolean isZero() {
      return amount.signum() == 0 && lock.signum() == 0;
    }
  }

  /** Returns the funds and stake that {@code claim} would release now. */
  public Holding claimable(Address account) {
    var held = reader.read(contract, SettlementAbi.claimableOf(account));
    return new Holding(held.amount(), held.lock());
  }

  /** Returns the funds and stake that are held until their challenge window ends. */
  public Holding pending(Address account) {
    var held = reader.read(contract, SettlementAbi.pendingOf(account));
    return new Holding(held.amount(), held.lock());
  }

  /**
   * Submits a report, which applies its verdicts on chain.
   *
   * @param cards the job record for each verdict, in the same order. A verdict whose record is
   *     wrong is skipped, and an empty list skips all verdicts.
   */
  public TxIntent settle(
      String id, Report report, byte[] verdicts, List<JobCard> cards, QuorumSignatures quorum) {
    return TxIntent.call(
        id,
        contract,
        SettlementAbi.settle(
                report,
                verdicts,
                packed(cards),
                BigInteger.valueOf(quorum.bitmask()),
                quorum.signatures())
            .data());
  }

  private static byte[] packed(List<JobCard> cards) {
    Bytes all = Bytes.start();
    cards.forEach(card -> all.raw(card.pack()));
    return all.toArray();
  }

  public TxIntent claim(String id, Address account) {
    return TxIntent.call(id, contract, SettlementAbi.claim(account).data());
  }

  public TxIntent slash(String id, long jobId, JobCard card, JobOutcome outcome) {
    return TxIntent.call(id, contract, SettlementAbi.slash(jobId, card, outcome).data());
  }

  /** The arguments of a settle transaction that a receipt needs. */
  public record Settled(Report report, byte[] verdicts, QuorumSignatures quorum) {}

  public static Settled parse(String input) {
    var settle = SettlementAbi.SettleCall.TYPE;
    String got = input.substring(0, Math.min(10, input.length()));
    var call =
        settle
            .decode(input)
            .orElseThrow(() -> new ProtocolException("NOT_SETTLE", settle.selector(), got));
    var _ = Bounds.atMost(CARDS_BYTES_MAX, call.cards());
    byte[] signatures = Bounds.atMost(SIGNATURES_BYTES_MAX, call.signatures());
    return new Settled(
        call.report(),
        Bounds.atMost(VERDICTS_BYTES_MAX, call.verdicts()),
        new QuorumSignatures(Bounds.narrow(63, call.bitmask()), signatures));
  }
}
