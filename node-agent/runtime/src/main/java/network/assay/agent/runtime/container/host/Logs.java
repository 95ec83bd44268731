package network.assay.agent.runtime.container.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.agent.execute.container.ContainerOutcome;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.SandboxException;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.content.ContentHasher;

/**
 * Pipes a run's output into its log file, which either rotates or stops one byte past the limit.
 */
public final class Logs {
  public static final Duration END_TIMEOUT = Duration.ofMinutes(1);
  private static final int COMPLAINT_BYTES_MAX = 2_000;
  private static final long DROP_TIMEOUT_NS = 20_000_000_000L;

  /**
   * The script that starts a command with its output redirected to the log's pipe. It changes to
   * the run's folder first, because podman's conmon leaves files in its working directory.
   */
  private static final String START = "cd \"${pipe%/*}\" && exec \"$@\" >\"$pipe\" 2>&1 </dev/null";

  private Logs() {}

  /**
   * Returns a command that starts {@code inner} with stdout and stderr piped to the run's log. The
   * pipe outlives the agent. Unless the log rotates, the pipe closes when the limit is exceeded.
   *
   * @param engineBytes the number of bytes that the engine itself writes first
   */
  public static List<String> piped(
      RunFolder folder, ContainerSpec spec, int engineBytes, List<String> inner) {
    Optional<RotatingLog> rotating = rotating(folder, spec);
    String writer = rotating.isPresent() ? RotatingLog.WRITER : "stdbuf -o0 head -c \"$2\"";
    int bytes =
        rotating
            .map(RotatingLog::segmentBytes)
            .orElse(spec.limits().logBytesMax() + engineBytes + 1);
    String script =
        "rm -f \"$1\" && mkfifo -m 600 \"$1\" || exit 125; pipe=$1; "
            + "exec 5>\"$4\"; flock 5; "
            + writer
            + " <\"$1\" >>\"$3\" 2>/dev/null & exec 5>&-; shift 4; "
            + START;
    String pipe = folder.logPipe().toString();
    String lock = folder.logLock().toString();
    return shell(
        script, List.of(pipe, Integer.toString(bytes), folder.log().toString(), lock), inner);
  }

  /**
   * Waits until all output of an exited container has been copied to the log.
   *
   * @return false if the log's pipe is still open after {@link #END_TIMEOUT}
   */
  public static boolean awaitEnd(RunFolder folder) throws SandboxException, InterruptedException {
    List<String> wait =
        List.of("flock", "--wait=" + END_TIMEOUT.toSeconds(), folder.logLock().toString(), "true");
    return !Files.exists(folder.logLock())
        || Commands.run(Map.of(), END_TIMEOUT.multipliedBy(2), wait).ok();
  }

  /** Returns a command that runs {@code inner} and appends its output to a running job's log. */
  public static List<String> joined(RunFolder folder, List<String> inner) {
    return shell("pipe=$1; shift; " + START, List.of(folder.logPipe().toString()), inner);
  }

  private static List<String> shell(String script, List<String> arguments, List<String> inner) {
    return Stream.of(List.of("setsid", "sh", "-c", script, "sh"), arguments, inner)
        .flatMap(List::stream)
        .toList();
  }

  public static Optional<RotatingLog> rotating(RunFolder folder, ContainerSpec spec) {
    return spec.options().has(ContainerFeature.FULL_RESULT)
        ? Optional.of(new RotatingLog(folder.log(), spec.limits().logBytesMax()))
        : Optional.empty();
  }

  /** Discards the engine's own output: waits until the log has this size, then empties the log. */
  public static void drop(Path log, int bytes) throws IOException, InterruptedException {
    long endNs = System.nanoTime() + DROP_TIMEOUT_NS;
    while (!Files.exists(log) || Files.size(log) < bytes) {
      if (System.nanoTime() > endNs) {
        throw new IOException(
            "expected the engine's " + bytes + " bytes in " + log + ", got fewer");
      }
      Thread.sleep(2);
    }
    try (FileChannel channel = FileChannel.open(log, StandardOpenOption.WRITE)) {
      FileChannel _ = channel.truncate(0);
    }
  }

  /** Truncates the log to its limit, and returns its size and content root. */
  public static ContainerOutcome.Log keep(Path log, int logBytesMax) throws IOException {
    if (!Files.exists(log)) {
      return ContainerOutcome.Log.empty();
    }
    boolean cut = Files.size(log) > logBytesMax;
    if (cut) {
      try (FileChannel channel = FileChannel.open(log, StandardOpenOption.WRITE)) {
        FileChannel _ = channel.truncate(logBytesMax);
      }
    }
    ContentHasher hasher = new ContentHasher();
    try (InputStream in = Files.newInputStream(log)) {
      long _ = in.transferTo(hasher);
    }
    return new ContainerOutcome.Log(hasher.length(), cut, hasher.root());
  }

  /** Returns the engine's error message from the log of a container that failed to start. */
  public static String complaint(RunFolder folder)
      throws SandboxException, IOException, InterruptedException {
    boolean _ = awaitEnd(folder);
    if (!Files.exists(folder.log())) {
      return "";
    }
    try (InputStream in = Files.newInputStream(folder.log())) {
      String text = new String(in.readNBytes(COMPLAINT_BYTES_MAX), UTF_8);
      // Remove NUL characters and the container ids that podman prints for its services.
      return text.replaceAll("(?m)^[0-9a-f]{64}\n|\0", "").strip();
    }
  }
}
