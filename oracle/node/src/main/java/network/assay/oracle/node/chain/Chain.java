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
 * The chain as this node needs it.
 *
 * <p>Assumptions. Breaks safety: none — what a lying endpoint can bring about is that this node
 * acknowledges or judges a job that does not exist, which then settles nothing. Breaks liveness: an
 * endpoint that is silent, behind, or disagrees with the other one.
 */
public interface Chain extends ChainRecord, AutoCloseable {
  /**
   * The newest block seen.
   *
   * @param timestampS its own time, the only clock for deadlines
   * @param hash zero where it is not known any more
   */
  record Head(long block, long timestampS, Bytes32 hash) {
    /** A block whose hash nobody needs. */
    public Head(long block, long timestampS) {
      this(block, timestampS, Bytes32.ZERO);
    }
  }

  Domains domains();

  /** How long the market accepts FRAUD after a job has failed or missed its deadline, or 0. */
  long liabilityWindowS();

  /** Throws {@link ChainException} until a block was seen. */
  Head head();

  /**
   * Blocks for a round trip; empty for a job the chain does not know. Throws {@link
   * ChainException}.
   */
  Optional<JobOnChain> job(long jobId);

  /**
   * A replica's job, whatever its state; NONE for one that the chain does not know. Throws {@link
   * ChainException}.
   */
  SeatOnChain seat(long jobId);

  /**
   * Hash of a block; empty where it is not there yet. Blocks for a round trip. Throws {@link
   * ChainException}.
   */
  Optional<Bytes32> blockHash(long block);

  /** Cached after the first read; a committee never changes. Throws {@link ChainException}. */
  Committee committee(long epoch);

  /** The epoch that new jobs get. Throws {@link ChainException}. */
  long currentEpoch();

  /**
   * The last moment, chain time in seconds, at which a report of this epoch's committee counts;
   * {@code Long.MAX_VALUE} for the current one.
   */
  long answersUntilS(long epoch);

  /** Keys that no committee counts any more, whichever they were of. */
  Set<Address> removedKeys();

  /** The class that an active device registered with. Throws {@link ChainException}. */
  Optional<Bytes32> deviceClass(Address device);

  /**
   * Whether the report of this height is on chain already, followed or not; may wait for an
   * endpoint. Throws {@link ChainException}.
   */
  boolean reported(long epoch, long seq);

  /**
   * Whether {@link ChainListener#onReportAccepted} tells or has told of this height.
   *
   * @param tx the running transaction of this node's store
   */
  boolean reportStands(Connection tx, long epoch, long seq);

  /**
   * Sends the report; returns once it is in the sender's journal. Throws {@link ChainException}.
   */
  void transmit(QuorumReport report);

  /** A quorum signed this report. If the chain takes another one for its height, that is proof. */
  default void signed(QuorumReport report) {}

  /** The blocks that a fast chain makes in this time, and at least {@code minimum}. */
  default long blocksIn(Duration time, long minimum) {
    return minimum;
  }

  /**
   * The blocks that confirm an event: these, or more if they take less than the configured time.
   */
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

  /** Ends the idle pace for a caller. Blocks briefly, until {@link #head} is fresh. */
  default void wake() {}

  /** Keeps the idle pace from passing this chain time. It holds until the next head. */
  default void lookAt(long timeS) {}

  /** From now on, {@link #lookAt} each multiple of this time. */
  default void lookEvery(long periodS) {}

  /** Asks for the next head at the normal pace, because work is in progress. */
  default void lookSoon() {
    lookAt(0);
  }

  /** How much later an idle role may see a block. It is zero unless the chain is fast. */
  default Duration idleStep() {
    return Duration.ZERO;
  }

  HealthReading health();

  /** Begins to follow; before it nothing is delivered. */
  void start(ChainListener listener);

  @Override
  void close();
}
