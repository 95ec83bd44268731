package network.assay.coordinator.client.cli.serve;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.InterruptNotice;
import network.assay.coordinator.client.service.internal.Ledger;
import network.assay.coordinator.client.service.internal.ServiceFolder;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code assay serve}. */
@Command(
    name = "serve",
    mixinStandardHelpOptions = true,
    modelTransformer = ServeOptions.Help.class,
    subcommands = {
      ServiceCommands.ListServices.class,
      ServiceLogs.class,
      ServiceCommands.Update.class,
      ServiceCommands.Stop.class
    },
    description = {
      "Run a container at an HTTPS address, and move it when its provider fails. See docs/buy/services.md.",
      "The command runs as long as the service. With NAME alone, it takes over an existing service. "
          + "A machine has the size of one from assay rent."
    })
public final class ServeCommand extends ServeOptions implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ClientOptions options = new ClientOptions();

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "NAME",
      description = "The service, which begins its host name.")
  private @Nullable String name;

  @Parameters(
      index = "1..*",
      paramLabel = "FILE or -- COMMAND",
      description =
          "A Compose file or Akash SDL instead of --image. After --, a command instead of the image's own.")
  private List<String> words = new ArrayList<>();

  @Option(
      names = "--exit-when-ready",
      description = "Return once the service is ready, for example to hand it to systemd.")
  private boolean exitsWhenReady;

  @Option(names = "--replace", description = "Forget the earlier options of a service that exists.")
  private boolean replaces;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (name == null) {
      throw new CommandLine.ParameterException(
          spec.commandLine(), "Give the service's NAME, or a subcommand.");
    }
    if (name.matches(".*[:/].*|.*\\.ya?ml")) {
      throw new CommandLine.ParameterException(
          spec.commandLine(),
          "The service's name comes first: assay serve NAME --image IMAGE, or assay serve NAME FILE.");
    }
    ServiceCommandLine line = ServiceCommandLine.of(spec, this, words);
    // A complete definition may be another project's, and must not replace one in another folder.
    if (!line.isEmpty() && !line.isComplete()) {
      ServiceSession.locate(spec, options, name);
    }
    try (ServiceSession session =
        line.isEmpty()
            ? ServiceSession.open(spec, options, name)
            : ServiceSession.openOrCreate(spec, options, name)) {
      if (!line.isEmpty()) {
        change(session, line);
      } else if (hasEnded(session)) {
        return 0;
      } else {
        session.awaitNameCheck();
      }
      try (InterruptNotice _ = session.interruptNotice()) {
        watch(session, !line.isEmpty());
      }
      return 0;
    }
  }

  private void change(ServiceSession session, ServiceCommandLine line)
      throws IOException, InterruptedException {
    ServiceFolder folder = session.folder;
    if (folder.exists() && line.isComplete() && !replaces) {
      line.requireAllOf(folder.definition(), folder.target().arguments());
    }
    folder.followWalletStop(session.client);
    folder.save(new ServiceChange(session).prepare(line, replaces || line.isComplete(), false));
  }

  /** A restart by systemd must not spend money on a service that has ended. */
  private static boolean hasEnded(ServiceSession session) throws IOException {
    Ledger ledger = session.folder.ledger();
    if (!ledger.hasEnded(session.folder.definition()) || !ledger.running().isEmpty()) {
      return false;
    }
    session.say(
        "The service has ended. To start it again, run: assay serve %s --budget AMOUNT%n%s"
            .formatted(session.folder.name(), ledger.outcome().problem())
            .strip());
    return true;
  }

  /** Without a change, the output may go to a system's log, so it has no token. */
  private void watch(ServiceSession session, boolean hasChanged)
      throws IOException, InterruptedException {
    ServiceWatch watch = new ServiceWatch(session);
    Optional<Closeable> lock = exitsWhenReady ? Optional.empty() : watch.lock();
    if (lock.isPresent()) {
      try (Closeable _ = lock.get()) {
        watch.keep(hasChanged);
      }
    } else if (exitsWhenReady || hasChanged) {
      watch.awaitAndPrint();
    } else {
      throw new ConsumerException("ALREADY_RUNNING", "Another command keeps this service running.");
    }
  }
}
