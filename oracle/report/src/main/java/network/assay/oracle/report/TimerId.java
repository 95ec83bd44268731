package network.assay.oracle.report;

/**
 * Identifies a timer. Setting a timer again replaces it. Timers are never cancelled, because an
 * obsolete one is ignored when it fires.
 */
public sealed interface TimerId {
  /** Fires when a consensus round times out. */
  record Round(long seq, long round) implements TimerId {}

  /** Fires when the pause between two broadcasts of commitments to observations ends. */
  record Commitments() implements TimerId {}

  /** Fires when the pause between two broadcasts of revealed observations ends. */
  record Reveals() implements TimerId {}

  /** Fires when the pause after a decision ends, in which new verdicts accumulate. */
  record Gathered() implements TimerId {}

  /** Fires when a job's commitments and reveals are due to be resent to peers. */
  record Resend(long jobId) implements TimerId {}

  /** Fires when this attempt to agree on the job's observation times out. */
  record Attempt(long jobId, long attempt) implements TimerId {}

  /** Fires when this node should request a decision, if it is still behind its peers. */
  record CatchUp() implements TimerId {}

  /** Fires when this node should ask its peers again for its own last vote, after a start. */
  record Recall() implements TimerId {}

  /** Fires when this node's signature of a report is due to be resent. */
  record Share(long seq) implements TimerId {}

  /** Fires when it is this node's turn to send the report to the chain. */
  record Transmit(long seq) implements TimerId {}
}
