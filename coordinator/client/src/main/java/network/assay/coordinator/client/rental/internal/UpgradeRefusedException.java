package network.assay.coordinator.client.rental.internal;

import java.io.IOException;

/** The coordinator, or a proxy in front of it, answered an upgrade with another status than 101. */
final class UpgradeRefusedException extends IOException {
  private static final long serialVersionUID = 1;

  private final int status;

  UpgradeRefusedException(int status) {
    super("HTTP " + status);
    this.status = status;
  }

  int status() {
    return status;
  }
}
