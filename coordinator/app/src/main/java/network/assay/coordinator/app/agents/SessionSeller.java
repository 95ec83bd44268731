package network.assay.coordinator.app.agents;

import java.util.Set;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.vouchers.SessionDevices.Standing;

/** What a device that serves sessions has said in its newest hello. */
record SessionSeller(Standing standing, Set<Bytes32> models, boolean longPassages) {
  Address device() {
    return standing.offer().device();
  }
}
