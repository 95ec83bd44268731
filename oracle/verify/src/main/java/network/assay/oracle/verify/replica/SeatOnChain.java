package network.assay.oracle.verify.replica;

import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobState;

/**
 * The on-chain state of one replica's job. If the job does not exist, the state is NONE.
 *
 * @param fundedBlock the block in which the job's Order was funded
 * @param provider the owner of the assigned device
 * @param acceptedAtS the chain time at which the device accepted the job, or 0 until then
 * @param deadlineS the current state's deadline, in chain time
 */
public record SeatOnChain(
    long jobId,
    JobState state,
    long fundedBlock,
    Address provider,
    Bytes32 offerHash,
    long acceptedAtS,
    long deadlineS) {

  /** Whether this replica's device may still commit to a result. */
  boolean isOpen(long nowS) {
    boolean underWay =
        state == JobState.FUNDED
            || state == JobState.ASSIGNED
            || state == JobState.RUNNING
            || state == JobState.COMMITTED;
    return underWay && nowS <= deadlineS;
  }
}
