package network.assay.coordinator.client.cli.serve;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.rental.internal.RentalFile;
import network.assay.coordinator.client.service.internal.Ledger;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code assay serve logs}. */
@Command(
    name = "logs",
    mixinStandardHelpOptions = true,
    description = "Print what a service's running machines wrote, or else its last one.")
final class ServiceLogs implements Callable<Integer> {
  private static final Duration PAUSE = Duration.ofSeconds(2);

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ClientOptions options = new ClientOptions();

  @Parameters(paramLabel = "NAME", description = "The service.")
  private String name = "";

  @Option(
      names = {"-f", "--follow"},
      description = "Follow the logs, also across moves, until the service ends.")
  private boolean follows;

  @Option(
      names = "--rental",
      paramLabel = "RENTAL",
      description = "Only this rental, also one that has ended.")
  private @Nullable String rental;

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (ServiceSession session = ServiceSession.open(spec, options, name)) {
      if (rental != null) {
        print(session, session.client.store().find(rental));
      } else if (follows) {
        follow(session);
      } else {
        for (String each : current(session.folder.ledger())) {
          print(session, session.client.store().find(each));
        }
      }
      return 0;
    }
  }

  private static List<String> current(Ledger ledger) {
    List<String> running = ledger.running().stream().map(Ledger.Entry::name).toList();
    return running.isEmpty() && !ledger.rentals().isEmpty()
        ? List.of(ledger.rentals().getLast().name())
        : running;
  }

  private void follow(ServiceSession session) throws IOException, InterruptedException {
    Set<String> followed = new HashSet<>();
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    try {
      do {
        for (String each : current(session.folder.ledger())) {
          if (followed.add(each)) {
            RentalFile file = session.client.store().find(each);
            threads.execute(() -> printOrSayWhyNot(session, file));
          }
        }
        Thread.sleep(PAUSE);
      } while (!session.folder.ledger().hasEnded(session.folder.definition()));
    } finally {
      threads.shutdownNow();
    }
  }

  private void printOrSayWhyNot(ServiceSession session, RentalFile file) {
    try {
      print(session, file);
    } catch (ConsumerException e) {
      if (!Thread.currentThread().isInterrupted()) {
        session.say(file.name() + ": " + e.getMessage());
      }
    }
  }

  /** With {@code --json}, each line is one object. */
  private void print(ServiceSession session, RentalFile file) {
    PrintWriter out = spec.commandLine().getOut();
    session
        .client
        .orders()
        .output(
            file.orderHash(),
            follows,
            line ->
                out.println(
                    options.json()
                        ? CoordinatorApi.JSON
                            .createObjectNode()
                            .put("rental", file.name())
                            .put("text", line.text())
                            .toString()
                        : file.name() + "  " + line.text()));
  }
}
