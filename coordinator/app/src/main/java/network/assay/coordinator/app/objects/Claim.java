package network.assay.coordinator.app.objects;

import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Keccak;

/**
 * A request to store an object (a large file), charged to a consumer's quota.
 *
 * @param holder the object's owner: a consumer, order or job, which determines its lifetime
 * @param bytes the size of the complete object
 */
public record Claim(String holder, Bytes32 root, Address consumer, long bytes) {

  public static Claim ofConsumer(Address consumer, Bytes32 root, long bytes) {
    return new Claim(consumerHolder(consumer), root, consumer, bytes);
  }

  public static Claim ofResult(long jobId, Address consumer, Bytes32 root, long bytes) {
    return new Claim(resultHolder(jobId), root, consumer, bytes);
  }

  static String consumerHolder(Address consumer) {
    return "consumer/" + consumer.hex();
  }

  public static String orderHolder(Bytes32 orderHash) {
    return "order/" + orderHash.hex();
  }

  public static String resultHolder(long jobId) {
    return "job/" + JobIds.text(jobId);
  }

  /** Names the upload's staging file, which differs for two uploaders of the same object. */
  Bytes32 stagingName() {
    return Keccak.hash(Bytes.start().utf8(holder).raw(root).toArray());
  }
}
