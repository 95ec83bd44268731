package network.assay.oracle.node.inference.questions;

import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/**
 * Keeps answers and refunds out of the gas that is reserved for verdicts. The balance shows only
 * mined transactions, so the gas of pending ones is bounded. Thread-safe.
 */
final class SpareGas {
  /** Enough for two of the largest deliveries. */
  private static final int PENDING_MAX = 5_000_000;

  /** The router's own gas, with the longest text. */
  private static final int ROUTER_GAS = 355_000;

  private final Semaphore pending = new Semaphore(PENDING_MAX, true);
  private final BooleanSupplier isLeft;

  SpareGas(BooleanSupplier isLeft) {
    this.isLeft = isLeft;
  }

  /**
   * Waits for room, and then sends a transaction if spare gas is left.
   *
   * @param send returns once it is mined
   */
  void spend(long callbackGas, Runnable send) {
    int gas = Math.clamp(ROUTER_GAS + callbackGas, ROUTER_GAS, PENDING_MAX);
    try {
      pending.acquire(gas);
      try {
        if (isLeft.getAsBoolean()) {
          send.run();
        }
      } finally {
        pending.release(gas);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
