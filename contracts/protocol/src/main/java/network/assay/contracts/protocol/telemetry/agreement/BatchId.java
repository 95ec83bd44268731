package network.assay.contracts.protocol.telemetry.agreement;

import java.util.Comparator;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;

/**
 * Names one batch of readings. Ids are ordered by device, slot and digest.
 *
 * @param digest the EIP-712 digest that the device signed
 */
public record BatchId(Address device, long slot, Bytes32 digest) implements Comparable<BatchId> {
  /** The length of the encoding {@code device ‖ slot u64 ‖ digest}. */
  public static final int SIZE = Address.SIZE + Long.BYTES + Bytes32.SIZE;

  private static final Comparator<BatchId> ORDER =
      Comparator.comparing(BatchId::device)
          .thenComparingLong(BatchId::slot)
          .thenComparing(BatchId::digest);

  public static BatchId read(ByteReader in) {
    return new BatchId(in.address(), in.u64(), in.bytes32());
  }

  public void writeTo(Bytes out) {
    out.raw(device).u64(slot).raw(digest);
  }

  public boolean sharesSlotWith(BatchId other) {
    return slot == other.slot && device.equals(other.device);
  }

  @Override
  public int compareTo(BatchId other) {
    return ORDER.compare(this, other);
  }
}
