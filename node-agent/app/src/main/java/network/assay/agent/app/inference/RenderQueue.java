package network.assay.agent.app.inference;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.protocol.Address;

/**
 * Shares a model's renderer or tokenizer. A free worker goes to the waiting wallet that holds the
 * fewest, so slow requests win no larger share. {@link HostedModel#enter} bounds the queue.
 * Thread-safe.
 */
final class RenderQueue {
  /** Above the minute after which a renderer gives up on the requests that hold its workers. */
  private static final long WAIT_MAX_S = 90;

  /** Of wallets that hold equally many workers, the first is next. */
  private final SequencedMap<Address, Queue<CountDownLatch>> waiting = new LinkedHashMap<>();

  /** The wallet of each busy worker. */
  private final List<Address> holders = new ArrayList<>();

  private final int workers;

  RenderQueue(int workers) {
    this.workers = workers;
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
      holders.remove(wallet);
      startNext();
    } else if (turns.isEmpty()) {
      waiting.remove(wallet);
    }
  }

  private void startNext() {
    if (holders.size() < workers && !waiting.isEmpty()) {
      Address next =
          Collections.min(
              waiting.keySet(),
              Comparator.comparingInt(wallet -> Collections.frequency(holders, wallet)));
      holders.add(next);
      Queue<CountDownLatch> turns = Objects.requireNonNull(waiting.remove(next));
      turns.remove().countDown();
      if (!turns.isEmpty()) {
        waiting.putLast(next, turns);
      }
    }
  }
}
