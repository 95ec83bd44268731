package network.assay.agent.app.host;

import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.agent.execute.container.Availability;
import network.assay.agent.execute.container.GpuPool;
import network.assay.contracts.protocol.ContainerFeature;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Offers what the last self-test saw work. A failed job only causes a new test, and a withdrawal
 * needs two failed test containers in a row.
 */
public final class TestedHost implements Availability, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TestedHost.class);
  static final Duration ROUND = Duration.ofSeconds(5);

  /**
   * The pause between tests doubles up to this, which limits the work that failing jobs can cause.
   */
  static final long RETEST_ROUNDS = Duration.ofMinutes(1).dividedBy(ROUND);

  static final long ROUTINE_ROUNDS = Duration.ofHours(1).dividedBy(ROUND);

  /** Unfinished jobs have deadlines, so a hanging test must not hold up the agent's start. */
  private static final Duration WAIT_MAX = Duration.ofSeconds(30);

  private final Probe probe;
  private final List<Offering> sold;
  private final TestedGpus gpus;
  private final AtomicBoolean suspected = new AtomicBoolean();
  private final CountDownLatch firstRound = new CountDownLatch(1);
  private final Thread thread = Thread.ofPlatform().daemon().name("self-test").unstarted(this::run);
  private volatile Map<Offering, Failure> failed = Map.of();
  private volatile boolean tested;
  private volatile boolean closed;
  private long rounds;
  private long pauseRounds;
  private long nextPauseRounds = 1;

  public TestedHost(Probe probe, Set<ContainerFeature> features, TestedGpus gpus) {
    this.probe = probe;
    this.sold = Offering.of(features);
    this.gpus = gpus;
  }

  /** Runs rounds in the background until {@link #close}. */
  public void start() {
    thread.start();
  }

  private void run() {
    try {
      while (!closed) {
        loggedRound();
        firstRound.countDown();
        Thread.sleep(ROUND);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void loggedRound() throws InterruptedException {
    List<String> failuresBefore = tested ? failures() : List.of();
    String offerBefore = tested ? describeOffer() : "";
    try {
      round();
    } catch (RuntimeException e) {
      LOG.warn("The self-test could not be completed, and will be repeated.", e);
    }
    failures().stream().filter(text -> !failuresBefore.contains(text)).forEach(LOG::warn);
    if (!describeOffer().equals(offerBefore)) {
      LOG.info("{}", describeOffer());
    }
  }

  private String describeOffer() {
    List<String> passed = sold.stream().filter(this::offers).map(Offering::subject).toList();
    return passed.isEmpty()
        ? "No containers are offered."
        : "The self-test passed for " + String.join(", ", passed) + "." + gpus.describe();
  }

  /** Reads the GPUs' use, and runs the tests that are due. */
  public void round() throws InterruptedException {
    rounds++;
    if (rounds % ROUTINE_ROUNDS == 0) {
      suspect(gpus.withoutJob());
    }
    pauseRounds--;
    boolean retest = tested && pauseRounds <= 0;
    boolean testsOfferings =
        !tested
            || (retest && (suspected.getAndSet(false) || !failed.isEmpty() || gpus.anyFailed()));
    if (testsOfferings) {
      failed = testOfferings();
      tested = true;
    }
    boolean testedGpus =
        offersContainers() && gpus.round(retest, features(sold.stream().filter(this::offers)));
    if (retest && (testsOfferings || testedGpus)) {
      pauseRounds = nextPauseRounds;
      nextPauseRounds = Math.min(2 * nextPauseRounds, RETEST_ROUNDS);
    }
  }

  private static Set<ContainerFeature> features(Stream<Offering> offerings) {
    return offerings.flatMap(each -> each.features().stream()).collect(Collectors.toSet());
  }

  /** One container with all features is enough on a working host. */
  private Map<Offering, Failure> testOfferings() throws InterruptedException {
    Set<ContainerFeature> all = features(sold.stream());
    Map<Offering, Failure> found = new EnumMap<>(Offering.class);
    if (probe.failure(all, List.of()).isEmpty()) {
      return found;
    }
    for (Offering each : sold) {
      if (!each.needsAny(found.keySet())) {
        probe
            .failure(each.features(), List.of())
            .ifPresent(cause -> found.put(each, each.failure(cause)));
      }
    }
    return found;
  }

  public List<Offering> sold() {
    return sold;
  }

  public TestedGpus gpus() {
    return gpus;
  }

  public Optional<Failure> failure(Offering offering) {
    return Optional.ofNullable(failed.get(offering));
  }

  public boolean offers(Offering offering) {
    return tested && !offering.needsAny(failed.keySet());
  }

  @Override
  public boolean offers(ContainerFeature feature) {
    return offers(Offering.providing(feature));
  }

  @Override
  public boolean offersContainers() {
    return offers(Offering.CONTAINERS);
  }

  @Override
  public Optional<String> withheld(String uuid) {
    return offersContainers()
        ? gpus.withheld(uuid)
        : Optional.of("no container has passed the self-test");
  }

  @Override
  public List<String> failures() {
    if (!tested) {
      return List.of("Containers are not offered yet, because their self-test is still running.");
    }
    Stream<Failure> all = Stream.concat(failed.values().stream(), gpus.failures().stream());
    return Stream.concat(all.map(Failure::text), gpus.noneLeft().stream()).toList();
  }

  @Override
  public void suspect(List<GpuPool.Card> cards) {
    gpus.suspect(cards);
    suspected.set(true);
  }

  @Override
  public void awaitFirstTest() throws InterruptedException {
    if (!firstRound.await(WAIT_MAX.toSeconds(), TimeUnit.SECONDS)) {
      LOG.warn("The self-test is still running. Each offer follows once its test has passed.");
    }
  }

  @Override
  public void close() {
    closed = true;
    thread.interrupt();
    try {
      thread.join(WAIT_MAX.toMillis());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
