package network.assay.testchain.bench.work;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Measures the peak live heap of a task, excluding garbage. */
final class LiveMemory {
  private LiveMemory() {}

  /**
   * Runs the task while repeatedly forcing garbage collections and reading the heap usage.
   *
   * @return the largest increase over the usage before the task, in bytes
   */
  static long mostBytes(Runnable work) {
    long before = bytes();
    long most = 0;
    CompletableFuture<Void> running = CompletableFuture.runAsync(work);
    while (!running.isDone()) {
      most = Math.max(most, bytes() - before);
    }
    running.join();
    return most;
  }

  private static long bytes() {
    System.gc();
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP)
        .map(MemoryPoolMXBean::getCollectionUsage)
        .filter(Objects::nonNull)
        .mapToLong(MemoryUsage::getUsed)
        .sum();
  }
}
