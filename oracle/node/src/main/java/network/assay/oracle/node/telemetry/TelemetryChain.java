package network.assay.oracle.node.telemetry;

import java.util.Optional;
import java.util.OptionalLong;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.service.telemetry.Beacon;
import network.assay.oracle.node.read.ReadProblem;

/** What intake needs to know of the chain. No request may cost an unbounded number of RPC calls. */
public interface TelemetryChain {
  Schedule schedule();

  Eip712Domain domain();

  /** The timestamp of the newest block, from memory. */
  long nowS();

  Beacon beacon();

  /**
   * The timestamp of the block with this hash.
   *
   * @param device is charged for the lookup, if there is one
   */
  OptionalLong blockTimeS(Bytes32 hash, Address device);

  /** The class with this file, if it is in force in the hour. */
  Optional<DeviceClass> deviceClass(long hour, Bytes32 fileHash);

  /**
   * Checks that the device is registered, active and staked for the class.
   *
   * @throws ReadProblem if it is not
   */
  void requireAdmitted(Address device, DeviceClass deviceClass, long hour);
}
