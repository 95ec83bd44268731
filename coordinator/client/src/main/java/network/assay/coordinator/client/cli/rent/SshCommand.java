package network.assay.coordinator.client.cli.rent;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cluster.internal.ClusterFolder;
import network.assay.coordinator.client.rental.internal.RentalClient;
import network.assay.coordinator.client.rental.internal.RentalStart;
import network.assay.coordinator.client.rental.internal.RentalState;
import network.assay.coordinator.client.rental.internal.RentalStore;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code assay rent ssh}. */
@Command(
    name = "ssh",
    mixinStandardHelpOptions = true,
    description = "Log in to a rental, or run a command on it. The exit code is that of ssh.")
final class SshCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ClientOptions options = new ClientOptions();

  @Parameters(index = "0", paramLabel = "NAME", description = "The rental.")
  private String name = "";

  @Parameters(index = "1..*", paramLabel = "-- COMMAND", description = "Default: a shell.")
  private List<String> command = new ArrayList<>();

  @Option(
      names = {"-p", "--port"},
      paramLabel = "[LOCAL:]PORT",
      description = "Also forward this port of the machine to localhost.")
  private List<String> ports = new ArrayList<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<String> arguments = forwarding(ports.stream().map(PortForward::free).toList());
    RentalCommands.locate(options, name);
    if (ClusterFolder.isName(name)) {
      throw new ConsumerException(
          "NO_RENTAL", name + " is a cluster. assay rent list shows how to reach its nodes.");
    }
    ClusterCommands.requireNoNode(options, name);
    try (RentalClient client = RentalCommands.open(options)) {
      RentalClient.Status status =
          new RentalStart(client, client.store().find(name))
              .await(RentalCommands.progress(spec.commandLine().getErr()::println));
      if (status.state() != RentalState.RUNNING) {
        RentalCommands.print(spec, options, client, status);
        return 1;
      }
      arguments.addAll(List.of("--", name));
      arguments.addAll(command);
      return ssh(client.store(), arguments);
    }
  }

  /** Forwards ports until the user interrupts it, and returns ssh's exit code. */
  static int forward(RentalStore store, String name, List<PortForward> ports, Consumer<String> say)
      throws IOException, InterruptedException {
    for (PortForward port : ports) {
      say.accept("localhost:%d leads to its port %d.".formatted(port.local(), port.remote()));
    }
    say.accept("Ctrl-C ends the forwarding, but not the rental.");
    List<String> arguments = forwarding(ports);
    arguments.addAll(List.of("-N", "-oExitOnForwardFailure=yes", "--", name));
    int exitCode = ssh(store, arguments);
    say.accept(
        "The forwarding has ended. To continue, run assay rent ssh %1$s --port PORT. It costs money until you run: assay rent stop %1$s"
            .formatted(name));
    return exitCode;
  }

  private static List<String> forwarding(List<PortForward> ports) {
    return ports.stream()
        .map(PortForward::sshOption)
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private static int ssh(RentalStore store, List<String> arguments)
      throws IOException, InterruptedException {
    store.writeSshConfig();
    ProcessBuilder builder = new ProcessBuilder("ssh", "-F", store.sshConfig().toString());
    builder.command().addAll(arguments);
    Process ssh = builder.inheritIO().start();
    Runtime.getRuntime().addShutdownHook(new Thread(ssh::destroy));
    return ssh.waitFor();
  }
}
