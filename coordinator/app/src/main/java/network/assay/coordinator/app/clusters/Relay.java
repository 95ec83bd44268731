package network.assay.coordinator.app.clusters;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Nebula process of one cluster. {@link Relays} guards it with its lock. */
final class Relay {
  private static final Logger LOG = LoggerFactory.getLogger(Relay.class);

  /** A certificate that Nebula refuses must not keep the coordinator busy. */
  private static final long RESTART_PAUSE_MS = 5_000;

  private final RelayHost host;
  private final int port;
  private @Nullable Process process;
  private long generation;
  private boolean failureLogged;
  private volatile String lastLine = "";

  Relay(RelayHost host, int port) {
    this.host = host;
    this.port = port;
  }

  /** Whether the cluster's nodes are sent to this process, and not to a later one. */
  boolean serves(RelayRows.Cluster cluster) {
    return generation != 0 && generation == cluster.generation();
  }

  boolean needsStart(RelayRows.Cluster cluster, long nowMs) {
    boolean hasEnded = process == null || !process.isAlive();
    return !serves(cluster) || (hasEnded && nowMs - generation >= RESTART_PAUSE_MS);
  }

  void restart(RelayRows.Cluster cluster, String privateKey) {
    if (process != null && !process.isAlive()) {
      logFailure(lastLine);
    }
    stop();
    generation = cluster.generation();
    try {
      Process started = host.start(cluster, privateKey);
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

  /** Returns once its port is free. */
  void stop() {
    if (process != null) {
      Process _ = process.destroyForcibly().onExit().join();
      process = null;
    }
  }
}
