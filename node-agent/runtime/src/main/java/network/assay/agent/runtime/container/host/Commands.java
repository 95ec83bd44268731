package network.assay.agent.runtime.container.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.files.Utf8Paths;

/** Runs programs on the host, with a timeout and a limit on their output. */
public final class Commands {
  private static final int OUTPUT_MAX = 4 << 20;
  private static final int SHOWN_MAX = 500;

  /** A script that unescapes its arguments. The appended x preserves trailing line breaks. */
  private static final String UNESCAPE =
      "for w; do w=$(printf '%bx' \"$w\"); shift; set -- \"$@\" \"${w%x}\"; done; exec \"$@\"";

  private Commands() {}

  /**
   * The exit code and output of a program.
   *
   * @param out all of stdout
   * @param err the first 4 MiB of stderr
   */
  public record Answer(int exitCode, String out, String err) {
    public boolean ok() {
      return exitCode == 0;
    }

    /** Returns the end of stderr, or of stdout if stderr is blank, for an error message. */
    public String complaint() {
      String all = (err.isBlank() ? out : err).strip();
      return all.length() > SHOWN_MAX ? "…" + all.substring(all.length() - SHOWN_MAX) : all;
    }
  }

  /**
   * Runs a command and returns its exit code and output. Throws on a timeout or too much output,
   * but not on a nonzero exit code. A daemon that the command starts must close stdout and stderr.
   */
  public static Answer run(Map<String, String> env, Duration timeout, List<String> command)
      throws SandboxException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(inUtf8(command));
    builder.environment().putAll(env);
    Process process;
    try {
      process = builder.redirectInput(ProcessBuilder.Redirect.from(NOTHING)).start();
    } catch (IOException e) {
      throw new SandboxException(command.getFirst() + " cannot be run: " + e.getMessage(), e);
    }
    long deadlineNs = System.nanoTime() + timeout.toNanos();
    Future<byte[]> out = collect(process.getInputStream());
    Future<byte[]> err = collect(process.getErrorStream());
    try {
      if (!process.waitFor(timeout)) {
        throw new TimeoutException();
      }
      byte[] stdout = out.get(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
      byte[] stderr = err.get(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
      if (stdout.length > OUTPUT_MAX) {
        throw new SandboxException(shown(command) + " printed more than " + OUTPUT_MAX + " bytes.");
      }
      return new Answer(process.exitValue(), new String(stdout, UTF_8), new String(stderr, UTF_8));
    } catch (TimeoutException e) {
      throw new SandboxException(shown(command) + " timed out after " + timeout + ".", e);
    } catch (ExecutionException e) {
      throw new SandboxException("Cannot read the output of " + shown(command) + ".", e);
    } finally {
      process.destroyForcibly();
    }
  }

  /**
   * Wraps a command so that the program receives its arguments in UTF-8. Java encodes arguments in
   * the locale's character set. If that is not UTF-8, they are escaped and a shell restores them.
   */
  public static List<String> inUtf8(List<String> command) {
    if (UTF_8.name().equals(System.getProperty("sun.jnu.encoding"))
        || command.stream().allMatch(Utf8Paths::isAscii)) {
      return command;
    }
    List<String> words = new ArrayList<>(List.of("sh", "-c", UNESCAPE, "sh"));
    for (String word : command) {
      StringBuilder escaped = new StringBuilder();
      for (byte b : word.getBytes(UTF_8)) {
        escaped.append(b < 0 || b == '\\' ? "\\0" + Integer.toOctalString(b & 0xff) : (char) b);
      }
      words.add(escaped.toString());
    }
    return words;
  }

  /** Runs a command and returns its stdout. Throws unless the exit code is 0. */
  public static String must(Duration timeout, String... command)
      throws SandboxException, InterruptedException {
    List<String> words = Arrays.asList(command);
    Answer answer = run(Map.of(), timeout, words);
    if (!answer.ok()) {
      throw new SandboxException(
          shown(words) + " failed with " + answer.exitCode() + ": " + answer.complaint());
    }
    return answer.out();
  }

  static String shown(List<String> command) {
    String all = String.join(" ", command);
    return all.length() > SHOWN_MAX ? all.substring(0, SHOWN_MAX) + "…" : all;
  }

  /** Finds a program on the PATH or in the sbin directories. */
  public static Optional<Path> find(String program) {
    String path = System.getenv().getOrDefault("PATH", "") + ":/usr/local/sbin:/usr/sbin:/sbin";
    return Arrays.stream(path.split(":", -1))
        .filter(folder -> !folder.isEmpty())
        .map(folder -> Path.of(folder, program))
        .filter(Files::isExecutable)
        .findFirst();
  }

  private static final java.io.File NOTHING = new java.io.File("/dev/null");

  /** Drains the stream on a platform thread, because a virtual thread may find no free carrier. */
  private static Future<byte[]> collect(InputStream in) {
    FutureTask<byte[]> task =
        new FutureTask<>(() -> {
          try (in) {
            byte[] kept = in.readNBytes(OUTPUT_MAX + 1);
            long _ = in.transferTo(OutputStream.nullOutputStream());
            return kept;
          }
        });
    Thread.ofPlatform().daemon().name("command-output").start(task);
    return task;
  }
}
