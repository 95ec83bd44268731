package network.assay.contracts.service.preflight;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import network.assay.contracts.service.preflight.GpuDriver.View;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices a GPU that becomes usable after a service has chosen its GPUs. The service must then
 * start again. Start the watch before that choice, so that it misses none.
 */
public final class DriverWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DriverWatch.class);
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private final GpuDriver driver;
  private final Supplier<Set<String>> otherDevices;
  private final Set<String> atStart;
  // Not a scheduled task, because a hung driver would hold up the others.
  private final Thread thread = Thread.ofVirtual().name("driver-watch").unstarted(this::run);
  private volatile Optional<String> problem = Optional.empty();
  private volatile Optional<String> arrival = Optional.empty();

  DriverWatch(GpuDriver driver, Supplier<Set<String>> otherDevices) throws InterruptedException {
    this.driver = driver;
    this.otherDevices = otherDevices;
    this.atStart = look();
  }

  /**
   * Looks now, and then every ten seconds.
   *
   * @param otherDevices further names whose arrival counts, such as those of CDI
   */
  public static DriverWatch start(Supplier<Set<String>> otherDevices) throws InterruptedException {
    DriverWatch watch = new DriverWatch(new GpuDriver(), otherDevices);
    watch.thread.start();
    return watch;
  }

  private void run() {
    try {
      while (true) {
        Thread.sleep(INTERVAL);
        check();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  void check() throws InterruptedException {
    Set<String> devices = look();
    devices.removeAll(atStart);
    if (!devices.isEmpty()) {
      arrival = Optional.of(String.join(", ", devices) + " became available after the start.");
    }
  }

  private Set<String> look() throws InterruptedException {
    View view = driver.look();
    if (!view.problem().equals(problem)) {
      view.problem().ifPresent(LOG::warn);
    }
    problem = view.problem();
    Set<String> devices = new TreeSet<>(view.gpus());
    // A CDI file that comes before its driver is not worth a start.
    if (!devices.isEmpty() || problem.isEmpty()) {
      devices.addAll(otherDevices.get());
    }
    return devices;
  }

  /** Why the service does not use a GPU of this machine. */
  public Optional<String> problem() {
    return problem.or(this::arrival);
  }

  /** Present once the service must start again. It names the new devices. */
  public Optional<String> arrival() {
    return arrival;
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
