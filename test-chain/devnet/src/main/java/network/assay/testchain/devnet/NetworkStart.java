package network.assay.testchain.devnet;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Waits for the background process of {@code devnet up}, and repeats its progress. */
final class NetworkStart {
  static final String LOG = "serve.log";
  static final String ENGINE_FOLDER = "vllm";

  private static final Duration SILENCE_MAX = Duration.ofMinutes(20);

  private final Path folder;
  private final PrintWriter out;
  private final InstantSource clock;
  private int linesShown;

  NetworkStart(Path folder, PrintWriter out, InstantSource clock) {
    this.folder = folder;
    this.out = out;
    this.clock = clock;
  }

  /** Waits for as long as the process or its vLLM keeps writing to its log. */
  DevnetState await(Process process) throws IOException {
    Instant activeAt = clock.instant();
    long bytesSeen = 0;
    while (true) {
      boolean ended = endsSoon(process);
      showProgress();
      if (ended) {
        throw failure("The network failed to start." + lastError());
      }
      Optional<DevnetState> state = DevnetState.read(folder).filter(s -> s.pid() == process.pid());
      if (state.isPresent()) {
        return state.get();
      }
      Instant now = clock.instant();
      long bytes = bytesLogged();
      if (bytes != bytesSeen) {
        bytesSeen = bytes;
        activeAt = now;
      } else if (now.isAfter(activeAt.plus(SILENCE_MAX))) {
        process.destroy();
        throw failure(
            "The network was stopped after %d minutes without progress."
                .formatted(SILENCE_MAX.toMinutes()));
      }
    }
  }

  private static boolean endsSoon(Process process) {
    try {
      return process.waitFor(200, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      process.destroy();
      Thread.currentThread().interrupt();
      throw new DevnetException("Interrupted. The network was stopped.", e);
    }
  }

  private long bytesLogged() {
    Path engineLog = folder.resolve(ENGINE_FOLDER).resolve("vllm.log");
    return folder.resolve(LOG).toFile().length() + engineLog.toFile().length();
  }

  private void showProgress() throws IOException {
    List<String> lines = completeLines().stream().filter(NetworkStart::isProgress).toList();
    lines.stream().skip(linesShown).forEach(out::println);
    linesShown = lines.size();
  }

  private static boolean isProgress(String line) {
    return line.startsWith("[");
  }

  /** The last line that is neither progress nor a frame of a stack trace. */
  private String lastError() throws IOException {
    return completeLines().reversed().stream()
        .filter(line -> !line.isBlank() && !isProgress(line) && !line.startsWith("\t"))
        .findFirst()
        .map(line -> " " + line)
        .orElse("");
  }

  private List<String> completeLines() throws IOException {
    String log = new String(Files.readAllBytes(folder.resolve(LOG)), UTF_8);
    return log.substring(0, log.lastIndexOf('\n') + 1).lines().toList();
  }

  private DevnetException failure(String cause) {
    return new DevnetException(cause + " See " + folder.resolve(LOG) + ".");
  }
}
