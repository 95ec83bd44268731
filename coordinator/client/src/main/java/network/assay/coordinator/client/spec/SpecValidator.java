package network.assay.coordinator.client.spec;

import com.networknt.schema.Error;
import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.path.PathType;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import network.assay.contracts.protocol.FileNames;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Validates a specification against the schema, and against the rules that span several fields. */
public final class SpecValidator {
  public static final String SCHEMA = "job-spec-2.schema.json";

  private static final int PROBLEMS_MAX = 50;
  private static final List<String> SIZES =
      List.of(
          "/resources/memory",
          "/resources/disk",
          "/resources/gpu/vramMin",
          "/resources/gpu/vramMax");
  private static final List<String> TIMES = List.of("/resources/time", "/privacy/deleteAfter");

  private final Schema schema;
  private final SchemaMessages messages;

  public SpecValidator() {
    try (InputStream in = SpecValidator.class.getResourceAsStream(SCHEMA)) {
      byte[] bytes = Objects.requireNonNull(in, SCHEMA).readAllBytes();
      this.messages = new SchemaMessages(JsonMapper.shared().readTree(bytes));
      this.schema =
          SchemaRegistry.withDefaultDialect(
                  SpecificationVersion.DRAFT_2020_12,
                  registry ->
                      registry.schemaRegistryConfig(
                          com.networknt.schema.SchemaRegistryConfig.builder()
                              .pathType(PathType.JSON_POINTER)
                              .build()))
              .getSchema(new String(bytes, StandardCharsets.UTF_8), InputFormat.JSON);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the errors in source order, or an empty list if the specification is valid. */
  public List<SpecProblem> problems(SpecText text) {
    List<SpecProblem> out = new ArrayList<>();
    for (Error error : schema.validate(text.tree())) {
      out.add(at(text, SchemaMessages.field(error), messages.message(error)));
    }
    if (out.isEmpty()) {
      values(text, out);
    }
    if (out.isEmpty()) {
      joined(text, out);
    }
    return out.stream()
        .distinct()
        .sorted(
            Comparator.comparingInt(SpecProblem::line)
                .thenComparingInt(SpecProblem::column)
                .thenComparing(SpecProblem::message))
        .limit(PROBLEMS_MAX)
        .toList();
  }

  /** Rejects values that pass the schema but are invalid, for example zero or too large. */
  private void values(SpecText text, List<SpecProblem> out) {
    JsonNode spec = text.tree();
    List<String> sizes = new ArrayList<>(SIZES);
    for (int i = 0; i < spec.path("outputs").size(); i++) {
      sizes.add("/outputs/" + i + "/bytesMax");
    }
    sizes.forEach(field -> check(text, field, "size", Quantities::bytes, out));
    TIMES.forEach(field -> check(text, field, "time", Quantities::seconds, out));
    if (Quantities.price(spec.at("/price/max").asString()).signum() == 0) {
      out.add(at(text, "/price/max", "the price must be above 0"));
    }
    JsonNode command = spec.path("command");
    if (CommandWords.of(command).isEmpty()) {
      out.add(at(text, "/command", "a quote is not closed"));
    } else if (command.isString() && CommandWords.needsShell(command.asString())) {
      out.add(at(text, "/command", "no shell is involved: write [/bin/sh, -c, \"COMMAND\"]"));
    }
  }

  private void check(
      SpecText text,
      String field,
      String definition,
      Function<String, OptionalLong> parser,
      List<SpecProblem> out) {
    JsonNode value = text.tree().at(field);
    if (value.isString() && parser.apply(value.asString()).isEmpty()) {
      out.add(
          at(
              text,
              field,
              "expected " + messages.title(definition) + SchemaMessages.got(field, value)));
    }
  }

  private static SpecProblem at(SpecText text, String field, String message) {
    TokenStreamLocation place = text.place(field);
    return new SpecProblem(
        Math.max(1, place.getLineNr()), Math.max(1, place.getColumnNr()), field, message);
  }

  private static void joined(SpecText text, List<SpecProblem> out) {
    JsonNode spec = text.tree();
    JsonNode gpu = spec.path("resources").path("gpu");
    if (bytes(gpu.path("vramMin"), 0) > bytes(gpu.path("vramMax"), Long.MAX_VALUE)) {
      out.add(at(text, "/resources/gpu/vramMin", "the value must be at most vramMax"));
    }
    boolean shielded = !gpu.path("tee").asString("none").equals("none");
    if (spec.path("privacy").path("sealInputs").asBoolean(false) && !shielded) {
      out.add(
          at(
              text,
              "/privacy/sealInputs",
              "set resources.gpu.tee to cpu or cpu-and-gpu: without a TEE, the provider can read the inputs"));
    }
    if (spec.path("verification").path("grade").asString("").equals("attested") && !shielded) {
      out.add(
          at(
              text,
              "/verification/grade",
              "set resources.gpu.tee to cpu or cpu-and-gpu: attestation requires a TEE"));
    }
    unique(text, "inputs", out);
    unique(text, "outputs", out);
    if (spec.path("workload").asString("").equals("container")) {
      required(text, "inputs", out);
      required(text, "outputs", out);
    }
  }

  /** Checks that names and paths are unique, and that no path is nested in another. */
  private static void unique(SpecText text, String list, List<SpecProblem> out) {
    Set<String> names = new HashSet<>();
    List<String> paths = new ArrayList<>();
    int i = 0;
    for (JsonNode item : text.tree().path(list)) {
      String field = "/" + list + "/" + i++;
      if (!names.add(item.path("name").asString(""))) {
        out.add(at(text, field + "/name", "each name must be unique"));
      }
      String path = item.path("path").asString("");
      if (paths.stream().anyMatch(other -> within(path, other) || within(other, path))) {
        out.add(at(text, field + "/path", "paths must not be nested in each other"));
      }
      if (!path.isEmpty()) {
        FileNames.violation(path.replaceFirst("/assay/(in|out)/", ""))
            .ifPresent(rule -> out.add(at(text, field + "/path", "expected " + rule)));
        paths.add(path);
      }
    }
  }

  private static boolean within(String path, String other) {
    return !path.isEmpty() && (path + "/").startsWith(other + "/");
  }

  private static void required(SpecText text, String list, List<SpecProblem> out) {
    int i = 0;
    for (JsonNode item : text.tree().path(list)) {
      if (!item.has("path")) {
        out.add(at(text, "/" + list + "/" + i, "a path is required for a container's file"));
      }
      i++;
    }
  }

  static long bytes(JsonNode size, long otherwise) {
    if (size.isIntegralNumber()) {
      return size.longValue();
    }
    return Quantities.bytes(size.asString("")).orElse(otherwise);
  }
}
