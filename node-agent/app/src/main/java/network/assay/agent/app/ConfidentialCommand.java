package network.assay.agent.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import network.assay.agent.app.confidential.HostSettings;
import network.assay.agent.app.inference.InferenceStatus;
import network.assay.agent.app.schedule.TaskGroup;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.spring.ServiceStartException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code assay agent confidential}, which the image of a confidential VM runs. */
@Command(
    name = "confidential",
    description = "Sell one checkpoint from inside a dstack VM. See docs/provide/confidential.md.",
    mixinStandardHelpOptions = true)
final class ConfidentialCommand implements Callable<Integer> {
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(15);

  private String reported = "";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "SETTINGS",
      description = "A JSON file with key, network, model, inputPrice and outputPrice.")
  private Path settings = Path.of("");

  @Option(
      names = "--memory",
      required = true,
      paramLabel = "FOLDER",
      description = "On tmpfs, for the configuration and the weights.")
  private Path memory = Path.of("");

  @Option(
      names = "--disk",
      required = true,
      paramLabel = "FOLDER",
      description = "For the device's key and the journals, which must outlast a reboot.")
  private Path disk = Path.of("");

  @Option(
      names = "--console",
      paramLabel = "FILE",
      description =
          "Write the agent's state here whenever it changes, for a host that cannot read the log.")
  private Optional<Path> console = Optional.empty();

  @Override
  public Integer call() throws IOException, InterruptedException {
    try {
      run(HostSettings.read(settings));
      return 0;
    } catch (ConfigProblem | ServiceStartException | RpcException | IOException e) {
      printToHost(String.valueOf(e.getMessage()));
      throw e;
    }
  }

  private void run(HostSettings host) throws IOException, InterruptedException {
    Path file =
        new ConfidentialConfig(host, memory, disk).write(spec.commandLine().getErr()::println);
    LoadedAgent loaded = AgentSettings.load(file, System.getenv());
    AgentCommand.startLogging();
    AgentNode node = AgentNode.start(loaded);
    // Joining at every start would risk another bond after a slash.
    if (host.leave() != node.inference().isLeaving()) {
      node.inference().setMember(!host.leave());
    }
    printToHost(
        "Device %s of provider %s is up."
            .formatted(loaded.deviceKey().address(), loaded.provider()));
    try (TaskGroup tasks = new TaskGroup("console")) {
      boolean _ =
          AgentCommand.runUntilShutdown(
              node,
              () -> tasks.repeat("report to the host", REPORT_INTERVAL, () -> report(node)),
              Optional::empty);
    }
  }

  /** No request's error is part of this state, so it cannot quote a prompt. */
  private Duration report(AgentNode node) {
    InferenceStatus status = node.inference().status();
    String sale =
        status.models().stream().anyMatch(InferenceStatus.Model::offered)
            ? "on sale"
            : "not on sale";
    String state =
        "Market: %s. The model is %s. TEE: %s. %s"
            .formatted(
                status.membership(),
                sale,
                node.tee().describe(),
                String.join(" ", status.problems()));
    if (!state.equals(reported)) {
      reported = state;
      printToHost(state.strip());
    }
    return REPORT_INTERVAL;
  }

  private void printToHost(String line) {
    if (console.isEmpty()) {
      return;
    }
    try (OutputStream out = new FileOutputStream(console.get().toFile(), true)) {
      out.write(("assay agent: " + line + "\n").getBytes(UTF_8));
    } catch (IOException e) {
      spec.commandLine().getErr().println("Cannot write to the console: " + e.getMessage());
    }
  }
}
