package network.assay.oracle.node.telemetry;

import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.oracle.node.chain.ChainException;
import network.assay.oracle.report.telemetry.Agreement;
import network.assay.oracle.report.telemetry.BatchExchange;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;

/** Runs the exchange, the agreement and retention on Spring's scheduler. */
final class TelemetryTasks implements SchedulingConfigurer {
  private static final Logger LOG = LoggerFactory.getLogger(TelemetryTasks.class);
  private static final int ROUNDS_PER_SLOT = 10;
  private static final long ROUND_MIN_MS = 250;

  private final TelemetryChain chain;
  private final TelemetryStore store;
  private final Intake intake;
  private final HttpPeers peers;
  private final Agreement agreement;
  private final Duration retention;
  private final Map<URI, BatchExchange> exchanges = new ConcurrentHashMap<>();
  private final Set<URI> running = ConcurrentHashMap.newKeySet();
  private final Map<String, String> lastFailures = new ConcurrentHashMap<>();

  TelemetryTasks(
      TelemetryChain chain,
      TelemetryStore store,
      Intake intake,
      HttpPeers peers,
      Agreement agreement,
      Duration retention) {
    this.chain = chain;
    this.store = store;
    this.intake = intake;
    this.peers = peers;
    this.agreement = agreement;
    this.retention = retention;
  }

  @Override
  public void configureTasks(ScheduledTaskRegistrar tasks) {
    long slotMs = chain.schedule().slotS() * 1_000;
    Duration round = Duration.ofMillis(Math.max(ROUND_MIN_MS, slotMs / ROUNDS_PER_SLOT));
    tasks.addFixedDelayTask(this::exchange, round);
    tasks.addFixedDelayTask(() -> attempt("agreement", () -> agreement.step(chain.nowS())), round);
    tasks.addFixedDelayTask(() -> attempt("retention", this::prune), Duration.ofMinutes(10));
  }

  /** Each peer has a thread of its own, so that a slow one delays no other. */
  private void exchange() {
    Set<URI> urls = Set.copyOf(peers.urls().values());
    exchanges.keySet().retainAll(urls);
    for (URI url : urls) {
      if (running.add(url)) {
        BatchExchange exchange =
            exchanges.computeIfAbsent(url, _ -> new BatchExchange(peers.at(url), intake));
        Thread.startVirtualThread(() -> {
          try {
            attempt("exchange", exchange::step);
          } finally {
            running.remove(url);
          }
        });
      }
    }
  }

  private void prune() {
    long nowS = chain.nowS();
    long firstHour = chain.schedule().hourAt(nowS) - Agreement.WINDOW_HOURS - 2;
    store.prune(nowS - retention.toSeconds(), firstHour);
  }

  /** Every task runs again, so a failure is only logged, and only when its cause changes. */
  private void attempt(String task, Runnable work) {
    try {
      work.run();
      lastFailures.remove(task);
    } catch (ChainException e) {
      LOG.debug("The telemetry {} waits for the chain: {}", task, e.getMessage());
    } catch (RuntimeException e) {
      String cause = String.valueOf(e.getMessage());
      if (!cause.equals(lastFailures.put(task, cause))) {
        LOG.warn("The telemetry {} failed and will be retried: {}", task, cause);
        LOG.debug("The failure's trace follows.", e);
      }
    }
  }
}
