package network.assay.agent.app.confidential.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The files and programs of a host. */
public record Machine(Path root, List<Path> searchPath) {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final int BYTES_MAX = 1 << 16;

  public static Machine local() {
    String path = System.getenv().getOrDefault("PATH", "");
    return new Machine(Path.of("/"), Stream.of(path.split(":")).map(Path::of).toList());
  }

  /** The start of a file, or nothing if it is unreadable. */
  String read(String file) {
    try (InputStream in = Files.newInputStream(root.resolve(file))) {
      return new String(in.readNBytes(BYTES_MAX), UTF_8);
    } catch (IOException e) {
      return "";
    }
  }

  boolean has(String file) {
    return Files.exists(root.resolve(file));
  }

  /** A program's output, or nothing if it is missing, fails or hangs. */
  String run(String program, String... arguments) throws InterruptedException {
    Optional<Path> file =
        searchPath.stream()
            .map(folder -> folder.resolve(program))
            .filter(Files::isExecutable)
            .findFirst();
    if (file.isEmpty()) {
      return "";
    }
    List<String> command =
        Stream.concat(Stream.of(file.get().toString()), Stream.of(arguments)).toList();
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      try {
        return process.waitFor(TIMEOUT) && process.exitValue() == 0
            ? new String(process.getInputStream().readNBytes(BYTES_MAX), UTF_8)
            : "";
      } finally {
        process.destroyForcibly();
      }
    } catch (IOException e) {
      return "";
    }
  }

  /** The first group of the first match. */
  static Optional<String> find(String regex, String text) {
    return Pattern.compile(regex, Pattern.MULTILINE)
        .matcher(text)
        .results()
        .findFirst()
        .map(match -> match.group(1));
  }
}
