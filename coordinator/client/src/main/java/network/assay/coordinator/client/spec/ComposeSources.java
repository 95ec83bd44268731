package network.assay.coordinator.client.spec;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/** Reads what Compose's output omits: the order of services, their lines, and the files used. */
final class ComposeSources {
  private static final int FILES_MAX = 64;
  private static final Pattern PLAIN_TAG =
      Pattern.compile(
          "!reset|!override|tag:yaml\\.org,2002:(str|int|float|bool|null|map|seq|merge)");

  private final ProjectFolder folder;
  private final Set<Path> files = new HashSet<>();
  private final Set<Path> envFiles = new HashSet<>();
  private final Set<String> variables = new HashSet<>();
  private final Set<String> order = new LinkedHashSet<>();
  private final Map<String, Integer> lines = new HashMap<>();

  ComposeSources(ProjectFolder folder) {
    this.folder = folder;
  }

  Set<String> order() {
    return order;
  }

  /** The env files of included projects. */
  Set<Path> envFiles() {
    return envFiles;
  }

  /** The variables that the files refer to anywhere. */
  Set<String> variables() {
    return variables;
  }

  /** The line in the first file, or 0. */
  int line(String pointer) {
    return lines.getOrDefault(pointer, 0);
  }

  /** Reads a file whose relative paths start at {@code base}, and those that it names. */
  void read(Path file, Path base) throws IOException {
    boolean isFirst = files.isEmpty();
    if (!files.add(base.resolve("." + file))) {
      return;
    }
    if (files.size() > FILES_MAX) {
      throw ComposeTool.problem("A project may have at most " + FILES_MAX + " Compose files.");
    }
    LoadSettings settings = LoadSettings.builder().setMaxAliasesForCollections(500).build();
    try {
      for (Node document : new Compose(settings).composeAllFromString(ProjectFolder.text(file))) {
        scan(file, document, Collections.newSetFromMap(new IdentityHashMap<>()));
        services(fields(fields(document).get("services")), base, isFirst);
        for (Node entry : items(fields(document).get("include"))) {
          include(entry, base);
        }
      }
    } catch (MarkedYamlEngineException e) {
      int line = e.getProblemMark().map(mark -> mark.getLine() + 1).orElse(1);
      throw ComposeTool.problem("%s, line %d: %s".formatted(file, line, e.getProblem()));
    } catch (YamlEngineException | StackOverflowError _) {
      throw ComposeTool.problem(
          file + " is not YAML, is nested too deeply, or has over 500 aliases.");
    }
  }

  /** Compose decodes tags such as !!binary, which would hide a key or a path from these checks. */
  private void scan(Path file, Node node, Set<Node> seen) {
    if (!seen.add(node)) {
      return;
    }
    // The parser itself tags a value such as ${NAME}.
    if (!node.getTag().equals(Tag.ENV_TAG)
        && !PLAIN_TAG.matcher(node.getTag().getValue()).matches()) {
      throw ComposeTool.problem(
          "%s, line %d: use only plain YAML tags, !reset and !override."
              .formatted(file, node.getStartMark().orElseThrow().getLine() + 1));
    }
    variables.addAll(ComposeVariables.in(text(node)));
    if (node instanceof MappingNode map) {
      for (NodeTuple field : map.getValue()) {
        scan(file, field.getKeyNode(), seen);
        scan(file, field.getValueNode(), seen);
      }
    } else if (node instanceof SequenceNode list) {
      list.getValue().forEach(item -> scan(file, item, seen));
    }
  }

  private void services(Map<String, Node> services, Path base, boolean isFirst) throws IOException {
    order.addAll(services.keySet());
    for (Map.Entry<String, Node> service : services.entrySet()) {
      if (isFirst && service.getValue() instanceof MappingNode settings) {
        settings.getValue().stream()
            .map(NodeTuple::getKeyNode)
            .forEach(key ->
                lines.put(
                    "/services/" + service.getKey() + "/" + text(key),
                    key.getStartMark().orElseThrow().getLine() + 1));
      }
      paths(
          fields(service.getValue()).get("label_file"),
          base,
          "service " + service.getKey() + ", label_file");
      Node extended = fields(fields(service.getValue()).get("extends")).get("file");
      for (Path file : paths(extended, base, "service " + service.getKey() + ", extends")) {
        read(file, Objects.requireNonNullElse(file.getParent(), base));
      }
    }
  }

  private void include(Node entry, Path base) throws IOException {
    Map<String, Node> settings = fields(entry);
    envFiles.addAll(paths(settings.get("env_file"), base, "include"));
    List<Path> included = paths(settings.getOrDefault("path", entry), base, "include");
    for (Path file : included) {
      Path project =
          paths(settings.get("project_directory"), base, "include").stream()
              .findFirst()
              .orElse(Objects.requireNonNullElse(included.getFirst().getParent(), base));
      folder.require(project.resolve(".env"), "include");
      envFiles.add(project.resolve(".env"));
      read(file, project);
    }
  }

  private List<Path> paths(@Nullable Node node, Path base, String setting) {
    List<Path> paths = new ArrayList<>();
    for (Node item : items(node)) {
      if (!text(item).matches("[^~$:@\\p{Cntrl}]+")) {
        throw ComposeTool.problem(setting + ": write a local path without variables.");
      }
      paths.add(base.resolve(text(item)).normalize());
      folder.require(paths.getLast(), setting);
      folder.require(base.resolve(text(item)), setting);
    }
    return paths;
  }

  private static Map<String, Node> fields(@Nullable Node node) {
    Map<String, Node> fields = new LinkedHashMap<>();
    merge(node, fields, Collections.newSetFromMap(new IdentityHashMap<>()));
    return fields;
  }

  private static void merge(@Nullable Node node, Map<String, Node> into, Set<Node> seen) {
    if (node instanceof MappingNode map && seen.add(map)) {
      map.getValue()
          .forEach(field -> into.putIfAbsent(text(field.getKeyNode()), field.getValueNode()));
      items(into.remove("<<")).forEach(merged -> merge(merged, into, seen));
    }
  }

  private static List<Node> items(@Nullable Node node) {
    if (node == null) {
      return List.of();
    }
    return node instanceof SequenceNode list ? list.getValue() : List.of(node);
  }

  private static String text(Node node) {
    return node instanceof ScalarNode scalar ? scalar.getValue() : "";
  }
}
