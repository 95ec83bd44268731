package network.assay.coordinator.app.chain;

import java.math.BigInteger;
import network.assay.contracts.protocol.Address;

/** Reads what one market contract has recorded about a device's offers and jobs. */
public interface DeviceUse {

  /**
   * Returns the device's total sales so far: the sum of its jobs' prices, or of its metered jobs'
   * escrows. An offer's volumeMax limits this sum.
   */
  BigInteger volumeOf(Address device);

  int activeJobs(Address device);

  /** Returns the lowest nonce (unsigned) that a valid offer of the device may have. */
  long nonceFloor(Address device);
}
