package network.assay.oracle.node.cli;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.function.Consumer;
import network.assay.contracts.service.Json;
import network.assay.oracle.node.config.OracleConfig;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options shared by commands that inspect a node: its configuration and output format. */
final class NodeOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--config",
      required = true,
      paramLabel = "FILE",
      description = "The node's JSON configuration file.")
  private Path config = Path.of("");

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  boolean json() {
    return json;
  }

  OracleConfig read() {
    return OracleConfig.read(config, System.getenv());
  }

  /** Prints the result as JSON with --json, and otherwise as text with {@code forPeople}. */
  <T> void print(T answer, Consumer<PrintWriter> forPeople) {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.print(Json.writePretty(answer));
    } else {
      forPeople.accept(out);
    }
    out.flush();
  }
}
