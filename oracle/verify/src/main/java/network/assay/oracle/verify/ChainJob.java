package network.assay.oracle.verify;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;

/**
 * A job's on-chain state, which is the trust anchor for checking its evidence.
 *
 * @param jobId an unsigned 64-bit id
 * @param orderHash the digest of the job's Order
 * @param offerHash the digest of the matched Offer
 * @param device the device that accepted the job
 * @param price the pay for an OK verdict, or per second for a metered job, in base units
 * @param epoch the epoch at the time of the Accept; only its committee reports the job
 * @param acceptedAt the chain time of the Accept, in seconds
 * @param metering present for metered jobs only
 */
public record ChainJob(
    long jobId,
    JobState state,
    Bytes32 orderHash,
    Bytes32 offerHash,
    Address device,
    BigInteger price,
    long epoch,
    long acceptedAt,
    Optional<Metering> metering) {

  public ChainJob(
      long jobId,
      JobState state,
      Bytes32 orderHash,
      Bytes32 offerHash,
      Address device,
      BigInteger price,
      long epoch,
      long acceptedAt) {
    this(jobId, state, orderHash, offerHash, device, price, epoch, acceptedAt, Optional.empty());
  }

  public ChainJob {
    if (metering.isPresent() != JobIds.isMetered(jobId)) {
      throw new IllegalArgumentException(
          "expected metering of metered jobs alone, got job " + JobIds.text(jobId));
    }
    if (price.signum() < 0 || price.bitLength() > 96) {
      throw new IllegalArgumentException(
          "expected a price that fits 96 unsigned bits, got " + price);
    }
  }
}
