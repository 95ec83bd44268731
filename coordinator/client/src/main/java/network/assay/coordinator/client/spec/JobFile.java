package network.assay.coordinator.client.spec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.spec.internal.ServiceGroup;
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
 * @param services its mounts and further services, in a form that only the command line reads
 */
public record JobFile(
    ObjectNode spec,
    boolean translated,
    List<SpecProblem> problems,
    List<String> notes,
    JsonNode services) {
  /** A file with a single container. */
  public JobFile(
      ObjectNode spec, boolean translated, List<SpecProblem> problems, List<String> notes) {
    this(spec, translated, problems, notes, ServiceGroup.NONE.toJson());
  }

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
    if (!services.isObject() || services.isEmpty()) {
      return refused(text, format, "a file without services");
    }
    Map<String, ForeignService> byName = new LinkedHashMap<>();
    for (String name : services.propertyNames()) {
      byName.put(name, akash ? AkashSdl.translate(file, name) : ComposeFile.translate(file, name));
    }
    List<String> refusals = byName.values().stream().flatMap(JobFile::refusals).distinct().toList();
    if (!refusals.isEmpty()) {
      return refused(text, format, String.join(", ", refusals));
    }
    ForeignServices all = new ForeignServices(byName);
    ServiceGroup group = all.join();
    refusals = refusals(all.main()).toList();
    return refusals.isEmpty()
        ? new JobFile(all.main().spec(), true, List.of(), all.main().notes(), group.toJson())
        : refused(text, format, String.join(", ", refusals));
  }

  private static Stream<String> refusals(ForeignService service) {
    if (!service.refused().isEmpty()) {
      return service.refused().stream();
    }
    return new SpecValidator()
        .problems(new SpecText(service.spec())).stream()
            .limit(1)
            .map(first -> first.field().substring(1) + " (" + first.message() + ")");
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
