package network.assay.agent.app.cards;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.checkpoint.ServeCommand;
import network.assay.oracle.models.vllm.VllmProcess;
import org.jspecify.annotations.Nullable;

/** Starts and stops the vLLM server of one model. One thread at a time. */
public final class ModelServer {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(30);
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL = Duration.ofMillis(500);

  private final ServerSettings settings;
  private final String url;
  private final Path log;
  private volatile Map<String, String> variables = Map.of();
  private final Predicate<String> answers;
  private @Nullable VllmProcess child;

  /** Until then, a server that has not answered yet may still be loading. */
  private OptionalLong loadingUntilNs = OptionalLong.empty();

  /**
   * Starts nothing yet.
   *
   * @param answers whether the server at a URL is up
   */
  ModelServer(ServerSettings settings, String url, Path log, Predicate<String> answers) {
    this.settings = settings;
    this.url = url;
    this.log = log;
    this.answers = answers;
  }

  /** Gives a child process the variables that this model needs. */
  public ModelServer serving(Manifest model) {
    variables = ServeCommand.exactVariables(model);
    return this;
  }

  /** Returns once the server answers. Call {@link #stop} afterwards, also if this throws. */
  public void start(List<String> cards) throws InterruptedException {
    if (settings.isChild()) {
      Map<String, String> environment = new HashMap<>(ServeCommand.LOOPBACK);
      environment.putAll(variables);
      environment.put("CUDA_VISIBLE_DEVICES", String.join(",", cards));
      child = VllmProcess.start(settings.command(), URI.create(url).getPort(), environment, log);
      return;
    }
    long endNs = System.nanoTime() + START_TIMEOUT.toNanos();
    run("start", settings.start(), START_TIMEOUT);
    loadingUntilNs = OptionalLong.of(endNs);
    while (!answers.test(url)) {
      if (System.nanoTime() - endNs > 0) {
        throw new ModelException(
            "The server at %s did not answer within %d minutes of its start command."
                .formatted(url, START_TIMEOUT.toMinutes()));
      }
      Thread.sleep(POLL);
    }
    loadingUntilNs = OptionalLong.empty();
  }

  /** Only a child is watched. The provider's own service has its own supervisor. */
  boolean hasExited() {
    return child != null && !child.process().isAlive();
  }

  /** Returns once the server is gone. Repeating it is harmless. */
  public void stop() throws InterruptedException {
    if (child != null) {
      child.close();
      child = null;
    } else if (!settings.isChild()) {
      stopService();
    }
  }

  /**
   * A stop command often fails if nothing runs, so the server's silence counts, unless it may be
   * loading.
   */
  private void stopService() throws InterruptedException {
    String cause = "Its stop command has ended. See " + log + ".";
    try {
      run("stop", settings.stop(), STOP_TIMEOUT);
      loadingUntilNs = OptionalLong.empty();
    } catch (ModelException e) {
      if (loadingUntilNs.isPresent() && System.nanoTime() - loadingUntilNs.getAsLong() < 0) {
        throw e;
      }
      cause = String.valueOf(e.getMessage());
    }
    if (answers.test(url)) {
      throw new ModelException("The server at " + url + " still answers. " + cause);
    }
  }

  private void run(String name, List<String> command, Duration timeout)
      throws InterruptedException {
    Process process;
    try {
      process =
          new ProcessBuilder(command)
              .redirectInput(Path.of("/dev/null").toFile())
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
              .start();
    } catch (IOException e) {
      throw new ModelException("The %s command cannot run: %s".formatted(name, e.getMessage()), e);
    }
    try {
      if (!process.waitFor(timeout.toSeconds(), TimeUnit.SECONDS)) {
        throw new ModelException(
            "The %s command did not end within %d minutes.".formatted(name, timeout.toMinutes()));
      }
    } finally {
      process.destroyForcibly();
    }
    if (process.exitValue() != 0) {
      throw new ModelException(
          "The %s command exited with %d. See %s.".formatted(name, process.exitValue(), log));
    }
  }
}
