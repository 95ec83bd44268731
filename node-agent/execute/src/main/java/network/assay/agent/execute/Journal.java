package network.assay.agent.execute;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.TelemetryBatch;

/**
 * The agent's crash-safe store of jobs. Each write is one transaction and is durable when the
 * method returns. A finished job keeps its outcome and the record of what was signed, and its other
 * data is deleted.
 */
public interface Journal extends SignOnce {

  /** The kinds of data that are stored until a job ends. Each is written once, except VOUCHER. */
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
    /** The container's GPUs, one per line: the UUID, a space and the CDI device name. */
    CARDS,
    /** The host ports that are forwarded to the container's served ports, one per line. */
    PORTS,
    /** The 2f+1 oracles' acknowledgements of the bundle: each one's ABI encoding and signature. */
    CERTIFICATE,
    /** The index of a program job's units, which are the parts that oracles can re-run. */
    UNITS,
    /**
     * The consumer's highest voucher, ABI-encoded and signed. Only this artifact is overwritten.
     */
    VOUCHER,
    /** Why a rental ended. Once this is stored, the rental's GPUs count as free for other jobs. */
    RENTAL_END,
    /** Marks a rental that has paid its first minute, and so may evict interruptible rentals. */
    MAY_EVICT,
    /** The time until which a closed rental's disk is kept for upload, in milliseconds as text. */
    KEPT_UNTIL
  }

  record Entry(Assignment assignment, Phase phase, String note) {}

  /** Records a new job. Does nothing if the job is already recorded. */
  void open(Assignment assignment);

  /** A job that this device accepted before it was on chain, with its input. */
  @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
  record Promise(Assignment assignment, byte[] input) {}

  /**
   * Stores a job that is accepted before it is on chain, unless it is stored already. Call this
   * before sending the Accept, because the coordinator may create the job on chain and then crash
   * without notifying the agent.
   */
  void promise(Promise promise);

  List<Promise> promises();

  /** Records a job that was accepted in advance and is now on chain, and deletes its promise. */
  void openPromised(Promise promise);

  /** Deletes a job accepted in advance, if its order has expired or went to another device. */
  void dropPromise(long jobId);

  void phase(long jobId, Phase phase, String note);

  Optional<Entry> find(long jobId);

  /** Returns at most {@code limit} jobs, newest first. */
  List<Entry> recent(int limit);

  /** Returns the jobs whose phase is not CLOSED. */
  List<Entry> unfinished();

  Optional<byte[]> artifact(long jobId, Artifact artifact);

  /** Stores the artifact unless it exists, and returns the stored bytes. */
  byte[] putOnce(long jobId, Artifact artifact, byte[] bytes);

  void putVoucher(long jobId, byte[] voucher);

  /** Returns the number of stored units, which are numbered from 0 without gaps. */
  int unitCount(long jobId);

  /**
   * Stores a finished unit: a part of a job that can be re-run. Units must be stored in order.
   *
   * @param rows the unit's intermediate values, as concatenated Merkle leaves
   * @param result the unit's result, as a Merkle leaf
   */
  void putUnit(long jobId, int unit, byte[] rows, byte[] result);

  StoredUnit unit(long jobId, int unit);

  @SuppressWarnings("ArrayRecordComponent") // The arrays are large buffers that are never compared.
  record StoredUnit(byte[] rows, byte[] result) {}

  /** Stores a telemetry batch before it is signed. Each sequence number can be used once. */
  void putBatch(TelemetryBatch batch, byte[] samples);

  /** Returns the job's telemetry batches in sequence order. */
  List<StoredBatch> batches(long jobId);

  /** A batch stored by {@link #putBatch}. Signing is deterministic, so no signature is stored. */
  @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
  record StoredBatch(TelemetryBatch batch, byte[] samples) {}

  /** Deletes a job's artifacts, units and batches, but keeps its outcome and signatures. */
  void forget(long jobId);
}
