package network.assay.agent.app.confidential;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.vllm.VllmProcess;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A vLLM process that starts again on its port when it ends. Its output is discarded, because a
 * Python error can quote a prompt.
 */
final class ChildServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ChildServer.class);
  private static final Path NO_LOG = Path.of("/dev/null");
  private static final Duration RESTART_PAUSE = Duration.ofSeconds(5);

  /** Returns once the server is ready. */
  @FunctionalInterface
  interface Starter {
    VllmProcess start(int port, Path log);
  }

  private final Starter starter;
  private final Thread supervisor;
  private volatile VllmProcess current;

  /**
   * If the start fails, it is repeated with this log to find the cause. That run gets no prompt.
   */
  ChildServer(Starter starter, Path failureLog) {
    this.starter = starter;
    try {
      current = starter.start(VllmProcess.ANY_PORT, NO_LOG);
    } catch (ModelException unexplained) {
      starter.start(VllmProcess.ANY_PORT, failureLog).close();
      throw unexplained;
    }
    supervisor = Thread.ofPlatform().daemon().name("vllm-supervisor").start(this::supervise);
  }

  String url() {
    return current.url();
  }

  boolean isRunning() {
    return current.process().isAlive();
  }

  void restart() {
    current.close();
  }

  private void supervise() {
    try {
      while (true) {
        LOG.warn(
            "The server at {} ended with status {}, and restarts.",
            url(),
            current.process().waitFor());
        Thread.sleep(RESTART_PAUSE);
        startAgain();
      }
    } catch (InterruptedException _) {
      current.close();
    }
  }

  private void startAgain() {
    try {
      current = starter.start(URI.create(url()).getPort(), NO_LOG);
    } catch (ModelException e) {
      LOG.warn("{}", e.getMessage());
    }
  }

  @Override
  public void close() {
    supervisor.interrupt();
    current.close();
  }
}
