package network.assay.agent.app.inference;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.protocol.Address;

/**
 * Lets wallets take turns at a model's renderer or tokenizer. A wallet's next request waits for at
 * most one waiting request of each other wallet. {@link HostedModel#enter} bounds the queue.
 * Thread-safe.
 */
final class RenderQueue {
  /** Above the minute after which a renderer gives up on the requests that hold its workers. */
  private static final long WAIT_MAX_S = 90;

  /** The first wallet is next. */
  private final SequencedMap<Address, Queue<CountDownLatch>> waiting = new LinkedHashMap<>();

  private int freeWorkers;

  RenderQueue(int workers) {
    this.freeWorkers = workers;
  }

  /**
   * Waits for a worker.
   *
   * @throws RequestRefused if none becomes free in time
   */
  Place enter(Address wallet) throws InterruptedException {
    CountDownLatch turn = join(wallet);
    boolean hasWorker = false;
    try {
      hasWorker = turn.await(WAIT_MAX_S, TimeUnit.SECONDS);
      if (!hasWorker) {
        throw Refusals.busy("The device's renderer was not free within " + WAIT_MAX_S + " s.");
      }
      return () -> leave(wallet, turn);
    } finally {
      if (!hasWorker) {
        leave(wallet, turn);
      }
    }
  }

  private synchronized CountDownLatch join(Address wallet) {
    CountDownLatch turn = new CountDownLatch(1);
    waiting.computeIfAbsent(wallet, _ -> new ArrayDeque<>()).add(turn);
    startNext();
    return turn;
  }

  private synchronized void leave(Address wallet, CountDownLatch turn) {
    Queue<CountDownLatch> turns = waiting.get(wallet);
    if (turns == null || !turns.remove(turn)) {
      freeWorkers++;
      startNext();
    } else if (turns.isEmpty()) {
      waiting.remove(wallet);
    }
  }

  private void startNext() {
    if (freeWorkers > 0 && !waiting.isEmpty()) {
      freeWorkers--;
      var next = waiting.pollFirstEntry();
      next.getValue().remove().countDown();
      if (!next.getValue().isEmpty()) {
        waiting.putLast(next.getKey(), next.getValue());
      }
    }
  }
}
