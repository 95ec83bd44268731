package network.assay.contracts.protocol.consensus;

import network.assay.contracts.protocol.Bytes;

/**
 * An oracle's commitment or observation for one job. Entries are batched in an {@link
 * ObservationList}, so that one signature covers many jobs.
 */
public sealed interface ListedEntry permits ObservationCommit, Observation {
  long jobId();

  /** Returns the attempt number, from 1. Oracles verify a job again until enough of them agree. */
  long attempt();

  /**
   * Appends the encoded entry. Commitments and observations have different fixed lengths, so one
   * cannot be mistaken for the other.
   */
  Bytes writeTo(Bytes out);

  default byte[] encode() {
    return writeTo(Bytes.start()).toArray();
  }
}
