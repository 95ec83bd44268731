package network.assay.coordinator.client.finetune.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Consumer;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.contracts.service.CacheFiles;
import network.assay.coordinator.client.ConsumerException;
import network.assay.oracle.inference.files.FileHashes;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.models.hub.Hub;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs the program's own {@code examples.py} on this machine, so that the preview has the very
 * tokens of the training. It needs Python with transformers, but neither PyTorch nor the model's
 * weights.
 */
public final class ExampleTokenizer {
  /** The version in the program's image. */
  private static final String TRANSFORMERS = "transformers==5.19.0";

  private static final String JINJA = "jinja2==3.1.6";

  private static final long FILE_BYTES_MAX = 128L << 20;

  private ExampleTokenizer() {}

  /**
   * Throws {@link ConsumerException} for an example that the model cannot learn, and {@link
   * IOException} or {@link ModelException} if the tokenizer cannot run here.
   */
  public static TokenPreview preview(
      ProgramManifest program, TrainingData data, int maxTokens, Consumer<String> progress)
      throws IOException {
    return preview(folder -> copyTokenizer(program, folder, progress), data, maxTokens, progress);
  }

  /** The same with the newest tokenizer of a model on the hub. */
  public static TokenPreview preview(
      String model, TrainingData data, int maxTokens, Consumer<String> progress)
      throws IOException {
    Hub hub = new Hub(System.getenv());
    Hub.Snapshot snapshot = hub.resolve(model, "main", progress);
    Tokenizer files =
        folder -> {
          for (String path : snapshot.listing()) {
            if (isTokenizerFile(path) && !path.contains("/")) {
              Path found = hub.file(model, snapshot.commit(), path, FILE_BYTES_MAX, progress);
              Files.copy(found, folder.resolve(path));
            }
          }
        };
    return preview(files, data, maxTokens, progress);
  }

  private interface Tokenizer {
    void copyInto(Path folder) throws IOException;
  }

  private static boolean isTokenizerFile(String path) {
    return path.matches(".*\\.(json|jinja|model)");
  }

  private static TokenPreview preview(
      Tokenizer tokenizer, TrainingData data, int maxTokens, Consumer<String> progress)
      throws IOException {
    Path python = python(progress);
    Path scratch = Files.createTempDirectory("assay-preview");
    try (InputStream script = ExampleTokenizer.class.getResourceAsStream("examples.py")) {
      Files.copy(Objects.requireNonNull(script), scratch.resolve("examples.py"));
      Files.write(scratch.resolve("data.jsonl"), data.lines());
      tokenizer.copyInto(Files.createDirectory(scratch.resolve("model")));
      run(
          scratch,
          python.toString(),
          "-I",
          "examples.py",
          "model",
          Integer.toString(maxTokens),
          "data.jsonl");
      JsonNode summary = JsonMapper.shared().readTree(scratch.resolve("out"));
      if (summary.has("error")) {
        throw data.refusal(summary.path("index").asInt(), summary.path("error").asString());
      }
      return JsonMapper.shared().treeToValue(summary, TokenPreview.class);
    } finally {
      CacheFiles.deleteTree(scratch);
    }
  }

  /**
   * Only data files are copied, so that a manifest cannot bring code onto the consumer's machine.
   */
  private static void copyTokenizer(ProgramManifest program, Path folder, Consumer<String> progress)
      throws IOException {
    Hub hub = new Hub(System.getenv());
    for (var entry : program.model().entrySet()) {
      ModelFile file =
          new ModelFile(entry.getKey(), entry.getValue().sha256(), entry.getValue().bytes());
      if (isTokenizerFile(file.path())) {
        Path found =
            hub.file(
                program.about().getOrDefault("model", ""),
                program.about().getOrDefault("revision", ""),
                file.path(),
                file.bytes(),
                progress);
        if (!FileHashes.matches(Files.copy(found, folder.resolve(file.path())), file)) {
          throw new ConsumerException(
              "INVALID_PROGRAM",
              "The hub's %s has another hash than the program's manifest states."
                  .formatted(file.path()));
        }
      }
    }
  }

  /** The interpreter of an environment in Assay's cache, which the first call installs. */
  public static Path python(Consumer<String> progress) throws IOException {
    Path home =
        CacheFiles.cacheHome(System.getenv()).resolve("assay/" + TRANSFORMERS.replace("==", "-"));
    return CacheFiles.locked(
        Path.of(home + ".lock"),
        () -> {
          if (!Files.exists(home.resolve("complete"))) {
            if ("1".equals(System.getenv("ASSAY_NO_INSTALL"))) {
              throw new IOException("transformers is not installed, and ASSAY_NO_INSTALL is set");
            }
            progress.accept(
                "Installing transformers into " + home + ", to count the examples' tokens");
            CacheFiles.deleteTree(home);
            run(Files.createDirectories(home), "python3", "-m", "venv", ".");
            run(
                home,
                home.resolve("bin/pip").toString(),
                "install",
                "--no-compile",
                TRANSFORMERS,
                JINJA);
            Files.createFile(home.resolve("complete"));
          }
          return home.resolve("bin/python");
        });
  }

  private static void run(Path folder, String... command) throws IOException {
    Path errors = folder.resolve("errors");
    Process process =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectOutput(folder.resolve("out").toFile())
            .redirectError(errors.toFile())
            .start();
    process.getOutputStream().close();
    if (process.onExit().join().exitValue() != 0) {
      String last =
          new String(Files.readAllBytes(errors), UTF_8)
              .strip()
              .lines()
              .reduce((_, line) -> line)
              .orElse("");
      throw new IOException("%s failed: %.200s".formatted(Path.of(command[0]).getFileName(), last));
    }
  }
}
