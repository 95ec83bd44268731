package network.assay.coordinator.app.scheduling;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.service.Health;
import network.assay.coordinator.app.monitoring.CoordinatorHealth;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Creates periodic tasks. Spring starts and stops those that are declared as beans. */
public final class PeriodicTasks {
  private final TaskScheduler scheduler;
  private final MeterRegistry meters;
  private final CoordinatorHealth health;

  public PeriodicTasks(
      ThreadPoolTaskScheduler scheduler, MeterRegistry meters, CoordinatorHealth health) {
    // By default the scheduler ends before the HTTP server has finished its requests.
    scheduler.setAcceptTasksAfterContextClose(true);
    this.scheduler = scheduler;
    this.meters = meters;
    this.health = health;
  }

  /** A task whose failures are logged but do not affect the coordinator's health. */
  public PeriodicTask background(String name, Duration interval, Runnable step) {
    Timer timer = meters.timer("assay.coordinator.task", "task", name);
    return new PeriodicTask(scheduler, name, interval, timer.wrap(step));
  }

  /** A health component whose reading can block, which a probe or a scrape must not wait for. */
  public PeriodicTask sampled(String name, Duration interval, Supplier<HealthReading> reading) {
    var latest = new AtomicReference<>(HealthReading.degraded("not checked yet"));
    health.add(name, () -> Objects.requireNonNull(latest.get()));
    return background(name + " health", interval, () -> latest.set(Health.read(reading)));
  }

  /** A task that is a health component of the same name. */
  public PeriodicTask monitored(String name, Duration interval, Runnable step) {
    PeriodicTask task = background(name, interval, step);
    health.add(name, task::health);
    return task;
  }
}
