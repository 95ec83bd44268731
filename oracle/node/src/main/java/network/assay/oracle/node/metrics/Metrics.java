package network.assay.oracle.node.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.spring.RoleMetrics;

/**
 * A node's Micrometer counters, gauges and histograms, in Prometheus text format 0.0.4. Names never
 * come from input, so their number is bounded. {@link MetricNames} describes them.
 */
public final class Metrics {
  public static final String CONTENT_TYPE = "text/plain;version=0.0.4;charset=utf-8";

  private static final String PREFIX = "assay_oracle_";

  private static final Duration[] BUCKETS =
      Arrays.stream(new long[] {5, 25, 100, 500, 1_000, 2_500, 5_000, 10_000, 30_000, 60_000})
          .mapToObj(Duration::ofMillis)
          .toArray(Duration[]::new);

  private final PrometheusMeterRegistry registry;
  private final Map<String, Counter> counters = new ConcurrentHashMap<>();
  private final Map<Address, Counter> faults = new ConcurrentHashMap<>();
  private final Map<String, Timer> timers = new ConcurrentHashMap<>();
  private final Map<String, AtomicLong> levels = new ConcurrentHashMap<>();

  public Metrics() {
    this(new PrometheusMeterRegistry(PrometheusConfig.DEFAULT));
  }

  public Metrics(PrometheusMeterRegistry registry) {
    this.registry = registry;
    MetricNames.counters().forEach(name -> counters.put(name, counter(name)));
    timers.put("verify_seconds", timer("verify_seconds"));
    setLevel("questions_open", 0);
  }

  private Counter counter(String name) {
    return Counter.builder(PREFIX + name).description(MetricNames.help(name)).register(registry);
  }

  /** Creates a timer. The name's unit suffix is removed, because Micrometer appends it. */
  private Timer timer(String name) {
    return Timer.builder(PREFIX + name.replaceFirst("_seconds$", ""))
        .description(MetricNames.help(name))
        .serviceLevelObjectives(BUCKETS)
        .register(registry);
  }

  /** Increments the counter {@code assay_oracle_NAME_total}. */
  public void count(String name) {
    counters.computeIfAbsent(name, this::counter).increment();
  }

  public long counted(String name) {
    Counter counter = counters.get(name);
    return counter == null ? 0 : (long) counter.count();
  }

  /**
   * Increments {@code assay_oracle_peer_faults_total} for this peer. The number of labels is
   * bounded, because only oracles that are registered on chain reach this code.
   */
  public void fault(Address peer) {
    faults
        .computeIfAbsent(
            peer,
            _ ->
                Counter.builder(PREFIX + "peer_faults")
                    .description(MetricNames.help("peer_faults"))
                    .tag("oracle", peer.hex())
                    .register(registry))
        .increment();
  }

  /** Returns how many of this peer's calls and messages were rejected. */
  public long faultsOf(Address peer) {
    Counter counter = faults.get(peer);
    return counter == null ? 0 : (long) counter.count();
  }

  /** Registers the integer gauge {@code assay_oracle_NAME}, which each scrape reads. */
  public void gauge(String name, LongSupplier value) {
    measure(name, value::getAsLong);
  }

  /** Sets the gauge {@code assay_oracle_NAME}, which keeps this value until the next call. */
  public void setLevel(String name, long value) {
    levels.computeIfAbsent(name, this::newLevel).set(value);
  }

  public long level(String name) {
    AtomicLong level = levels.get(name);
    return level == null ? 0 : level.get();
  }

  private AtomicLong newLevel(String name) {
    AtomicLong level = new AtomicLong();
    gauge(name, level::get);
    return level;
  }

  /** Like {@link #gauge}, for fractional values. NaN means unknown. */
  public void measure(String name, DoubleSupplier value) {
    Gauge _ =
        Gauge.builder(PREFIX + name, value::getAsDouble)
            .description(MetricNames.help(name))
            .strongReference(true)
            .register(registry);
  }

  /** Records a duration in a histogram. The name must end in {@code _seconds}. */
  public void took(String name, long nanos) {
    timers.computeIfAbsent(name, this::timer).record(nanos, TimeUnit.NANOSECONDS);
  }

  /** Returns the gauges that are common to oracles, coordinators and agents. */
  public RoleMetrics shared() {
    return new RoleMetrics(registry, "oracle");
  }

  public String text() {
    return registry.scrape();
  }
}
