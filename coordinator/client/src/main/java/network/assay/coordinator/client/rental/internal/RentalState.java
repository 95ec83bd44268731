package network.assay.coordinator.client.rental.internal;

/** The state of a rental, as its consumer sees it. The JSON output uses these names. */
public enum RentalState {
  /** The machine has not reported its host key yet. */
  STARTING,
  /** The machine accepts connections. */
  RUNNING,
  /** The machine has started, but is not reachable now. */
  UNREACHABLE,
  /** Billing has stopped, and the device is saving the volume. */
  STOPPING,
  /** The rest of the escrow has not been refunded yet. */
  CLOSING,
  /** The job is settled. */
  ENDED;

  /** Whether the machine is gone, or about to go. */
  public boolean isStopped() {
    return this == STOPPING || this == CLOSING || this == ENDED;
  }
}
