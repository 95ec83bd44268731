package network.assay.contracts.client.rpc;

import java.util.List;

/**
 * Learns how far above the usual limit an endpoint's log range goes. It climbs from below, because
 * a request that is far too wide may get no answer at all. Thread-safe.
 */
final class WideRange {
  /** The limit of most paid plans. */
  static final int USUAL_BLOCKS = 10_000;

  /** Multiples of the usual limit. Providers choose round limits. */
  private static final List<Integer> STEPS =
      List.of(1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000);

  private static final int SUCCESSES_BEFORE_RETRY = 200;

  private int step;
  private int failedStep;
  private int successesLeft;

  synchronized int size() {
    return USUAL_BLOCKS * STEPS.get(step);
  }

  synchronized void accepted(int blocks) {
    if (blocks >= size()) {
      successesLeft = Math.max(0, successesLeft - 1);
      int end = successesLeft > 0 ? failedStep : STEPS.size();
      step = Math.max(0, Math.min(step + 1, end - 1));
    }
  }

  synchronized void failed() {
    failedStep = step;
    step = 0;
    successesLeft = SUCCESSES_BEFORE_RETRY;
  }
}
