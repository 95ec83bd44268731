package network.assay.agent.gpu.matrix;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Compiles kernels by running NVIDIA's nvcc as a separate process. */
record Nvcc(Path program) implements PtxCompiler {
  private static final int TIMEOUT_S = 120;

  static Optional<PtxCompiler> find() {
    String path = Optional.ofNullable(System.getenv("PATH")).orElse("");
    return Stream.concat(Arrays.stream(path.split(":")), Stream.of("/usr/local/cuda/bin"))
        .map(folder -> Path.of(folder, "nvcc"))
        .filter(Files::isExecutable)
        .findFirst()
        .map(Nvcc::new);
  }

  @Override
  public byte[] compile(String source, int capability) {
    try {
      Path folder = Files.createTempDirectory("assay-nvcc");
      Path from = Files.writeString(folder.resolve("assay.cu"), source);
      Path to = folder.resolve("assay.ptx");
      Path log = folder.resolve("log");
      try {
        run(log, "-ptx", "-arch=compute_" + capability, "-o", to.toString(), from.toString());
        return (Files.readString(to) + "\0").getBytes(StandardCharsets.UTF_8);
      } finally {
        for (Path file : List.of(from, to, log, folder)) {
          boolean _ = Files.deleteIfExists(file);
        }
      }
    } catch (IOException e) {
      throw new EngineException(program + " cannot be run: " + e.getMessage());
    }
  }

  private void run(Path log, String... arguments) throws IOException {
    List<String> command =
        Stream.concat(Stream.of(program.toString()), Arrays.stream(arguments)).toList();
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      if (!process.waitFor(TIMEOUT_S, TimeUnit.SECONDS)) {
        throw new EngineException(program + " timed out after " + TIMEOUT_S + " s.");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new EngineException("interrupted while " + program + " compiled");
    } finally {
      process.destroy();
    }
    if (process.exitValue() != 0) {
      throw new EngineException(
          program + " does not compile the kernels: " + Files.readString(log).strip());
    }
  }
}
