package network.assay.testchain.bench.month;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;

/** Runs the programs that the test needs besides Assay. */
final class Tools {
  private Tools() {}

  record Result(boolean succeeded, String output) {}

  static Result run(Path folder, String... command) throws IOException {
    Process process =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Result(process.onExit().join().exitValue() == 0, output);
  }
}
