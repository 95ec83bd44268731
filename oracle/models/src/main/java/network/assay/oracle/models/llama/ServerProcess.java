package network.assay.oracle.models.llama;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import network.assay.oracle.inference.manifest.ModelException;

/** One run of llama-server, from its start until it ends. */
record ServerProcess(Process process, int port, String hardware, OutputTail log) {
  private static final int START_TIMEOUT_MINUTES = 15;

  /**
   * The shell becomes the server and leaves a watcher on its standard input. The pipe closes when
   * this JVM ends in any way, kill -9 included; the watcher then ends the server and deletes its
   * folder.
   */
  private static final String WATCHER =
      "exec 3<&0; (trap '' INT TERM; read -r _ <&3; kill -9 $$; rm -rf \"$0\") >/dev/null 2>&1 &"
          + " exec \"$@\" </dev/null 3<&-";

  /** Returns when the server has loaded its model. The folder is deleted when the server ends. */
  static ServerProcess start(List<String> command, Map<String, String> environment, Path folder)
      throws IOException {
    List<String> watched = new ArrayList<>(List.of("/bin/sh", "-c", WATCHER, folder.toString()));
    watched.addAll(command);
    ProcessBuilder builder = new ProcessBuilder(watched).redirectErrorStream(true);
    // These variables could change the numerics, and the provider would then fail its audits.
    builder.environment().keySet().removeIf(name -> name.startsWith("LLAMA_"));
    builder.environment().putAll(environment);
    Process process = builder.start();
    StartupLog startup = new StartupLog();
    OutputTail log = new OutputTail(process.getInputStream(), startup);
    awaitStart(process, startup);
    if (!startup.port().isDone()) {
      kill(process);
      throw new ModelException("llama-server did not start. It reported: " + log.lastLines());
    }
    return new ServerProcess(process, startup.port().join(), startup.hardware(), log);
  }

  private static void awaitStart(Process process, StartupLog startup) {
    try {
      CompletableFuture.anyOf(startup.port(), process.onExit())
          .get(START_TIMEOUT_MINUTES, TimeUnit.MINUTES);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException failure) {
      kill(process);
    }
  }

  static void kill(Process process) {
    // Unlike the process itself, its handle leaves the log open for its last lines.
    process.toHandle().destroyForcibly();
    process.onExit().completeOnTimeout(process, 10, TimeUnit.SECONDS).join();
  }
}
