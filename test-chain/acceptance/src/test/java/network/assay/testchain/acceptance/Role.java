package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.testchain.fixtures.TestJvm;

/**
 * One role in an operating-system process of its own, started from its configuration file as an
 * operator would.
 */
public final class Role implements AutoCloseable {
  private final String word;
  private final Path config;
  private final Map<String, String> environment;
  private String extraClassPath = "";
  private long saidBefore;
  private Process process;

  Role(String word, Path config) throws IOException {
    this(word, config, Map.of());
  }

  public Role(String word, Path config, Map<String, String> environment) throws IOException {
    this.environment = environment;
    this.word = word;
    this.config = config;
    this.process = spawn();
  }

  private Process spawn() throws IOException {
    List<String> command = TestJvm.assay(word);
    int classPath = command.indexOf("-cp") + 1;
    command.set(classPath, command.get(classPath) + extraClassPath);
    Path out = config.resolveSibling("process.out");
    saidBefore = Files.exists(out) ? Files.size(out) : 0;
    command.addAll(List.of("up", "--config", config.toString()));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().putAll(environment);
    return builder
        .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(out.toFile()))
        .start();
  }

  /** The first part of what it printed since it began that looks so; empty where none does yet. */
  Optional<String> said(Pattern pattern) throws IOException {
    byte[] all = Files.readAllBytes(config.resolveSibling("process.out"));
    int from = (int) Math.min(all.length, saidBefore);
    Matcher found = pattern.matcher(new String(all, from, all.length - from, UTF_8));
    return found.find() ? Optional.of(found.group(1)) : Optional.empty();
  }

  long pid() {
    return process.pid();
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /** Ends the story at once, with the process's last words, where it died without being killed. */
  void requireAlive() {
    if (process.isAlive()) {
      return;
    }
    try {
      List<String> lines = Files.readAllLines(config.resolveSibling("process.out"));
      throw new AssertionError(
          word
              + " ended by itself: "
              + String.join("\n", lines.subList(0, Math.min(lines.size(), 12))));
    } catch (IOException e) {
      throw new AssertionError(word + " ended by itself", e);
    }
  }

  /** kill -9: no shutdown hook runs, nothing is flushed. */
  public void kill() {
    process.destroyForcibly();
    if (!ended(10)) {
      throw new IllegalStateException(word + " survived SIGKILL");
    }
  }

  private boolean ended(long limitS) {
    try {
      return process.waitFor(limitS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Sends SIGTERM, and does not wait. */
  public void terminate() {
    process.destroy();
  }

  /** Starts it again, from now on with one more entry on its class path. */
  public void restartWith(Path classes) throws IOException {
    extraClassPath = File.pathSeparator + classes;
    restart();
  }

  public void restart() throws IOException {
    process = spawn();
  }

  @Override
  public void close() {
    process.destroy();
    if (!ended(1)) {
      process.destroy(); // Otherwise it would finish its running answers first.
    }
    if (!ended(20)) {
      kill();
    }
  }
}
