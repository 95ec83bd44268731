package network.assay.coordinator.app.orders;

import network.assay.contracts.protocol.Address;

/** The connected agents, which can be asked to accept a job before it is on chain. */
public interface Agents {
  Agents NONE =
      new Agents() {
        @Override
        public boolean isConnected(Address device) {
          return false;
        }

        @Override
        public void ask(long jobId) {}
      };

  boolean isConnected(Address device);

  /** Asks the job's device to sign an Accept. A missing response delays the job only briefly. */
  void ask(long jobId);

  /** Returns whether a request to accept a metered job may reach the device's agent. */
  default boolean reachesMetered(Address device) {
    return isConnected(device);
  }
}
