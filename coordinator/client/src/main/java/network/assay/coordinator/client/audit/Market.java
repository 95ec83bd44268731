package network.assay.coordinator.client.audit;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.client.JobRequest;

/** The market operations that an audit needs. Waiting is limited by the consumer's timeout. */
interface Market {
  /**
   * An order that was sent.
   *
   * @param price token base units
   */
  record Ordered(Bytes32 order, Address owner, BigInteger price) {}

  /**
   * An unpaid result that was decrypted and matches its commitment.
   *
   * @param answer a hash of the names and contents of its files
   */
  record Delivered(Ordered ordered, String jobId, Bytes32 answer) {}

  /** The provider that would get a job, and its price. */
  record Candidate(Address owner, BigInteger price) {}

  /**
   * Finds the provider whose device would get a job now.
   *
   * @param not the providers to exclude
   * @return empty if no offer is left
   */
  Optional<Candidate> candidate(JobRequest request, Set<Address> not);

  /** Returns the providers that can run the request now, in random order. */
  List<Address> owners(JobRequest request);

  /**
   * Orders a job from one provider.
   *
   * @return empty if the provider has no matching offer any more
   */
  Optional<Ordered> order(JobRequest request, Address owner);

  /** Waits for an order's result. Returns empty if there is no valid one to pay for. */
  Optional<Delivered> delivery(Ordered ordered);

  /** Signs the acceptance that lets the provider be paid. */
  void accept(Delivered delivered);
}
