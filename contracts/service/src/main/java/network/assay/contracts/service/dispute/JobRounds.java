package network.assay.contracts.service.dispute;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import network.assay.contracts.protocol.JobIds;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/**
 * Runs a step for each listed job once per polling round. Up to 16 jobs run concurrently, so a slow
 * verification or an unresponsive oracle does not block the other jobs. A job is skipped while its
 * previous step is unfinished. A step that throws is retried in the next round.
 */
public final class JobRounds implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(JobRounds.class);
  private static final int CONCURRENT_JOBS_MAX = 16;

  private final ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Semaphore permits = new Semaphore(CONCURRENT_JOBS_MAX, true);
  private final Set<Long> running = ConcurrentHashMap.newKeySet();
  private final Map<Long, String> failures = new ConcurrentHashMap<>();

  /** Starts the rounds. Call it at most once. */
  public void start(Duration round, Supplier<Collection<Long>> jobs, LongConsumer step) {
    scheduler.setVirtualThreads(true);
    scheduler.initialize();
    var _ = scheduler.scheduleWithFixedDelay(() -> startSteps(jobs, step), round);
  }

  private void startSteps(Supplier<Collection<Long>> jobs, LongConsumer step) {
    try {
      Set<Long> listed = new LinkedHashSet<>(jobs.get());
      failures.keySet().retainAll(listed);
      listed.stream()
          .filter(running::add)
          .forEach(jobId -> threads.execute(() -> run(jobId, step)));
    } catch (RuntimeException e) {
      if (!threads.isShutdown()) {
        LOG.warn("The disputed jobs cannot be listed: {}", e.getMessage());
      }
    }
  }

  private void run(long jobId, LongConsumer step) {
    permits.acquireUninterruptibly();
    try {
      if (!threads.isShutdown()) {
        step.accept(jobId);
        failures.remove(jobId);
      }
    } catch (RuntimeException e) {
      String reason = Objects.requireNonNullElse(e.getMessage(), e.toString());
      if (!threads.isShutdown() && !reason.equals(failures.put(jobId, reason))) {
        LOG.warn("Dispute of job {}: {}", JobIds.text(jobId), reason);
      }
    } finally {
      permits.release();
      running.remove(jobId);
    }
  }

  /** Why the last step of a job failed, by job id. */
  public Map<Long, String> failures() {
    return Map.copyOf(failures);
  }

  @Override
  public void close() {
    threads.shutdownNow();
    scheduler.setAwaitTerminationSeconds(10);
    scheduler.shutdown();
    try {
      if (!threads.awaitTermination(10, TimeUnit.SECONDS)) {
        LOG.warn("A dispute step did not stop within 10 s.");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
