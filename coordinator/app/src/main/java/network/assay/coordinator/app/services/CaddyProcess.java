package network.assay.coordinator.app.services;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.service.ConfigProblem;
import network.assay.coordinator.app.process.ChildProcesses;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs Caddy beside the coordinator, and starts it again if it ends. */
public final class CaddyProcess implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CaddyProcess.class);
  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

  /** Without a {@link ServiceHandOver}, every service is down until the coordinator is back. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  private static final String READY = "serving initial configuration";

  private final ProcessBuilder builder;
  private volatile Process process;
  private boolean closed;

  /** Returns once Caddy listens. */
  public CaddyProcess(ServicesConfig config, ServiceFiles files, Gate gate) throws IOException {
    Path storage =
        Files.createDirectories(config.storageFolder().orElse(files.caddyStorage()))
            .toAbsolutePath();
    Files.writeString(files.caddyfile(), Caddyfile.text(config, storage, gate.port()));
    this.builder =
        ChildProcesses.builder(
            List.of(config.caddy(), "run", "--config", files.caddyfile().toString()));
    // It must send no visitor to a proxy.
    builder.environment().keySet().removeIf(name -> name.equalsIgnoreCase("http_proxy"));
    List.of("HOME", "XDG_DATA_HOME", "XDG_CONFIG_HOME")
        .forEach(name -> builder.environment().put(name, storage.toString()));
    this.process = start(builder);
  }

  private static Process start(ProcessBuilder command) throws IOException {
    Process started = command.start();
    CompletableFuture<String> outcome = new CompletableFuture<>();
    Thread.ofPlatform().daemon().name("caddy-log").start(() -> follow(started, outcome));
    String last =
        outcome
            .completeOnTimeout("It took too long.", START_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
            .join();
    if (!last.equals(READY)) {
      started.destroyForcibly();
      throw new ConfigProblem(
          "Caddy did not start: %s Services need Caddy 2.6 or later (services.caddy), and the right to listen on their ports."
              .formatted(last));
    }
    return started;
  }

  /** Completes the outcome with {@link #READY}, or with the last line of a failed start. */
  private static void follow(Process started, CompletableFuture<String> outcome) {
    String last = "";
    try (BufferedReader output = started.inputReader(UTF_8)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        last = line;
        if (line.contains(READY)) {
          outcome.complete(READY);
        } else if (line.startsWith("{\"level\":\"error\"")) {
          LOG.warn("Caddy: {}", line);
        }
      }
    } catch (IOException e) {
      LOG.debug("Caddy's output ended: {}", e.getMessage());
    }
    outcome.complete(last + ".");
  }

  /** Call it every few seconds. */
  public synchronized void restartIfEnded() {
    if (closed || process.isAlive()) {
      return;
    }
    try {
      LOG.warn("Caddy ended with the exit code {}, and is started again.", process.exitValue());
      process = start(builder);
    } catch (IOException | ConfigProblem e) {
      LOG.warn("{}", e.getMessage());
    }
  }

  public HealthReading health() {
    return process.isAlive()
        ? HealthReading.up("Caddy is running")
        : HealthReading.degraded("Caddy is not running; see the log");
  }

  /** Caddy closes its ports, and ends after its running requests. */
  synchronized void stop() {
    closed = true;
    // Process.destroy would close Caddy's output too, and its next log line would kill it.
    boolean _ = process.toHandle().destroy();
  }

  boolean hasEnded() {
    return !process.isAlive();
  }

  @Override
  public synchronized void close() {
    stop();
    try {
      if (!process.waitFor(STOP_TIMEOUT)) {
        process.destroyForcibly();
      }
    } catch (InterruptedException _) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }
}
