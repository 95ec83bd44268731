package network.assay.agent.gpu;

import java.util.List;
import network.assay.agent.execute.DeviceReports;
import network.assay.agent.execute.PortException;
import network.assay.contracts.protocol.Bytes32;

/** The NVSwitches of a Hopper board. */
@FunctionalInterface
public interface Switches {
  /** A report of every switch, each asked with the nonce. */
  List<DeviceReports.Report> reports(Bytes32 nonce) throws PortException;
}
