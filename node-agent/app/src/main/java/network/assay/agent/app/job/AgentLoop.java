package network.assay.agent.app.job;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import java.util.function.Supplier;
import network.assay.agent.app.schedule.TaskGroup;
import network.assay.agent.execute.Assignment;
import network.assay.agent.execute.Moment;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Ports;
import network.assay.contracts.protocol.JobIds;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The agent's periodic tasks: polling the chain, advancing the jobs, receiving assignments and
 * renewing offers.
 */
public final class AgentLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AgentLoop.class);

  /** The number of RPC requests per transaction: gas estimate, fees, nonce and broadcast. */
  private static final int REQUESTS_TO_SEND = 4;

  /** Caps the estimated RPC delay, so that an outage does not fail jobs that still have time. */
  private static final long RPC_DELAY_MAX_S = 120;

  /**
   * The intervals of the periodic tasks.
   *
   * @param tick the interval at which the jobs advance
   * @param poll the interval at which the chain is polled
   * @param retry the interval at which the other tasks repeat or retry
   */
  public record Intervals(Duration tick, Duration poll, Duration retry) {
    public static Intervals defaults() {
      return new Intervals(Duration.ofMillis(100), Duration.ofMillis(500), Duration.ofSeconds(1));
    }
  }

  /** A chain timestamp, the monotonic time at which it was requested, and the request's latency. */
  private record Reading(long chainTimeS, long askedMs, long latencyMs) {}

  private final Ports ports;
  private final Intervals intervals;
  private final TaskGroup tasks = new TaskGroup("agent");
  private final JobBook book;
  private volatile Reading reading = new Reading(0, 0, 0);
  private volatile String chainError = "the chain has not been read yet";
  private volatile String coordinatorError = "";

  /**
   * Creates the loop without starting it.
   *
   * @param books creates the {@code JobBook}, given this loop for its clock and executor
   */
  public AgentLoop(Ports ports, Intervals intervals, Function<AgentLoop, JobBook> books) {
    this.ports = ports;
    this.intervals = intervals;
    this.book = books.apply(this);
  }

  public ExecutorService executor() {
    return tasks.executor();
  }

  /** Returns a clock that gives the last chain time read, and an estimate of the RPC delay. */
  public Supplier<Moment> clock() {
    return () -> {
      Reading last = reading;
      long nowMs = monotonicMs();
      long delayMs = nowMs - last.askedMs() + REQUESTS_TO_SEND * last.latencyMs();
      return new Moment(
          last.chainTimeS(),
          nowMs,
          ports.chain().pace(),
          Math.min(RPC_DELAY_MAX_S, delayMs / 1_000));
    };
  }

  private long monotonicMs() {
    return ports.clock().monotonicNs() / 1_000_000;
  }

  private void readChainTime() throws PortException {
    long askedMs = monotonicMs();
    long chainTimeS = ports.chain().chainTimeS();
    reading = new Reading(chainTimeS, askedMs, monotonicMs() - askedMs);
  }

  public JobBook book() {
    return book;
  }

  /**
   * Reads the chain once, resumes the journal's jobs and starts the periodic tasks.
   *
   * @param offers one publisher for each way of pricing: per job or per second
   * @throws PortException if the chain cannot be read, because deadlines need the chain's time
   */
  public void start(OfferPublisher... offers) throws PortException {
    readChainTime();
    book.resume();
    tasks.every("advance the jobs", intervals.tick(), book::tick);
    tasks.every("read the chain", intervals.poll(), this::poll);
    if (offers.length > 0 || !book.lines().isEmpty()) {
      tasks.every("receive assignments", intervals.retry(), () -> watch(List.of(offers)));
    }
    for (OfferPublisher publisher : offers) {
      tasks.every("renew an offer", intervals.retry(), () -> renew(publisher));
    }
  }

  private void watch(List<OfferPublisher> offers) throws PortException, InterruptedException {
    try {
      ports.coordinator().watch(this::take, this::asked, this::forgotten);
    } catch (PortException | RuntimeException e) {
      coordinatorError = String.valueOf(e.getMessage());
      offers.forEach(OfferPublisher::republish);
      throw e;
    }
  }

  /** Renews the offer. Success shows that the coordinator is reachable, even without jobs. */
  private void renew(OfferPublisher publisher) throws PortException {
    if (publisher.renew(reading.chainTimeS())) {
      coordinatorError = "";
    }
  }

  /** Periodically publishes the public key with which consumers encrypt inputs for this device. */
  public void publish(InputKeyRing keys) {
    tasks.every(
        "publish the input key", intervals.retry(), () -> keys.publish(ports.coordinator()));
  }

  private void poll() throws PortException {
    try {
      readChainTime();
      chainError = "";
    } catch (PortException e) {
      chainError = String.valueOf(e.getMessage());
      throw e;
    }
    book.poll();
  }

  private void take(Assignment assignment) {
    coordinatorError = "";
    try {
      Optional<String> left = book.offerAssignment(assignment);
      left.ifPresent(
          why -> LOG.info("assignment {} ignored: {}", JobIds.text(assignment.jobId()), why));
    } catch (PortException e) {
      // No retry is needed: the coordinator resends pending assignments on every reconnect.
      LOG.warn(
          "assignment {} could not be checked: {}",
          JobIds.text(assignment.jobId()),
          e.getMessage());
    }
  }

  /** Accepts or declines an order that is not on chain yet, without blocking the caller. */
  private void asked(Assignment assignment) {
    coordinatorError = "";
    tasks.execute(() -> {
      String job = JobIds.text(assignment.jobId());
      try {
        Optional<String> left = book.offerAsked(assignment);
        if (left.isEmpty()) {
          LOG.info("job {}: accepted before it is opened", job);
        } else {
          decline(assignment, left.get());
        }
      } catch (PortException | RuntimeException e) {
        decline(assignment, String.valueOf(e.getMessage()));
      }
    });
  }

  /** Tells the coordinator that the order is declined, so it can ask another device at once. */
  private void decline(Assignment assignment, String why) {
    LOG.info(
        "order of job {} not accepted before it is paid: {}", JobIds.text(assignment.jobId()), why);
    try {
      ports
          .coordinator()
          .progress(assignment.jobId(), "DECLINED", why.substring(0, Math.min(512, why.length())));
    } catch (PortException e) {
      LOG.debug(
          "the coordinator was not notified and will detect the disconnect: {}", e.getMessage());
    }
  }

  private void forgotten(long jobId) {
    tasks.execute(() -> {
      try {
        book.remind(jobId);
      } catch (PortException | RuntimeException e) {
        LOG.info("job {}, which the coordinator forgot: {}", JobIds.text(jobId), e.getMessage());
      }
    });
  }

  /** Returns the problem that prevents all work, or an empty string if there is none. */
  public String lastError() {
    return chainError.isEmpty() ? coordinatorError : chainError;
  }

  /** Stops all tasks. Unfinished jobs resume at the next start. */
  @Override
  public void close() {
    tasks.close();
  }
}
