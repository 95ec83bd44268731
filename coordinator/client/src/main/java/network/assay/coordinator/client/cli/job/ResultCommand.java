package network.assay.coordinator.client.cli.job;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import network.assay.contracts.protocol.work.Passages;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.DecryptedResult;
import network.assay.coordinator.client.OrderStore;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.Output;
import network.assay.coordinator.client.text.VectorFormat;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code assay job result}. */
@Command(
    name = "result",
    mixinStandardHelpOptions = true,
    description = "Decrypt the result, check it against the receipt and save it.")
final class ResultCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ClientOptions options = new ClientOptions();

  @Parameters(paramLabel = "ORDER", description = "The order's name or hash.")
  private String id = "";

  @Option(
      names = {"-o", "--out"},
      required = true,
      paramLabel = "FILE",
      description =
          "Output file for embeddings or arrays (NumPy), or output folder for a container's files.")
  private Path file = Path.of("");

  @Option(
      names = "--format",
      paramLabel = "json|jsonl|npy",
      description =
          "File format of embeddings. json (the default) is an array of vectors, jsonl has each "
              + "vector with its passage, and npy is a matrix, with the passages in FILE.txt.")
  private VectorFormat format = VectorFormat.JSON;

  @Override
  public Integer call() throws IOException {
    id = options.orderOf(id);
    try (ConsumerClient client = options.openFor(id)) {
      DecryptedResult result =
          Delivery.await(client, id, spec.commandLine().getErr())
              .orElseThrow(() ->
                  new ConsumerException(
                      "NO_RESULT_YET",
                      "There is no verified result yet. Check the job's state with job get."));
      if (result.container().isEmpty() && result.exact().isEmpty()) {
        saveVectors(result.embeddings());
      } else if (format != VectorFormat.JSON) {
        throw new ConsumerException("MISSING_OPTION", "--format applies only to embeddings.");
      } else if (result.exact().isPresent()) {
        Files.write(file, result.exact().get().toFile());
        print(Map.of("file", file.toString()), "result in " + file);
      } else {
        saveFiles(result);
      }
      return 0;
    }
  }

  private void saveFiles(DecryptedResult result) throws IOException {
    Path absolute = file.toAbsolutePath();
    Path parent = Objects.requireNonNullElse(absolute.getParent(), absolute);
    Path written = result.write(parent, absolute.getFileName().toString());
    int files = result.container().orElseThrow().count();
    print(Map.of("folder", written.toString(), "files", files), files + " files in " + written);
  }

  private void saveVectors(List<float[]> vectors) throws IOException {
    Map<String, Object> summary = new LinkedHashMap<>();
    summary.put("file", file.toString());
    summary.put("embeddings", vectors.size());
    String line = vectors.size() + " embeddings in " + file;
    Path passagesFile = Path.of(file + ".txt");
    if (format == VectorFormat.JSON) {
      Files.write(file, CoordinatorApi.JSON.writeValueAsBytes(vectors));
    } else {
      Path _ = format.write(file, passagesFile, passages(), vectors.iterator());
    }
    if (format == VectorFormat.NPY) {
      summary.put("passages", passagesFile.toString());
      line += ", and their passages in " + passagesFile;
    }
    print(summary, line);
  }

  private List<String> passages() {
    return new OrderStore(options.orders())
        .text(id)
        .map(Passages::splitAll)
        .orElseThrow(() ->
            new ConsumerException(
                "MISSING_INPUT",
                "The orders folder does not have this order's text, so only --format json is available."));
  }

  private void print(Object json, String line) {
    Output.print(spec, options.json(), json, line);
  }
}
