package network.assay.oracle.report;

/**
 * Names of timers. Setting one again replaces it; none is ever cancelled, because a timer that
 * fires too late is recognised and ignored.
 */
public sealed interface TimerId {
  /** The agreement's round is over. */
  record Round(long seq, long round) implements TimerId {}

  /** The batching delay for commitments has ended. */
  record Commitments() implements TimerId {}

  /** The batching delay for reveals has ended. */
  record Reveals() implements TimerId {}

  /** The batching delay for verdicts after a decision has ended. */
  record Gathered() implements TimerId {}

  /** Send again what peers may have missed about a job. */
  record Resend(long jobId) implements TimerId {}

  /** No agreement about a job in this attempt. */
  record Attempt(long jobId, long attempt) implements TimerId {}

  /** Request a decision if this node is still behind its peers. */
  record CatchUp() implements TimerId {}

  /** Resend the request for this node's last vote. */
  record Recall() implements TimerId {}

  /** Send our share of a report again. */
  record Share(long seq) implements TimerId {}

  /** Our turn to send the report to the chain. */
  record Transmit(long seq) implements TimerId {}
}
