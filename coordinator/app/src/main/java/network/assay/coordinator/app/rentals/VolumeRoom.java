package network.assay.coordinator.app.rentals;

import network.assay.coordinator.app.objects.StoredObjects;

/**
 * How many more bytes a volume may hold. No I/O.
 *
 * @param paidLeft what its rentals have paid for, less its size
 */
public record VolumeRoom(StoredObjects.Limits limits, Usage usage, long paidLeft) {
  /** Enough for an empty repository, which a device creates before the first payment. */
  static final long UNPAID_BYTES = 1 << 20;

  /** Bytes in the store. */
  public record Usage(long all, long allVolumes, long wallet, long walletVolumes) {}

  public long bytes() {
    return Math.min(ofWallet(), UNPAID_BYTES + paidLeft);
  }

  /** The room that any volume of this wallet has once it is paid for. */
  public long ofWallet() {
    return Math.min(limits.consumerBytesMax() - usage.wallet(), ofStore());
  }

  /**
   * Volumes leave a quarter of the store to jobs, and a wallet leaves a third of what the other
   * wallets have left.
   */
  private long ofStore() {
    long leftByOthers = limits.bytesMax() / 4 * 3 - usage.allVolumes() + usage.walletVolumes();
    return Math.min(limits.bytesMax() - usage.all(), leftByOthers / 3 * 2 - usage.walletVolumes());
  }

  /** Names the limit that is nearest. */
  String limit() {
    if (bytes() < ofWallet()) {
      return "the size that its rentals have paid for";
    }
    return ofStore() < limits.consumerBytesMax() - usage.wallet()
        ? "the wallet's share of the coordinator's store"
        : "the wallet's quota of " + limits.consumerBytesMax() + " bytes";
  }
}
