import network.assay.contracts.service.cli.CommandLines;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Prints the bash and zsh completion for the subcommands of the given main classes. */
void main(String[] mainClasses) throws ReflectiveOperationException {
  CommandLine assay = new CommandLine(CommandSpec.create().name("assay"));
  for (String mainClass : mainClasses) {
    var constructor = Class.forName(mainClass).getDeclaredConstructor();
    constructor.setAccessible(true);
    CommandLines.of(constructor.newInstance()).getSubcommands().forEach(assay::addSubcommand);
  }
  IO.print(AutoComplete.bash("assay", assay));
}
