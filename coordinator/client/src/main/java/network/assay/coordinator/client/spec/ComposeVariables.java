package network.assay.coordinator.client.spec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** Finds the variables that a Compose file uses, and says where their values go. */
final class ComposeVariables {
  private static final Set<String> SEALED =
      Set.of("environment", "env_file", "command", "entrypoint", "healthcheck");
  private static final Pattern REFERENCE = Pattern.compile("\\$\\{?([A-Za-z_]\\w*)");
  private static final Pattern BARE_NAME = Pattern.compile("(?m)^\\h*(?:export\\h+)?(\\w+)\\h*$");
  private static final Pattern WALLET =
      Pattern.compile("ASSAY_(?!IMAGE$).*|((ETH|WALLET|DEPLOYER)_)?(PRIVATE_KEY|MNEMONIC)");

  private final Set<String> used = new TreeSet<>();
  private final Set<String> published = new TreeSet<>();

  static boolean isWithheld(String name) {
    return WALLET.matcher(name).matches();
  }

  static List<String> in(String text) {
    return REFERENCE
        .matcher(text.replace("$$", ""))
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
    used.addAll(inherited(written));
    for (String key : written.propertyNames()) {
      if (!ComposeKeys.isIgnored(key)) {
        List<String> names = in(written.path(key).toString());
        used.addAll(names);
        if (!SEALED.contains(key)) {
          names.forEach(variable -> published.add("%s (%s.%s)".formatted(variable, name, key)));
        }
      }
    }
  }

  void addEnvFile(Path file) throws IOException {
    if (Files.isRegularFile(file)) {
      String text = ProjectFolder.text(file).replaceAll("(?m)^\\h*#.*", "");
      used.addAll(in(text));
      BARE_NAME.matcher(text).results().forEach(found -> used.add(found.group(1)));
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
    if (!published.isEmpty()) {
      notes.add(
          "Treat the values of these variables as public: " + String.join(", ", published) + ".");
    }
    return notes;
  }
}
