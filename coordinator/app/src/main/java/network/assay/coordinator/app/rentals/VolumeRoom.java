package network.assay.coordinator.app.rentals;

import network.assay.coordinator.app.objects.StoredObjects;

/**
 * How many more bytes a volume may hold. No I/O.
 *
 * @param paidLeft what its rentals have paid for, less its size
 * @param reservedLeft what is reserved for it and not used yet
 */
public record VolumeRoom(
    StoredObjects.Limits limits, Usage usage, long paidLeft, long reservedLeft) {
  /** Enough for an empty repository, which a device creates before the first payment. */
  static final long UNPAID_BYTES = 1 << 20;

  /** A running rental has two snapshots while it stores a third. */
  private static final int SNAPSHOTS = 3;

  /** restic's indexes, trees and unused blobs take up to this part of a snapshot again. */
  private static final int OVERHEAD_DIVISOR = 16;

  /** Bytes in the store, with those that are reserved for other volumes. */
  public record Usage(long all, long allVolumes, long wallet, long walletVolumes) {}

  public long bytes() {
    return Math.min(Math.max(reservedLeft, ofWallet()), UNPAID_BYTES + paidLeft);
  }

  /** The space in which a rental can save files of this size, however often it rewrites them. */
  static long spaceFor(long sizeBytes) {
    return SNAPSHOTS * (sizeBytes + sizeBytes / OVERHEAD_DIVISOR) + UNPAID_BYTES;
  }

  /** The largest size that a further rental of the volume can reserve. */
  long sizeMax() {
    return sizeMax(0);
  }

  /** The same for a running rental, whose own snapshots already take {@code ownBytes}. */
  long sizeMax(long ownBytes) {
    long ofSnapshot = (Math.max(reservedLeft, ofWallet()) + ownBytes - UNPAID_BYTES) / SNAPSHOTS;
    return Math.max(0, ofSnapshot / (OVERHEAD_DIVISOR + 1) * OVERHEAD_DIVISOR);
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
    return bytes() < Math.max(reservedLeft, ofWallet())
        ? "the size that its rentals have paid for"
        : limitOfWallet();
  }

  String limitOfWallet() {
    return ofStore() < limits.consumerBytesMax() - usage.wallet()
        ? "the wallet's share of the coordinator's store"
        : "the wallet's quota of " + limits.consumerBytesMax() + " bytes";
  }
}
