package network.assay.testchain.devnet;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The OS process of a chain node. Starts it, waits until it responds, and stops it. */
final class ChainProcess implements AutoCloseable {

  private static final Pattern RESULT = Pattern.compile("\"result\"\\s*:\\s*\"([^\"]*)\"");
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(1);

  private final Process process;
  private final URI rpc;
  private final Path log;
  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(CALL_TIMEOUT)
          .build();

  private ChainProcess(Process process, URI rpc, Path log) {
    this.process = process;
    this.rpc = rpc;
    this.log = log;
  }

  static ChainProcess start(ProcessBuilder command, Path folder, String name, int port) {
    try {
      Files.createDirectories(folder);
      Path log = folder.resolve(name + ".log");
      Process process =
          command
              .redirectErrorStream(true)
              .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
              .redirectOutput(log.toFile())
              .start();
      return new ChainProcess(process, URI.create("http://127.0.0.1:" + port), log);
    } catch (IOException e) {
      throw new DevnetException(
          "Cannot start " + command.command().getFirst() + ": " + e.getMessage(), e);
    }
  }

  URI rpc() {
    return rpc;
  }

  long pid() {
    return process.pid();
  }

  /** Waits until the chain's head is at least {@code block}. */
  ChainProcess awaitBlock(long block, Duration limit) {
    long end = System.nanoTime() + limit.toNanos();
    while (System.nanoTime() < end) {
      if (!process.isAlive()) {
        throw new DevnetException(
            "The chain exited with code %d at startup: %s See %s."
                .formatted(process.exitValue(), firstError(), log));
      }
      if (head() >= block) {
        return this;
      }
      pause();
    }
    close();
    throw new DevnetException(
        "the chain gave no block " + block + " within " + limit.toSeconds() + " s; see " + log);
  }

  /**
   * Returns the log's first ERROR line. Without one, returns its first line, where a node reports
   * an invalid option.
   */
  private String firstError() {
    try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
      List<String> start = lines.limit(1_000).filter(line -> !line.isBlank()).toList();
      return Stream.concat(start.stream().filter(line -> line.contains("ERROR")), start.stream())
          .findFirst()
          .orElse("It printed nothing.");
    } catch (IOException e) {
      return "Its log is unreadable.";
    }
  }

  private long head() {
    try {
      return Long.decode(call("eth_blockNumber", "[]"));
    } catch (DevnetException notYet) {
      return -1;
    }
  }

  private static void pause() {
    try {
      TimeUnit.MILLISECONDS.sleep(50);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new DevnetException("interrupted while the chain started", e);
    }
  }

  String call(String method, String params) {
    String body =
        "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"" + method + "\",\"params\":" + params + "}";
    HttpRequest request =
        HttpRequest.newBuilder(rpc)
            .timeout(CALL_TIMEOUT)
            .header("content-type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    try {
      String answer = http.send(request, HttpResponse.BodyHandlers.ofString()).body();
      if (answer.contains("\"error\"")) {
        throw new DevnetException(method + " was refused: " + answer);
      }
      Matcher matcher = RESULT.matcher(answer);
      return matcher.find() ? matcher.group(1) : "";
    } catch (IOException e) {
      throw new DevnetException("no answer to " + method + " from " + rpc, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new DevnetException("interrupted during " + method, e);
    }
  }

  void kill() {
    var _ = process.destroyForcibly().onExit().join();
  }

  @Override
  public void close() {
    process.destroy();
    try {
      if (!process.waitFor(10, TimeUnit.SECONDS)) {
        process.destroyForcibly().waitFor(5, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
    http.close();
  }
}
