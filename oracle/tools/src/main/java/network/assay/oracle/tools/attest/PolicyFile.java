package network.assay.oracle.tools.attest;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import network.assay.contracts.support.AtomicWriter;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.policy.FamilyRules;
import network.assay.oracle.verify.attest.policy.PolicyDocument;
import network.assay.oracle.verify.attest.policy.PolicyParser;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** A policy as JSON, to which measurements are added. */
final class PolicyFile {
  /** The same bytes on every platform, because oracles compare a policy's hash. */
  private static final ObjectWriter WRITER =
      JsonMapper.shared()
          .writer()
          .with(new DefaultPrettyPrinter().withObjectIndenter(new DefaultIndenter("  ", "\n")));

  private final ObjectNode root;

  private PolicyFile(byte[] json) {
    var _ = PolicyParser.parse(json);
    root = (ObjectNode) JsonMapper.shared().readTree(json);
  }

  /**
   * The shipped policy: TCB floors, and no measurement. docs/reference/attestation-policy.md has
   * the sources.
   */
  static PolicyFile defaults() {
    try (InputStream in = PolicyFile.class.getResourceAsStream("default-policy.json")) {
      return new PolicyFile(Objects.requireNonNull(in).readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The file's policy, or the default one if there is no such file. */
  static PolicyFile open(Path file) {
    return Files.notExists(file) ? defaults() : new PolicyFile(Appraiser.read(file));
  }

  /**
   * Every rule but the measurements, the grade and the GPU minimum, since pieces can be pinned one
   * by one.
   */
  PolicyDocument withoutMeasurements() {
    ObjectNode copy = root.deepCopy();
    copy.remove("gradeMin");
    for (Family device : List.of(Family.NVIDIA_GPU, Family.NVIDIA_SWITCH)) {
      copy.withObjectProperty("families").withObjectProperty(device.label()).remove("limits");
    }
    for (Map.Entry<String, JsonNode> family : copy.path("families").properties()) {
      ((ObjectNode) family.getValue()).put("accept", PolicyParser.NOT_COMPARED);
    }
    return PolicyParser.parse(WRITER.writeValueAsBytes(copy));
  }

  /** Adds a reference, and returns whether it is new. */
  boolean pin(Family family, String name, Map<String, String> facts) {
    ObjectNode rules = root.withObjectProperty("families").withObjectProperty(family.label());
    ArrayNode accept =
        rules.path("accept") instanceof ArrayNode list ? list : rules.putArray("accept");
    ObjectNode values = JsonMapper.shared().valueToTree(facts);
    if (accept
        .valueStream()
        .anyMatch(known -> ((ObjectNode) known).deepCopy().without("name").equals(values))) {
      return false;
    }
    accept.addObject().put("name", name).setAll(values);
    return true;
  }

  /**
   * Adds a TDX reference that has a {@code ppid}. Platforms with the same software share one entry,
   * because a policy holds only 1,024.
   */
  void pinOnPlatform(String name, Map<String, String> facts) {
    ObjectNode software = JsonMapper.shared().valueToTree(facts);
    JsonNode ppid = software.remove("ppid");
    List<ObjectNode> same =
        root.at("/families/tdx/accept")
            .valueStream()
            .map(ObjectNode.class::cast)
            .filter(known -> known.has("ppid"))
            .filter(known -> known.deepCopy().without(List.of("name", "ppid")).equals(software))
            .toList();
    if (same.isEmpty()) {
      boolean _ = pin(Family.TDX, name, facts);
    } else if (same.stream().flatMap(known -> values(known.path("ppid"))).noneMatch(ppid::equals)) {
      List<JsonNode> earlier = values(same.getLast().path("ppid")).toList();
      same.getLast().putArray("ppid").addAll(earlier).add(ppid);
    }
  }

  private static Stream<JsonNode> values(JsonNode fact) {
    return fact.isArray() ? fact.valueStream() : Stream.of(fact);
  }

  /** Removes the references with exactly these facts, and returns whether there were any. */
  boolean unpin(Family family, Map<String, String> facts) {
    JsonNode values = JsonMapper.shared().valueToTree(facts);
    int before = entryCount();
    if (root.path("families").path(family.label()).path("accept") instanceof ArrayNode accept) {
      accept.removeIf(known -> ((ObjectNode) known).deepCopy().without("name").equals(values));
    }
    return entryCount() < before;
  }

  /** The PPIDs that the TDX entries name. */
  List<String> platforms() {
    return root.at("/families/tdx/accept").findValues("ppid").stream()
        .flatMap(PolicyFile::values)
        .map(ppid -> ppid.asString(""))
        .distinct()
        .toList();
  }

  /** How many TDX entries name no platform. */
  long entriesForAnyPlatform() {
    return root.at("/families/tdx/accept")
        .valueStream()
        .filter(entry -> !entry.has("ppid"))
        .count();
  }

  int entryCount() {
    return root.path("families").valueStream().mapToInt(rules -> rules.path("accept").size()).sum();
  }

  boolean hasGpu() {
    return !root.at("/families/nvidia-gpu/accept").isEmpty();
  }

  boolean requiresGpu() {
    return root.at("/families/nvidia-gpu/limits").path(FamilyRules.DEVICES_MIN).asLong(0) > 0;
  }

  /** Makes a GPU report required, unless the policy already has its own limit. */
  void requireGpu() {
    ObjectNode rules = root.withObject("/families/nvidia-gpu");
    if (!rules.has("limits")) {
      rules.putObject("limits").put(FamilyRules.DEVICES_MIN, 1);
    }
  }

  boolean requiresBoard() {
    return root.at("/families/nvidia-gpu/limits").path(FamilyRules.WHOLE_BOARD).asLong(0) > 0;
  }

  void requireBoard() {
    root.withObject("/families/nvidia-gpu/limits").put(FamilyRules.WHOLE_BOARD, 1);
  }

  String text() {
    return WRITER.writeValueAsString(root) + "\n";
  }

  /** Replaces the file atomically, and only with a policy that loads. */
  void write(Path file) throws IOException {
    byte[] bytes = text().getBytes(UTF_8);
    var _ = PolicyParser.parse(bytes);
    Path target = Files.exists(file) ? file.toRealPath() : file;
    AtomicWriter.DURABLE.write(target, bytes);
  }
}
