package network.assay.testchain.acceptance.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import network.assay.testchain.acceptance.Steps;

/** The process of {@code assay ROLE up}, with its log beside its configuration. */
final class Service implements AutoCloseable {
  private final Callable<Process> launcher;
  private final Path log;
  private Process process;

  private Service(Callable<Process> launcher, Path log) throws Exception {
    this.launcher = launcher;
    this.log = log;
    this.process = launcher.call();
  }

  static Service start(Shell shell, List<?> assay, Path config, String logName) throws Exception {
    Path log = config.resolveSibling(logName);
    return new Service(() -> shell.start(log, assay, "up", "--config", config), log);
  }

  /**
   * Waits until it has printed this text. On a busy machine an oracle's first RPC call can time
   * out, so that exit is followed by a restart, as under a service manager. Any other exit fails.
   */
  void awaitOutput(String text) {
    Steps.polling(text + " in " + log)
        .until(() -> {
          boolean isAlive = process.isAlive();
          String output = Files.readString(log);
          if (output.contains(text)) {
            return true;
          }
          if (!isAlive) {
            assertThat(output).as("%s after an exit", log).contains("STOP  chain");
            process = launcher.call();
          }
          return false;
        });
  }

  int awaitExit() throws InterruptedException {
    assertThat(process.waitFor(Duration.ofMinutes(3))).as("%s ends", log).isTrue();
    return process.exitValue();
  }

  void requireAlive() throws IOException {
    assertThat(process.isAlive()).as("%s:%n%s", log, Files.readString(log)).isTrue();
  }

  /** Sends SIGTERM, as a service manager does. */
  void stop() throws InterruptedException {
    process.destroy();
    awaitExit();
  }

  @Override
  public void close() {
    List<ProcessHandle> children = process.descendants().toList();
    process.destroy();
    // The second signal keeps it from finishing its running answers first.
    process.onExit().completeOnTimeout(process, 1, TimeUnit.SECONDS).join().destroy();
    process.onExit().completeOnTimeout(process, 20, TimeUnit.SECONDS).join();
    process.destroyForcibly();
    children.forEach(ProcessHandle::destroyForcibly);
  }
}
