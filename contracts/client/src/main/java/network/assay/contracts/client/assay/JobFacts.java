package network.assay.contracts.client.assay;

import java.math.BigInteger;
import network.assay.contracts.protocol.JobState;

/**
 * The part of a job that the market stores (see IJobBook.JobView). The rest is in its JobCard.
 *
 * @param state the current state, including FINAL, which is derived from the time
 * @param deadline the current state's deadline, in seconds of chain time
 * @param epoch the epoch of the committee that verifies the job; 0 before RUNNING
 * @param binding the truncated hash of the JobCard and, once the job is REPORTED, its outcome
 * @param retryable whether attempts remain and the Order accepts any offer
 */
public record JobFacts(
    JobState state,
    long deadline,
    long epoch,
    BigInteger binding,
    boolean retryable,
    boolean extended,
    boolean fraud,
    boolean slashed) {}
