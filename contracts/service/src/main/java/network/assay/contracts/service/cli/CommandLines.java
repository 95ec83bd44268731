package network.assay.contracts.service.cli;

import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/** Creates the command line of every program, so that all have the same help and usage errors. */
public final class CommandLines {
  private static final Map<String, String> ALIASES = Map.of("ls", "list", "list", "ls");

  private CommandLines() {}

  /** The command line of an annotated command and its subcommands. */
  public static CommandLine of(Object command) {
    CommandLine line = new CommandLine(command);
    addAliases(line);
    return line.setHelpFactory(OwnOptionsFirstHelp::new)
        .setParameterExceptionHandler(UsageErrors::report)
        // An alias must not make a value invalid, as in --name ls.
        .setAllowSubcommandsAsOptionParameters(true);
  }

  private static void addAliases(CommandLine parent) {
    for (CommandLine child : List.copyOf(parent.getSubcommands().values())) {
      String alias = ALIASES.get(child.getCommandName());
      if (alias != null) {
        child.getCommandSpec().aliases(alias);
      }
      addAliases(child);
    }
  }
}
