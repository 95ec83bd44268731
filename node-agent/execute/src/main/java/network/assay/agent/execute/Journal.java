package network.assay.agent.execute;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.TelemetryBatch;

/**
 * The agent's crash-safe store of jobs. Each write is one transaction and is durable when the
 * method returns, so a crash leaves a prefix of the writes. A finished job keeps its outcome and
 * the record of what was signed, and its other data is deleted.
 */
public interface Journal extends SignOnce {

  /** The kinds of data that are stored until a job ends. Each is written once. */
  enum Artifact {
    INPUT,
    /** The oracles' nonces, encoded as section 11 of the bundle. */
    NONCES,
    CIPHERTEXT,
    /** The WorkCommit, encoded as 32-byte words. */
    WORK_COMMIT,
    BUNDLE,
    /** The consumer's signed Acceptance, for a job of grade ACCEPTED. */
    ACCEPTANCE,
    /** The container's GPUs, one per line: the UUID, a space and the CDI name. */
    CARDS,
    /** The host ports that are forwarded to the container's served ports, one per line. */
    PORTS,
    /** The 2f+1 Acks of the bundle, each as its words and its signature. */
    CERTIFICATE,
    /** The index of a program's units. */
    UNITS,
    /** The consumer's highest voucher: its words and signature. Only this artifact is replaced. */
    VOUCHER,
    /**
     * Why a rental's machine ended. Its GPUs are free, although its volume may not be saved yet.
     */
    RENTAL_END,
    /** Exists once a rental that must evict others has paid its first minute. */
    MAY_EVICT,
    /** Until when a closed rental's disk waits for the coordinator, in decimal milliseconds. */
    KEPT_UNTIL
  }

  /** A job's last recorded state. */
  record Entry(Assignment assignment, Phase phase, String note) {}

  /** Records a new job. Does nothing if the job is already recorded. */
  void open(Assignment assignment);

  /** A job that this device accepted before it was on chain, with its input. */
  @SuppressWarnings("ArrayRecordComponent") // only passed on, never compared
  record Promise(Assignment assignment, byte[] input) {}

  /**
   * Stores a new promise. Call it before sending the Accept, because the coordinator may open the
   * job and crash before it notifies the agent. A known promise is left unchanged.
   */
  void promise(Promise promise);

  List<Promise> promises();

  /** Replaces a promise whose job is on chain with that job and its input. See {@link #open}. */
  void openPromised(Promise promise);

  /** Deletes a promise whose order can no longer be opened, or went to another device. */
  void dropPromise(long jobId);

  void phase(long jobId, Phase phase, String note);

  Optional<Entry> find(long jobId);

  /** Returns at most {@code limit} jobs, newest first. */
  List<Entry> recent(int limit);

  /** Jobs that are not CLOSED. */
  List<Entry> unfinished();

  Optional<byte[]> artifact(long jobId, Artifact artifact);

  /** Stores the artifact unless it exists, and returns the stored bytes. */
  byte[] putOnce(long jobId, Artifact artifact, byte[] bytes);

  void putVoucher(long jobId, byte[] voucher);

  /** Returns the number of stored units, which are numbered from 0 without gaps. */
  int unitCount(long jobId);

  /**
   * Stores a finished unit. Units must be stored in order.
   *
   * @param rows the unit's work leaves, concatenated
   * @param result the unit's result leaf
   */
  void putUnit(long jobId, int unit, byte[] rows, byte[] result);

  StoredUnit unit(long jobId, int unit);

  /** A unit as stored by {@link #putUnit}. */
  @SuppressWarnings("ArrayRecordComponent") // large buffers, read once and never compared
  record StoredUnit(byte[] rows, byte[] result) {}

  /** Stores a telemetry batch before it is signed. Each sequence number can be used once. */
  void putBatch(TelemetryBatch batch, byte[] samples);

  /** All batches of a job in order. */
  List<StoredBatch> batches(long jobId);

  /** A batch stored by {@link #putBatch}. Signing is deterministic, so no signature is stored. */
  @SuppressWarnings("ArrayRecordComponent") // only passed on, never compared
  record StoredBatch(TelemetryBatch batch, byte[] samples) {}

  /** Deletes a job's artifacts, units and batches, but keeps its outcome and signatures. */
  void forget(long jobId);
}
