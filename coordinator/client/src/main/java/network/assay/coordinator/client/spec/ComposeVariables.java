package network.assay.coordinator.client.spec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** Finds the variables that a Compose file uses, and says where their values go. */
final class ComposeVariables {
  private static final Set<String> SEALED =
      Set.of("environment", "env_file", "command", "entrypoint", "healthcheck");
  private static final Pattern REFERENCE = Pattern.compile("\\$\\{?([A-Za-z_]\\w*)");
  private static final Set<String> FOR_COMPOSE =
      Set.of("PATH", "HOME", "DOCKER_CONFIG", "COMPOSE_PROFILES", "COMPOSE_PROJECT_NAME");
  private static final String QUOTED = "\"(?:[^\"\\\\]|\\\\.)*+\"|'(?:[^'\\\\]|\\\\.)*+'";

  /** A comment of an env file, or a name with an optional value, which may span lines in quotes. */
  private static final Pattern ENTRY =
      Pattern.compile("(?s)#[^\\n]*|([\\w.-]++)(?:\\h*+[=:]\\h*+(" + QUOTED + "|[^\\n]*))?");

  private static final Pattern WALLET =
      Pattern.compile("ASSAY_(?!IMAGE$).*|((ETH|WALLET|DEPLOYER)_)?(PRIVATE_KEY|MNEMONIC)");

  private final Set<String> used = new TreeSet<>();
  private final Set<String> referenced;
  private final Map<String, List<String>> publicSettings = new HashMap<>();
  private final Map<String, Set<String>> definitions = new HashMap<>();

  ComposeVariables(Set<String> referenced) {
    this.referenced = new TreeSet<>(referenced);
  }

  /** The shell's variables that were found so far, and those that Compose needs to run. */
  Map<String, String> visible(ProjectFolder folder) {
    Map<String, String> shell = new HashMap<>(folder.options().shell());
    shell
        .keySet()
        .removeIf(name ->
            isWithheld(name)
                || !(used.contains(name)
                    || referenced.contains(name)
                    || FOR_COMPOSE.contains(name)));
    shell.put("PWD", folder.path().toString());
    return shell;
  }

  static boolean isWithheld(String name) {
    return WALLET.matcher(name).matches();
  }

  static List<String> in(String text) {
    return REFERENCE
        .matcher(text.replace("$$", " "))
        .results()
        .map(found -> found.group(1))
        .toList();
  }

  /** The names in {@code environment} that have no value, and so take the shell's. */
  static List<String> inherited(JsonNode service) {
    JsonNode environment = service.path("environment");
    return environment.isArray()
        ? environment
            .valueStream()
            .map(entry -> entry.asString("="))
            .filter(entry -> !entry.contains("="))
            .toList()
        : environment.propertyNames().stream()
            .filter(name -> environment.path(name).isNull())
            .toList();
  }

  void addService(String name, JsonNode written) {
    JsonNode environment = written.path("environment");
    for (String entry :
        environment.isArray() ? ComposeKeys.strings(environment) : environment.propertyNames()) {
      if (!in(entry.split("=", 2)[0]).isEmpty()) {
        throw ComposeTool.problem(
            "service " + name + ", environment: a name cannot be computed. Write it out.");
      }
    }
    used.addAll(inherited(written));
    for (String key : written.propertyNames()) {
      if (!ComposeKeys.isIgnored(key)) {
        List<String> names = in(written.path(key).toString());
        used.addAll(names);
        if (!SEALED.contains(key)) {
          publicSettings.put(name + "." + key, names);
        }
      }
    }
  }

  /** The paths of secrets and configs become the names of inputs. */
  void addMountedFiles(JsonNode written) {
    for (String kind : List.of("secrets", "configs")) {
      List<String> names = in(written.path(kind).findValues("file").toString());
      used.addAll(names);
      publicSettings.put(kind, names);
    }
  }

  void addEnvFile(Path file) throws IOException {
    if (Files.isRegularFile(file)) {
      Matcher entry = ENTRY.matcher(ProjectFolder.text(file));
      while (entry.find()) {
        String name = entry.group(1);
        String value = entry.group(2);
        if (name != null) {
          List<String> sources = value == null ? List.of(name) : in(value);
          used.addAll(sources);
          definitions.computeIfAbsent(name, _ -> new TreeSet<>()).addAll(sources);
        }
      }
    }
  }

  /** Refuses a project that asks for the wallet's variables, from the shell or from an env file. */
  void requireNoWallet(JsonNode services) {
    Set<String> names = new TreeSet<>(used);
    services.forEach(service -> names.addAll(service.path("environment").propertyNames()));
    names.removeIf(name -> !isWithheld(name));
    if (!names.isEmpty()) {
      throw ComposeTool.problem(
          "A file cannot use %s, which may hold your wallet's key. Remove or rename it."
              .formatted(String.join(", ", names)));
    }
  }

  List<String> notes(Set<String> shell) {
    List<String> notes =
        new ArrayList<>(
            List.of(
                "The file's environment, commands and health checks are sealed to the device."));
    List<String> sent = used.stream().filter(shell::contains).toList();
    if (!sent.isEmpty()) {
      notes.add("These variables of your shell are sent: " + String.join(", ", sent) + ".");
    }
    List<String> read =
        referenced.stream()
            .filter(name -> shell.contains(name) && !used.contains(name) && !isWithheld(name))
            .toList();
    if (!read.isEmpty()) {
      notes.add(
          "Compose also reads these variables of your shell: " + String.join(", ", read) + ".");
    }
    Set<String> published = new TreeSet<>();
    publicSettings.forEach((setting, names) ->
        withSources(names).forEach(name -> published.add(name + " (" + setting + ")")));
    if (!published.isEmpty()) {
      notes.add(
          "Treat the values of these variables as public: " + String.join(", ", published) + ".");
    }
    return notes;
  }

  /** These variables, and all from which env files build their values. */
  private Set<String> withSources(List<String> names) {
    Set<String> all = new TreeSet<>();
    Deque<String> pending = new ArrayDeque<>(names);
    while (!pending.isEmpty()) {
      String name = pending.remove();
      if (all.add(name)) {
        pending.addAll(definitions.getOrDefault(name, Set.of()));
      }
    }
    return all;
  }
}
