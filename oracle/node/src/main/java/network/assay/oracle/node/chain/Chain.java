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
 * <p>Safety does not depend on the RPC endpoints: a lying one can only make this node acknowledge
 * or verify a job that does not exist, which settles nothing. Liveness requires that the endpoints
 * respond, are up to date and agree with each other.
 */
public interface Chain extends ChainRecord, AutoCloseable {
  /**
   * The newest block seen.
   *
   * @param timestampS the block's timestamp, the only clock for deadlines
   * @param hash the block's hash, or zero if it is unknown
   */
  record Head(long block, long timestampS, Bytes32 hash) {
    /** Creates a head without a block hash. */
    public Head(long block, long timestampS) {
      this(block, timestampS, Bytes32.ZERO);
    }
  }

  Domains domains();

  /** How long the market accepts FRAUD after a job has failed or missed its deadline, or 0. */
  long liabilityWindowS();

  /** Returns the newest block. Throws {@link ChainException} if none has been seen yet. */
  Head head();

  /** Returns a job, or empty if it is unknown. May block, or throw {@link ChainException}. */
  Optional<JobOnChain> job(long jobId);

  /** Returns a replica's job in any state, or NONE if unknown. Throws {@link ChainException}. */
  SeatOnChain seat(long jobId);

  /** Fetches a block's hash, or empty if it is not mined yet. Throws {@link ChainException}. */
  Optional<Bytes32> blockHash(long block);

  /** Returns an epoch's committee, which never changes. Throws {@link ChainException}. */
  Committee committee(long epoch);

  /** The epoch that new jobs get. Throws {@link ChainException}. */
  long currentEpoch();

  /**
   * Returns the last chain time, in seconds, at which a report of this epoch's committee is
   * accepted, or {@code Long.MAX_VALUE} for the current epoch.
   */
  long answersUntilS(long epoch);

  /** Returns the oracle keys that have been removed from all committees. */
  Set<Address> removedKeys();

  /** The class that an active device registered with. Throws {@link ChainException}. */
  Optional<Bytes32> deviceClass(Address device);

  /**
   * Returns whether the report of this height is on chain, even in a block that this node has not
   * processed yet. May block, or throw {@link ChainException}.
   */
  boolean reported(long epoch, long seq);

  /**
   * Whether this height's report is confirmed, as for {@link ChainListener#onReportAccepted}.
   *
   * @param tx the running transaction of this node's store
   */
  boolean reportStands(Connection tx, long epoch, long seq);

  /**
   * Sends the report; returns once it is in the sender's journal. Throws {@link ChainException}.
   */
  void transmit(QuorumReport report);

  /** Records a quorum's report. Another report on chain for its height proves equivocation. */
  default void signed(QuorumReport report) {}

  /** The blocks that a fast chain makes in this time, and at least {@code minimum}. */
  default long blocksIn(Duration time, long minimum) {
    return minimum;
  }

  /** Returns the confirmation depth: {@code blocks}, or more to span the configured time. */
  default long confirmationsAtLeast(long blocks) {
    return blocks;
  }

  /**
   * The blocks between two followed ones, which a fast chain's follower skips if they have no logs.
   * Blocks for a round trip. Empty if they cannot be read.
   */
  default List<Head> skipped(Head after, Head before) {
    return List.of();
  }

  /** Ends slow idle polling, and blocks briefly until {@link #head} is fresh. */
  default void wake() {}

  /** Requests a poll by this chain time, even when idle. The request lasts until the next head. */
  default void lookAt(long timeS) {}

  /** Requests a poll, as {@link #lookAt} does, at every multiple of this period. */
  default void lookEvery(long periodS) {}

  /** Requests the next head at the normal polling rate, because work is in progress. */
  default void lookSoon() {
    lookAt(0);
  }

  /** Returns the longest delay that idle polling adds. It is zero unless the chain is fast. */
  default Duration idleStep() {
    return Duration.ZERO;
  }

  HealthReading health();

  /** Starts following the chain and delivering its events to the listener. */
  void start(ChainListener listener);

  @Override
  void close();
}
