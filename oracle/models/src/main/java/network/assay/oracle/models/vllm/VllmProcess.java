package network.assay.oracle.models.vllm;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.oracle.inference.manifest.ModelException;

/** A vLLM server on loopback that this process has started. It ends when this process ends. */
public record VllmProcess(Process process, String url) implements AutoCloseable {
  public static final int ANY_PORT = 0;

  private static final int PORT_MAX = 65_535;

  /** A large model can take this long to load and compile. */
  private static final Duration START_TIMEOUT = Duration.ofHours(2);

  /**
   * The pipe closes when this JVM ends in any way. vLLM ends its own children on SIGTERM, but can
   * miss it while it starts.
   */
  private static final String WATCHER =
      "exec 3<&0; (trap '' INT TERM; read -r _ <&3; kill $$; sleep 20; kill -9 $$ $(pgrep -P $$)) >/dev/null 2>&1 &"
          + " exec \"$@\" </dev/null 3<&-";

  /** Adds the address to the command, and returns when the server is ready. */
  public static VllmProcess start(
      List<String> command, int wantedPort, Map<String, String> environment, Path log) {
    return start("vLLM", command, wantedPort, environment, log);
  }

  /** The same for another server with vLLM's address options and health route. */
  public static VllmProcess start(
      String name,
      List<String> command,
      int wantedPort,
      Map<String, String> environment,
      Path log) {
    try {
      int port = wantedPort == ANY_PORT ? LoopbackPorts.reserve() : requireFree(wantedPort);
      List<String> words = new ArrayList<>(List.of("/bin/sh", "-c", WATCHER, "vllm"));
      words.addAll(command);
      words.addAll(List.of("--host", "127.0.0.1", "--port", Integer.toString(port)));
      CacheFiles.createParent(log);
      ProcessBuilder builder =
          new ProcessBuilder(words).redirectErrorStream(true).redirectOutput(log.toFile());
      builder.environment().remove("VLLM_API_KEY");
      // Without cached bytecode, every start compiles thousands of modules.
      builder.environment().remove("PYTHONDONTWRITEBYTECODE");
      builder.environment().put("VLLM_NO_USAGE_STATS", "1");
      builder.environment().putAll(environment);
      VllmProcess server = new VllmProcess(builder.start(), "http://127.0.0.1:" + port);
      if (!server.awaitHealth()) {
        server.close();
        throw new ModelException(
            "%s did not start. %s Its log is %s.".formatted(name, lastError(log), log));
      }
      return server;
    } catch (IOException e) {
      throw new ModelException(name + " cannot be started: " + e.getMessage(), e);
    }
  }

  /** Another server's health route would otherwise pass for this one's. */
  private static int requireFree(int port) {
    if (port < 1 || port > PORT_MAX) {
      throw new ModelException("A port is from 1 to %d, and not %d.".formatted(PORT_MAX, port));
    }
    if (!LoopbackPorts.isFree(port)) {
      throw new ModelException(
          "The port %d is in use. Choose another with --port.".formatted(port));
    }
    return port;
  }

  private boolean awaitHealth() {
    Instant deadline = Instant.now().plus(START_TIMEOUT);
    while (process.isAlive()
        && Instant.now().isBefore(deadline)
        && !Thread.currentThread().isInterrupted()) {
      try {
        var _ = new VllmHttp(url).get("/health");
        return true;
      } catch (ModelException _) {
        LockSupport.parkNanos(Duration.ofMillis(250).toNanos());
      }
    }
    return false;
  }

  private static String lastError(Path log) throws IOException {
    return new String(Files.readAllBytes(log), UTF_8)
        .lines()
        .filter(line -> line.matches("(?i).*(error|not found)\\b[:,].*"))
        .filter(line -> !line.contains("See root cause"))
        .reduce((_, last) -> last)
        .map(line -> line.replaceFirst("^\\(\\w+ pid=\\d+\\)\\s*", ""))
        .map(line -> line.substring(0, Math.min(line.length(), 400)))
        .orElse("");
  }

  /** Ends the server without waiting for its running requests. */
  void kill() {
    List<ProcessHandle> children = process.descendants().toList();
    process.destroyForcibly().onExit().join();
    children.forEach(ProcessHandle::destroyForcibly);
  }

  /** Returns when the server has freed its memory. */
  @Override
  public void close() {
    List<ProcessHandle> children = process.descendants().toList();
    process.destroy();
    process.onExit().completeOnTimeout(process, 20, TimeUnit.SECONDS).join();
    children.forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
  }
}
