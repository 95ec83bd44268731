package network.assay.coordinator.app.rentals;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.coordinator.app.problem.RefusedException;

/** Shares the uploads of volumes among wallets. Thread-safe. */
final class UploadSlots {
  /** restic opens five connections, and a wallet may have several rentals. */
  static final int OF_WALLET_MAX = 16;

  /** Beyond this, a wallet gets only its first slot. */
  static final int SHARED_MAX = 48;

  private static final int ALL_MAX = 256;

  private final List<Address> taken = new ArrayList<>();

  synchronized void take(Address wallet) {
    int own = Collections.frequency(taken, wallet);
    if (own >= OF_WALLET_MAX || taken.size() >= (own == 0 ? ALL_MAX : SHARED_MAX)) {
      throw RefusedException.unavailable("TOO_BUSY", "The store has too many uploads. Retry.");
    }
    taken.add(wallet);
  }

  synchronized void release(Address wallet) {
    taken.remove(wallet);
  }
}
