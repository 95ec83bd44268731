package network.assay.coordinator.app.clusters;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import network.assay.contracts.protocol.cluster.internal.ClusterTerms;
import network.assay.contracts.protocol.cluster.internal.RelayRoute;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Nebula process of one cluster. {@link Relays} guards it with its lock. */
final class Relay {
  private static final Logger LOG = LoggerFactory.getLogger(Relay.class);

  /** A certificate that Nebula refuses must not keep the coordinator busy. */
  private static final long RESTART_PAUSE_MS = 5_000;

  private final RelayHost host;
  private final ClusterTerms terms;
  private final int port;
  private final Set<String> revoked = new TreeSet<>();
  private final Map<Long, Long> reportedAtMsByJob = new HashMap<>();
  private @Nullable Process process;
  private long startedAtMs;
  private boolean failureLogged;
  private volatile String lastLine = "";

  Relay(RelayHost host, ClusterTerms terms, int port) {
    this.host = host;
    this.terms = terms;
    this.port = port;
  }

  int port() {
    return port;
  }

  /** Takes a paid report of one of its nodes, and runs with all that its nodes have revoked. */
  RelayRoute billed(long jobId, List<String> moreRevoked, long nowMs) {
    reportedAtMsByJob.put(jobId, nowMs);
    boolean changed = false;
    for (String fingerprint : moreRevoked) {
      changed |= revoked.size() < ClusterTerms.REVOKED_MAX && revoked.add(fingerprint);
    }
    if (changed || (hasEnded() && nowMs - startedAtMs >= RESTART_PAUSE_MS)) {
      restart(nowMs);
    }
    return new RelayRoute(host.config().address() + ":" + port, startedAtMs, List.copyOf(revoked));
  }

  private boolean hasEnded() {
    return process == null || !process.isAlive();
  }

  private void restart(long nowMs) {
    if (process != null && !process.isAlive()) {
      logFailure(lastLine);
    }
    stop();
    startedAtMs = Math.max(nowMs, startedAtMs + 1);
    try {
      Process started = host.start(terms, revoked, port);
      process = started;
      Thread.ofPlatform().daemon().name("relay-log").start(() -> follow(started));
    } catch (IOException e) {
      logFailure(String.valueOf(e.getMessage()));
    }
  }

  private void logFailure(String cause) {
    if (!failureLogged) {
      LOG.warn("The relay on port {} ended, and is started again: {}", port, cause);
    }
    failureLogged = true;
  }

  /** Anybody can make Nebula log, so only its last line is kept. */
  private void follow(Process started) {
    try (BufferedReader output = started.inputReader(UTF_8)) {
      output.lines().forEach(line -> lastLine = line);
    } catch (IOException | UncheckedIOException e) {
      LOG.debug("The output of the relay on port {} ended: {}", port, e.getMessage());
    }
  }

  void retire(long jobId) {
    reportedAtMsByJob.remove(jobId);
  }

  /** Whether one of its nodes has been billed since then, and has not ended. */
  boolean isUsedSince(long sinceMs) {
    reportedAtMsByJob.values().removeIf(atMs -> atMs < sinceMs);
    return !reportedAtMsByJob.isEmpty();
  }

  /** Returns once its port is free. */
  void stop() {
    if (process != null) {
      Process _ = process.destroyForcibly().onExit().join();
      process = null;
    }
  }
}
