package network.assay.coordinator.client.cli.job;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.content.ContentHasher;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.cli.options.Output;
import network.assay.coordinator.client.cli.request.ComposeFlags;
import network.assay.coordinator.client.cli.request.ContainerOptions;
import network.assay.coordinator.client.cli.request.ImageChoice;
import network.assay.coordinator.client.spec.JobFile;
import network.assay.coordinator.client.spec.RunnableSpec;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** {@code assay job validate}. */
@Command(
    name = "validate",
    mixinStandardHelpOptions = true,
    description =
        "Check a job specification, Compose file or Akash SDL offline. See docs/reference/job-spec.md.")
final class ValidateCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ComposeFlags compose = new ComposeFlags();

  @Parameters(paramLabel = "FILE", description = "The file, in YAML or JSON.")
  private Path file = Path.of("");

  @Option(
      names = "--input",
      paramLabel = "NAME=FILE",
      description = "Compute this input's root and size, and compare them with the specification.")
  private List<String> inputs = new ArrayList<>();

  @Option(names = "--resolve", description = "Ask the image's registry for the digest of its tag.")
  private boolean resolve;

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  @Override
  public Integer call() {
    JobFile job = compose.read(file, System.getenv(), _ -> false, this::say);
    boolean valid = job.problems().isEmpty();
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("file", file.toString());
    out.put("valid", valid);
    out.put("problems", job.problems());
    if (valid) {
      out.put("notes", job.notes());
      job.notes().forEach(this::say);
      image(job.spec().path("image").asString(""), out);
      inputs(job.spec(), out);
    }
    String problems =
        job.problems().stream()
            .map(problem -> problem.text(file.toString()))
            .collect(Collectors.joining("\n"));
    Output.print(spec, json, out, valid ? file + ": good" : problems);
    if (!valid && !job.spec().isEmpty() && !job.spec().has("workload")) {
      say("This may be no job specification. See docs/reference/job-spec.md for examples.");
    }
    return valid ? 0 : 3;
  }

  private void image(String reference, Map<String, Object> out) {
    if (reference.isEmpty() || ImageChoice.isPinned(reference)) {
      return;
    }
    if (resolve) {
      out.put("image", ImageChoice.of(reference, this::say).reference());
    } else {
      say("The tag " + reference + " is resolved when you order, or now with --resolve.");
    }
  }

  private void inputs(JsonNode job, Map<String, Object> out) {
    List<Map<String, Object>> computed = new ArrayList<>();
    ContainerOptions.parseInputs(inputs)
        .forEach((name, path) -> {
          JsonNode declared =
              job.path("inputs")
                  .valueStream()
                  .filter(input -> input.path("name").asString().equals(name))
                  .findFirst()
                  .orElseThrow(() ->
                      new ConsumerException(
                          "WRONG_INPUT", file + " has no input named " + name + "."));
          if (!Files.isDirectory(path)) {
            ContentHasher content = RunnableSpec.content(declared, path);
            say(
                "Input %s has root %s and %d bytes."
                    .formatted(name, content.root(), content.length()));
            computed.add(
                Map.of("name", name, "root", content.root().hex(), "bytes", content.length()));
          }
        });
    if (!inputs.isEmpty()) {
      out.put("inputs", computed);
    }
  }

  private void say(String sentence) {
    PrintWriter err = spec.commandLine().getErr();
    if (!json) {
      err.println(sentence);
    }
  }
}
