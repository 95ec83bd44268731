package network.assay.agent.execute;

import network.assay.contracts.protocol.Accept;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;

/**
 * An assignment that has passed the off-chain checks of {@link Admission#examine}.
 *
 * @param attempt the attempt number, from 1; the job id is derived from it and the order's hash
 */
public record Ticket(
    Assignment assignment, JobSpec spec, Bytes32 orderHash, Bytes32 offerHash, int attempt) {

  public long jobId() {
    return assignment.jobId();
  }

  public Order order() {
    return assignment.order();
  }

  public Offer offer() {
    return assignment.offer().message();
  }

  public Accept accept() {
    return new Accept(jobId(), orderHash, offerHash, spec.inputRoot());
  }
}
