package network.assay.oracle.node.chain;

import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.oracle.report.QuorumReport;
import network.assay.oracle.verify.replica.SeatOnChain;

/**
 * The oracle node's interface to the blockchain.
 *
 * <p>A dishonest RPC endpoint can only make this node acknowledge or verify a job that does not
 * exist, which moves no funds. To make progress, the node needs endpoints that respond, are up to
 * date and agree with each other.
 */
public interface Chain extends ChainRecord, AutoCloseable {
  /**
   * The newest block seen.
   *
   * @param timestampS the block's timestamp, the only clock for deadlines
   * @param hash the block's hash, or zero if it is unknown
   */
  record Head(long block, long timestampS, Bytes32 hash) {
    public Head(long block, long timestampS) {
      this(block, timestampS, Bytes32.ZERO);
    }
  }

  Domains domains();

  /** Returns for how many seconds a failed or expired job can still get the verdict FRAUD. */
  long liabilityWindowS();

  /** Returns the newest block. Throws {@link ChainException} if none has been seen yet. */
  Head head();

  /** Returns a job, or empty if it is unknown. May block, or throw {@link ChainException}. */
  Optional<JobOnChain> job(long jobId);

  /**
   * Returns the on-chain state of one replica of a replicated job. The state is NONE if the job is
   * unknown. Throws {@link ChainException} if it cannot be read.
   */
  SeatOnChain seat(long jobId);

  /** Fetches a block's hash, or empty if it is not mined yet. Throws {@link ChainException}. */
  Optional<Bytes32> blockHash(long block);

  /** Returns an epoch's committee, which never changes. Throws {@link ChainException}. */
  Committee committee(long epoch);

  /** Returns the epoch whose committee is assigned new jobs. Throws {@link ChainException}. */
  long currentEpoch();

  /**
   * Returns the last chain time, in seconds, at which a report of this epoch's committee is
   * accepted, or {@code Long.MAX_VALUE} for the current epoch.
   */
  long answersUntilS(long epoch);

  /** Returns the oracle keys that have been removed from all committees. */
  Set<Address> removedKeys();

  /** Returns an active device's registered hardware class. Throws {@link ChainException}. */
  Optional<Bytes32> deviceClass(Address device);

  /**
   * Returns whether the epoch's report number {@code seq} is on chain, even in a block that this
   * node has not processed yet. May block, or throw {@link ChainException}.
   */
  boolean reported(long epoch, long seq);

  /**
   * Whether the epoch's report number {@code seq} is on chain with enough confirmations.
   *
   * @param tx the current database transaction
   */
  boolean reportStands(Connection tx, long epoch, long seq);

  /** Queues the report's transaction durably, without waiting for it to be mined. */
  void transmit(QuorumReport report);

  /**
   * Notifies observers of a report that a quorum has signed. A different report on chain with the
   * same epoch and number would prove that oracles signed conflicting reports.
   */
  default void signed(QuorumReport report) {}

  /** Estimates how many blocks are mined in this time, but returns at least {@code minimum}. */
  default long blocksIn(Duration time, long minimum) {
    return minimum;
  }

  /**
   * Returns the number of confirmations to wait for: {@code blocks}, or more if that many blocks
   * would take less than the configured confirmation time.
   */
  default long confirmationsAtLeast(long blocks) {
    return blocks;
  }

  /**
   * Fetches the blocks that polling skipped between two heads, with a blocking RPC call. Returns an
   * empty list if, for example, the node is idle or the blocks cannot be read.
   */
  default List<Head> skipped(Head after, Head before) {
    return List.of();
  }

  /** Ends the slow polling of an idle node, and waits briefly until {@link #head} is current. */
  default void wake() {}

  /**
   * Requests that the chain be polled no later than this chain time, even if the node is idle. The
   * request expires when the next block is seen.
   */
  default void pollAt(long timeS) {}

  /** Requests a poll of the chain whenever chain time reaches a multiple of this period. */
  default void pollEvery(long periodS) {}

  /** Requests that the next block be polled at the normal rate instead of the idle rate. */
  default void pollSoon() {
    pollAt(0);
  }

  /**
   * Returns how far {@link #head} can lag behind while the node is idle and polls slowly. It is
   * zero on chains with long block times, where polling does not slow down.
   */
  default Duration idleStep() {
    return Duration.ZERO;
  }

  HealthReading health();

  void start(ChainListener listener);

  @Override
  void close();
}
