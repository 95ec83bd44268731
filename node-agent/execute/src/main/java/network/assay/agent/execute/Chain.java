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
 * The contract calls that a job needs. A method that sends a transaction returns once it is mined
 * successfully. Repeating a mined transaction reverts and is harmless.
 *
 * <p>Safety assumes that the RPC endpoint reports a job's state truthfully. Liveness assumes that
 * transactions are mined within the margin before a deadline.
 */
public interface Chain {

  /**
   * Returns the latest block's timestamp in Unix seconds. While the agent is idle, the value is
   * estimated between polls.
   */
  long chainTimeS() throws PortException;

  /** The block interval, as observed so far. This makes no request. */
  default BlockPace pace() {
    return BlockPace.UNKNOWN;
  }

  /** Signals that a job needs the chain polled at the normal rate. This makes no request. */
  default void keepAwake() {}

  /**
   * Returns the polling interval, in chain seconds, for a job that only waits for a window to end.
   * It is 0 if such a job is polled at the normal rate too.
   */
  default long waitingPauseS() {
    return 0;
  }

  ChainFacts facts(Ticket ticket) throws PortException;

  Committee committee(long epoch) throws PortException;

  /**
   * Returns the device's volume: the sum of the prices of all its jobs, in base units. It never
   * decreases, and an offer's {@code volumeMax} limits it.
   */
  BigInteger volumeOf(Address device) throws PortException;

  /**
   * Returns the device's volume in the market for the given pricing unit, such as {@code
   * Offer.FIXED}. The default implementation ignores the unit.
   */
  default BigInteger volumeOf(Address device, int unit) throws PortException {
    return volumeOf(device);
  }

  /**
   * Stops a metered job on chain, provided that the job remains open for at least {@code seconds}
   * after the stop. A stopped job cannot lock more of the provider's stake.
   */
  default void stopIfOpenFor(Ticket ticket, long seconds)
      throws PortException, InterruptedException {}

  /** Returns how much more escrow, in base units, the provider's unlocked stake can secure. */
  default BigInteger escrowCovered() throws PortException {
    throw new PortException("This chain reports no stake.");
  }

  /** Returns the number of the device's open metered jobs, including sessions. */
  default long meteredJobs(Address device) throws PortException {
    return 0;
  }

  void accept(Ticket ticket, Signed<Accept> accept) throws PortException, InterruptedException;

  void postCommit(Ticket ticket, Signed<WorkCommit> commit)
      throws PortException, InterruptedException;

  void fail(Ticket ticket, Signed<Fail> fail) throws PortException, InterruptedException;

  /** Redeems a metered job's voucher, unless it is paid already or the job has ended. */
  void redeem(Ticket ticket, Signed<Voucher> voucher) throws PortException, InterruptedException;

  void expire(Ticket ticket) throws PortException, InterruptedException;

  /** Frees the stake of a refunded job whose liability window has passed. */
  void releaseLock(Ticket ticket) throws PortException, InterruptedException;

  /** Returns whether the committee's verdict on a reported job pays the provider anything. */
  boolean isPaid(Ticket ticket) throws PortException;

  /** Moves the provider's claimable pay, if any, to its withdrawable balance in the vault. */
  void claim() throws PortException, InterruptedException;

  /**
   * Returns the unanswered demands for entries of this job's matrix product. A provider that does
   * not answer loses the job's pay and stake.
   */
  default List<Demand> demands(Ticket ticket) throws PortException {
    return List.of();
  }

  /** Sends the demanded matrix entry with its Merkle proofs. Any account may answer a demand. */
  default void answer(Ticket ticket, Demand demand, Signed<WorkCommit> commit, EntryOpening opening)
      throws PortException, InterruptedException {
    throw new PortException("this chain has no court");
  }

  /** A demand to open the matrix entry in row i and column j. */
  record Demand(int number, int round, int i, int j) {}

  /** Returns the provider's earnings, or empty if this implementation cannot read them. */
  default Optional<Earnings> earnings() throws PortException {
    return Optional.empty();
  }

  /**
   * A provider's earnings, in base units.
   *
   * @param credit the balance in the vault, which can be withdrawn at any time
   * @param claimable settled pay that is past its challenge window, but not yet moved to the credit
   * @param pending settled pay that is still in its challenge window
   */
  record Earnings(BigInteger credit, BigInteger claimable, BigInteger pending) {}
}
