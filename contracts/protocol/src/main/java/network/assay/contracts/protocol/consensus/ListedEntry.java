package network.assay.contracts.protocol.consensus;

import network.assay.contracts.protocol.Bytes;

/**
 * An oracle's commitment or observation for one job. Entries are batched in an {@link
 * ObservationList}, so that one signature covers many jobs.
 */
public sealed interface ListedEntry permits ObservationCommit, Observation {
  long jobId();

  /** Returns the observation attempt, from 1. Oracles observe a job again until enough agree. */
  long attempt();

  /** Appends the entry. Each kind has a different fixed length, so kinds cannot be confused. */
  Bytes writeTo(Bytes out);

  default byte[] encode() {
    return writeTo(Bytes.start()).toArray();
  }
}
