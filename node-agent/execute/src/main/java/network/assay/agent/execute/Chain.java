package network.assay.agent.execute;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Accept;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.BlockPace;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Fail;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.matrix.EntryOpening;
import network.assay.contracts.protocol.payment.Voucher;

/**
 * The contracts, for one job. Sending methods return when the transaction was mined with success;
 * sending again what was mined already is an error of the contract and harmless.
 *
 * <p>Assumptions. Safety: the endpoint tells the truth about a job's state. Liveness: transactions
 * are mined before a deadline's margin.
 */
public interface Chain {

  /** The latest block's timestamp, Unix seconds. An idle agent estimates it between readings. */
  long chainTimeS() throws PortException;

  /** The block interval, as observed so far. This makes no request. */
  default BlockPace pace() {
    return BlockPace.UNKNOWN;
  }

  /** Says that a job needs the chain at its normal pace. This makes no request. */
  default void keepAwake() {}

  /**
   * The chain time between two readings of a job that only waits for a window to end. It is 0 if
   * such a job needs the normal pace too.
   */
  default long waitingPauseS() {
    return 0;
  }

  /** The job as it stands at the latest block. */
  ChainFacts facts(Ticket ticket) throws PortException;

  Committee committee(long epoch) throws PortException;

  /**
   * Sum of the prices that the device's offers were joined for, token base units; it never falls.
   * An offer's volumeMax is a ceiling on it.
   */
  BigInteger volumeOf(Address device) throws PortException;

  /** The same in the market of this unit; of a chain with one market there is one number. */
  default BigInteger volumeOf(Address device, int unit) throws PortException {
    return volumeOf(device);
  }

  /**
   * Stops a metered job on chain if it then stays open for at least this long. A stopped job can
   * lock no further stake.
   */
  default void stopIfOpenFor(Ticket ticket, long seconds)
      throws PortException, InterruptedException {}

  /** The escrow that the provider's free stake can still secure. */
  default BigInteger escrowCovered() throws PortException {
    throw new PortException("This chain reports no stake.");
  }

  /** The device's open jobs in the RateMarket, sessions included. */
  default long meteredJobs(Address device) throws PortException {
    return 0;
  }

  void accept(Ticket ticket, Signed<Accept> accept) throws PortException, InterruptedException;

  void postCommit(Ticket ticket, Signed<WorkCommit> commit)
      throws PortException, InterruptedException;

  void fail(Ticket ticket, Signed<Fail> fail) throws PortException, InterruptedException;

  /** Redeems a metered job's voucher, unless it is paid already or the job has ended. */
  void redeem(Ticket ticket, Signed<Voucher> voucher) throws PortException, InterruptedException;

  /** Ends a job whose deadline has passed. */
  void expire(Ticket ticket) throws PortException, InterruptedException;

  /** Frees the stake of a refunded job whose liability window has passed. */
  void releaseLock(Ticket ticket) throws PortException, InterruptedException;

  /** Whether the committee's verdict on a reported job pays anything. */
  boolean isPaid(Ticket ticket) throws PortException;

  /** Moves what the provider can claim to his credit; nothing to claim is no error. */
  void claim() throws PortException, InterruptedException;

  /**
   * The demands for entries of this job's matrix work that wait for an answer. Silence loses the
   * job and stake.
   */
  default List<Demand> demands(Ticket ticket) throws PortException {
    return List.of();
  }

  /** Answers a demand; anybody's answer ends it. */
  default void answer(Ticket ticket, Demand demand, Signed<WorkCommit> commit, EntryOpening opening)
      throws PortException, InterruptedException {
    throw new PortException("this chain has no court");
  }

  /** An entry that somebody doubts: row i, column j. */
  record Demand(int number, int round, int i, int j) {}

  /** What this provider earned; empty where this chain does not tell. */
  default Optional<Earnings> earnings() throws PortException {
    return Optional.empty();
  }

  /**
   * A provider's money, token base units.
   *
   * @param credit in the vault, to be withdrawn at any time
   * @param claimable settled, its challenge windows over, not yet moved to the credit
   * @param pending settled, waiting for its challenge windows
   */
  record Earnings(BigInteger credit, BigInteger claimable, BigInteger pending) {}
}
