package network.assay.testchain.bench.inference;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.service.CacheFiles;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs the real sentence-transformers library as a benchmark's peer. */
record SentenceTransformers(String python) {
  private static final int LIBRARY_MISSING = 3;
  private static final int TIMEOUT_MINUTES = 15;

  /** In the Python that {@code ASSAY_PYTHON} names, or else in {@code python3}. */
  static SentenceTransformers defaults() {
    return new SentenceTransformers(System.getenv().getOrDefault("ASSAY_PYTHON", "python3"));
  }

  String whyMissing() {
    return "not measured: "
        + python
        + " has no sentence-transformers. Set ASSAY_PYTHON to a Python that has it.";
  }

  /** Runs a script of this package. Empty if the library is not installed. */
  Optional<JsonNode> run(String scriptName, Map<String, Object> input)
      throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory("assay-peer");
    try (InputStream script = SentenceTransformers.class.getResourceAsStream(scriptName)) {
      Files.copy(script, folder.resolve(scriptName));
      Path request = folder.resolve("request.json");
      Path result = folder.resolve("result.json");
      Path log = folder.resolve("log");
      JsonMapper.shared().writeValue(request, input);
      ProcessBuilder command =
          new ProcessBuilder(
              python, folder.resolve(scriptName).toString(), request.toString(), result.toString());
      command.environment().put("HF_HUB_DISABLE_TELEMETRY", "1");
      int exitCode = exitCode(command.redirectErrorStream(true).redirectOutput(log.toFile()));
      if (exitCode != 0 && exitCode != LIBRARY_MISSING) {
        throw new IOException(
            "sentence-transformers failed to run "
                + input.get("model")
                + ":\n"
                + Files.readString(log));
      }
      return exitCode == 0 ? Optional.of(JsonMapper.shared().readTree(result)) : Optional.empty();
    } finally {
      CacheFiles.deleteTree(folder);
    }
  }

  private static int exitCode(ProcessBuilder command) throws InterruptedException {
    Process process;
    try {
      process = command.start();
    } catch (IOException noPython) {
      return LIBRARY_MISSING;
    }
    try {
      return process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES) ? process.exitValue() : -1;
    } finally {
      process.destroyForcibly();
    }
  }
}
