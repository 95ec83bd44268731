package network.assay.testchain.devnet;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Runs tasks in parallel and waits for all of them. The first failure is thrown after every task
 * has ended.
 */
public final class Parallel {
  private Parallel() {}

  public static <T> List<T> all(List<Callable<T>> tasks) {
    List<T> results = new ArrayList<>();
    // Use platform threads: the tasks can be CPU-bound, and virtual threads are not preempted.
    try (ExecutorService pool = Executors.newThreadPerTaskExecutor(Thread::new)) {
      List<Future<T>> futures = pool.invokeAll(tasks);
      for (Future<T> future : futures) {
        results.add(future.get());
      }
      return results;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new DevnetException("interrupted", e);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause
          ? cause
          : new DevnetException(String.valueOf(e.getMessage()), e);
    }
  }
}
