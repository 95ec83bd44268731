package network.assay.coordinator.app.orders;

import network.assay.contracts.protocol.Address;

/** The connected agents, which can be asked to sign an Accept before a job is on chain. */
public interface Agents {
  /** An implementation with no connected agents. */
  Agents NONE =
      new Agents() {
        @Override
        public boolean isConnected(Address device) {
          return false;
        }

        @Override
        public void ask(long jobId) {}
      };

  /** Returns whether the device's agent is connected now. */
  boolean isConnected(Address device);

  /** Asks the attempt's device for its Accept. A missing response delays the job only briefly. */
  void ask(long jobId);

  /** Returns whether the agent can be asked about a metered job, here or through a replica. */
  default boolean reachesMetered(Address device) {
    return isConnected(device);
  }
}
