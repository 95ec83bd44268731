package network.assay.coordinator.client.spec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import network.assay.coordinator.client.ConsumerException;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A file that describes a job: a job specification, a Compose file or an Akash SDL.
 *
 * @param spec the job specification; valid only if there are no problems
 * @param translated whether it came from another format, which has no price and declares no inputs
 * @param notes sentences on what differs from the file's own format
 */
public record JobFile(
    ObjectNode spec, boolean translated, List<SpecProblem> problems, List<String> notes) {

  /** Reads, translates and validates the file. */
  public static JobFile read(Path file) {
    if (!Files.isReadable(file) || Files.isDirectory(file)) {
      throw new ConsumerException("NO_SUCH_FILE", file + " is not a readable file.");
    }
    try {
      return of(SpecText.read(file));
    } catch (SpecText.Unreadable e) {
      return invalid(e.problem());
    } catch (IOException e) {
      throw ConsumerException.unreadable(file, e);
    }
  }

  static JobFile of(SpecText text) {
    JsonNode tree = text.tree();
    if (tree.has("services") && !tree.has("workload")) {
      return translate(text);
    }
    List<SpecProblem> problems = new SpecValidator().problems(text);
    return new JobFile(
        tree instanceof ObjectNode spec ? spec : empty(), false, problems, List.of());
  }

  private static JobFile translate(SpecText text) {
    JsonNode file = text.tree();
    JsonNode services = file.path("services");
    boolean akash = file.has("profiles") || file.has("deployment");
    String format = akash ? "Akash SDL" : "Compose file";
    if (!services.isObject() || services.size() != 1) {
      return refused(text, format, "%d services (a job runs one)".formatted(services.size()));
    }
    String name = services.propertyNames().iterator().next();
    ForeignService job =
        akash ? AkashSdl.translate(file, name) : ComposeFile.translate(file, services.path(name));
    if (!job.refused().isEmpty()) {
      return refused(text, format, String.join(", ", job.refused()));
    }
    List<SpecProblem> problems = new SpecValidator().problems(new SpecText(job.spec()));
    if (!problems.isEmpty()) {
      SpecProblem first = problems.getFirst();
      return refused(text, format, first.field().substring(1) + " (" + first.message() + ")");
    }
    return new JobFile(job.spec(), true, List.of(), job.notes());
  }

  private static JobFile refused(SpecText text, String format, String settings) {
    TokenStreamLocation place = text.place("/services");
    String sentence = "Assay cannot carry over from this %s: %s.".formatted(format, settings);
    return invalid(new SpecProblem(Math.max(1, place.getLineNr()), 1, "", sentence));
  }

  private static JobFile invalid(SpecProblem problem) {
    return new JobFile(empty(), false, List.of(problem), List.of());
  }

  private static ObjectNode empty() {
    return JsonNodeFactory.instance.objectNode();
  }
}
