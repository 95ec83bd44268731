package network.assay.agent.app.program;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import network.assay.contracts.service.program.ProgramFiles;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code assay agent worker}. */
@Command(
    name = "worker",
    description = "Re-run programs' units for an oracle on this machine, without its keys.",
    mixinStandardHelpOptions = true)
public final class WorkerCommand implements Callable<Integer> {
  @Spec CommandSpec spec = CommandSpec.create();
  @Mixin SandboxOptions sandbox = new SandboxOptions("/var/lib/assay-worker");

  @Parameters(arity = "1..*", paramLabel = "MANIFEST", description = "The programs to re-run.")
  List<Path> manifests = List.of();

  @Option(
      names = "--socket",
      required = true,
      paramLabel = "FILE",
      description = "Unix socket to create, in a private folder of the oracle's user.")
  Path socket = Path.of("");

  @Override
  public Integer call() throws IOException, InterruptedException {
    var programs = ProgramFiles.byId(manifests);
    try (ProgramWorker worker =
        new ProgramWorker(socket, sandbox.open(), programs, sandbox.state)) {
      spec.commandLine().getOut().println("The worker listens at " + socket + ".");
      worker.await();
    }
    return 1;
  }
}
