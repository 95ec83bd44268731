package network.assay.testchain.acceptance.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import network.assay.testchain.devnet.Devnet;

/** Runs programs in a folder, where it also keeps their output. They inherit no ASSAY_ variable. */
record Shell(Path folder, Map<String, String> variables) {
  private static final Duration LIMIT = Duration.ofMinutes(45);

  record Result(int exitCode, String out, String err) {}

  Shell(Path folder) {
    this(folder, Map.of());
  }

  Shell with(String name, Object value) {
    Map<String, String> more = new HashMap<>(variables);
    more.put(name, value.toString());
    return new Shell(folder, more);
  }

  /** Requires exit code 0, and returns the standard output. */
  String run(Object... command) throws IOException, InterruptedException {
    Result result = attempt(command);
    assertThat(result.exitCode())
        .as("%s%n%s%s", words(command), result.out(), result.err())
        .isZero();
    return result.out();
  }

  Result attempt(Object... command) throws IOException, InterruptedException {
    Path logs = Files.createDirectories(folder.resolve("commands"));
    Path out = Files.createTempFile(logs, null, ".out");
    Path err = Path.of(out + ".err");
    Process process =
        builder(command).redirectOutput(out.toFile()).redirectError(err.toFile()).start();
    try {
      assertThat(process.waitFor(LIMIT)).as("%s ends", words(command)).isTrue();
      return new Result(process.exitValue(), Files.readString(out), Files.readString(err));
    } finally {
      process.destroy();
    }
  }

  Process start(Path log, Object... command) throws IOException {
    return builder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
  }

  private ProcessBuilder builder(Object... command) {
    ProcessBuilder builder =
        new ProcessBuilder(words(command))
            .directory(folder.toFile())
            .redirectInput(new File("/dev/null"));
    builder.environment().keySet().removeIf(name -> name.startsWith("ASSAY_"));
    builder.environment().putAll(variables);
    return builder;
  }

  /** A list among the words stands for its elements. */
  private static List<String> words(Object... command) {
    return Stream.of(command)
        .<Object>flatMap(word -> word instanceof List<?> list ? list.stream() : Stream.of(word))
        .map(String::valueOf)
        .toList();
  }

  /** Adds the variables that {@code devnet up} prints. */
  Shell asConsumerOf(Devnet devnet) {
    return with("ASSAY_COORDINATOR", devnet.coordinatorUrl())
        .with("ASSAY_DEPLOYMENT", devnet.layout().deployment())
        .with("ASSAY_KEY_FILE", devnet.layout().keyFile("consumer"))
        .with("ASSAY_ORDERS", devnet.layout().orders());
  }
}
