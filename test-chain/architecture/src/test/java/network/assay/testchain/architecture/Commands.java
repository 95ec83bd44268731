package network.assay.testchain.architecture;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import network.assay.contracts.service.cli.CommandLines;
import picocli.CommandLine;

/** Every command of the launcher with its options, read from the main classes that it starts. */
final class Commands {
  private static final String TABLE = "test-chain/package/commands.sh";

  private final Map<String, Set<String>> optionsByCommand = new HashMap<>();
  private final Map<String, CommandLine> javaCommands = new HashMap<>();

  Commands(Path root) throws IOException, ReflectiveOperationException {
    for (String main : Markdown.matches(" main=(\\S+)", Files.readString(root.resolve(TABLE)))) {
      Constructor<?> constructor = Class.forName(main).getDeclaredConstructor();
      constructor.setAccessible(true);
      addSubcommands("assay", CommandLines.of(constructor.newInstance()));
    }
    addScript("assay test", root.resolve("test-chain/runner/options.mjs"));
    addScript("assay package", root.resolve("test-chain/package/main.mjs"));
    optionsByCommand.put("assay completion", Set.of("--help"));
    addScript("assay manual", root.resolve("test-chain/manual/main.mjs"));
  }

  /** The options of a Node.js program are read from its source. */
  private void addScript(String name, Path source) throws IOException {
    optionsByCommand.put(
        name, new HashSet<>(Markdown.matches("(--[a-z-]+)", Files.readString(source))));
  }

  private void addSubcommands(String parent, CommandLine command) {
    command
        .getSubcommands()
        .forEach((word, child) -> {
          if (!word.equals(child.getCommandName())) {
            return; // An alias.
          }
          String name = parent + " " + word;
          optionsByCommand.put(name, child.getCommandSpec().optionsMap().keySet());
          javaCommands.put(name, child);
          addSubcommands(name, child);
        });
  }

  /** Full names, such as {@code assay job get}. */
  Set<String> names() {
    return optionsByCommand.keySet();
  }

  /** The commands of the Java programs, by their full names. */
  Map<String, CommandLine> javaCommands() {
    return javaCommands;
  }

  /** The unknown command or options in the arguments that follow {@code ./assay}. */
  List<String> problems(String arguments) {
    List<String> words =
        Arrays.stream(arguments.strip().split("\\s+")).takeWhile(w -> !w.equals("--")).toList();
    String name = "assay";
    for (String word : words) {
      if (!word.matches("[a-z][a-z-]*") || !hasSubcommands(name)) {
        break;
      }
      name += " " + word;
      if (!optionsByCommand.containsKey(name)) {
        return List.of("There is no command \"" + name + "\".");
      }
    }
    String command = name;
    Set<String> options = optionsByCommand.getOrDefault(command, Set.of("--help", "--version"));
    return words.stream()
        .filter(word -> word.startsWith("-") && !options.contains(word.replaceFirst("=.*", "")))
        .map(option -> "\"" + command + "\" has no option " + option + ".")
        .toList();
  }

  private boolean hasSubcommands(String name) {
    return names().stream().anyMatch(other -> other.startsWith(name + " "));
  }
}
