package network.assay.coordinator.client.cli.serve;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.InterruptNotice;
import network.assay.coordinator.client.cli.options.Output;
import network.assay.coordinator.client.cli.rent.LastChanges;
import network.assay.coordinator.client.cli.rent.RemoteRentals;
import network.assay.coordinator.client.cli.rent.RentalCommands;
import network.assay.coordinator.client.rental.internal.RemoteRental;
import network.assay.coordinator.client.rental.internal.RentalClient;
import network.assay.coordinator.client.rental.internal.RentalFile;
import network.assay.coordinator.client.rental.internal.RentalState;
import network.assay.coordinator.client.service.internal.Definition;
import network.assay.coordinator.client.service.internal.Ledger;
import network.assay.coordinator.client.service.internal.ServiceFolder;
import network.assay.coordinator.client.wallet.internal.WalletOrders.Scope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The subcommands of {@code assay serve}. */
final class ServiceCommands {
  private ServiceCommands() {}

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "List your services, with their machines and costs.")
  static final class ListServices implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ClientOptions options = new ClientOptions();

    @Option(names = "--tokens", description = "Also print the token of each private service.")
    private boolean tokens;

    @Override
    public Integer call() throws IOException {
      int exitCode = 0;
      List<Object> fields = new ArrayList<>();
      List<String> lines = new ArrayList<>();
      for (ServiceFolder folder : ServiceFolder.all(options.orders())) {
        try (ServiceSession session = ServiceSession.open(spec, options, folder.name())) {
          ServiceReport report = session.report(folder.isWatched(), tokens);
          fields.add(report.toJson());
          lines.add(report.toText());
        } catch (ConsumerException e) {
          // The others may still cost money, so they are listed all the same.
          spec.commandLine().getErr().println(folder.name() + ": " + e.getMessage());
          exitCode = 1;
        }
      }
      exitCode |=
          new RemoteRentals(spec, options)
              .list(
                  Scope.OPEN,
                  service -> !service.isEmpty(),
                  report -> {
                    fields.add(report.fields());
                    lines.add(report.text());
                  });
      String text = String.join("\n", lines);
      Output.print(
          spec,
          options.json(),
          Map.of("services", fields),
          text.isEmpty() && exitCode == 0 ? "No services." : text);
      return exitCode;
    }
  }

  @Command(
      name = "update",
      mixinStandardHelpOptions = true,
      modelTransformer = ServeOptions.Help.class,
      description = {
        "Change a service, and wait for the result. An option that you give replaces all its earlier values.",
        "--budget, --replicas, --max-price and the two timeouts keep the machines. Any other change starts new ones."
      })
  static final class Update extends ServeOptions implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ClientOptions options = new ClientOptions();

    @Parameters(index = "0", paramLabel = "NAME", description = "The service.")
    private String name = "";

    @Parameters(
        index = "1..*",
        paramLabel = "FILE or -- COMMAND",
        description = "Another file, or another command.")
    private List<String> words = new ArrayList<>();

    @Option(
        names = "--new-token",
        description = "Replace the token. The old one works until the old machines stop.")
    private boolean newToken;

    @Option(names = "--replace", description = "Forget all earlier options.")
    private boolean replaces;

    @Override
    public Integer call() throws IOException, InterruptedException {
      ServiceCommandLine line = ServiceCommandLine.of(spec, this, words);
      if (line.isEmpty() && !newToken) {
        throw new ConsumerException(
            "MISSING_OPTION",
            "Give what should change, such as --image or --budget. To send edited files, name the service's file or its --input again.");
      }
      try (ServiceSession session = ServiceSession.open(spec, options, name)) {
        session.folder.followWalletStop(session.client);
        boolean isStopped = session.folder.definition().stopped();
        Definition wanted = new ServiceChange(session).prepare(line, replaces, newToken);
        session.folder.save(isStopped ? wanted.stoppedAt(wanted.revision()) : wanted);
        if (isStopped) {
          session.say(
              "The service stays stopped. To start it, run: assay serve %s --budget AMOUNT"
                  .formatted(name));
          session.print(session.report(false, true));
        } else {
          await(session);
        }
        return 0;
      }
    }

    private static void await(ServiceSession session) throws IOException, InterruptedException {
      try (InterruptNotice _ = session.interruptNotice()) {
        new ServiceWatch(session).awaitAndPrint();
      }
    }
  }

  @Command(
      name = "stop",
      mixinStandardHelpOptions = true,
      description =
          "Stop a service's billing, and wait until its volume is saved. It keeps its address and token.")
  static final class Stop implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ClientOptions options = new ClientOptions();

    @Parameters(paramLabel = "NAME", description = "The service.")
    private String name = "";

    @Option(
        names = "--wait-refund",
        description = "Also wait for the refunds, and write the receipts.")
    private boolean waitsRefund;

    @Option(
        names = "--discard",
        description = "Give up the changes since the volume's last snapshot.")
    private boolean discards;

    @Override
    public Integer call() throws IOException, InterruptedException {
      ServiceSession.locate(spec, options, name);
      RemoteRentals remote = new RemoteRentals(spec, options);
      ServiceFolder folder = new ServiceFolder(options.orders(), name);
      boolean hasFiles = folder.exists() && ServiceSession.belongsTo(folder, options);
      List<RemoteRental> machines = hasFiles ? List.of() : remote.toStop(name::equals, _ -> true);
      if (machines.isEmpty()) {
        return stopWithFiles(remote);
      }
      remote.stop(machines, discards, waitsRefund);
      return 0;
    }

    private int stopWithFiles(RemoteRentals remote) throws IOException, InterruptedException {
      try (ServiceSession session = ServiceSession.open(spec, options, name)) {
        LastChanges changes = new LastChanges(session.client, session::say);
        List<RentalFile> running = new ArrayList<>();
        for (Ledger.Entry entry : session.folder.ledger().running()) {
          running.add(session.client.store().find(entry.name()));
        }
        if (!discards) {
          running.forEach(changes::confirmStop);
        }
        stopBilling(session, remote);
        int exitCode = 0;
        for (RentalFile rental : openRentals(session)) {
          RentalClient.Status status = awaitEnd(session, rental);
          exitCode |= discards || !running.contains(rental) ? 0 : changes.report(status);
        }
        session.print(session.report(false, false));
        return exitCode;
      }
    }

    private void stopBilling(ServiceSession session, RemoteRentals remote)
        throws IOException, InterruptedException {
      session.folder.markStopped();
      // The running command may be suspended, and billing must not wait for it.
      for (RentalFile rental : openRentals(session)) {
        session.client.stop(rental, discards);
      }
      remote.endBilling(remote.toStop(name::equals, _ -> true));
      remote.requireAllRead();
      Ledger.Outcome _ = new ServiceWatch(session).await();
      session.say(
          "Billing has stopped. The rest of each escrow returns when its job closes on chain.");
    }

    private RentalClient.Status awaitEnd(ServiceSession session, RentalFile rental)
        throws IOException {
      return session.client.awaitWhile(
          rental,
          now -> waitsRefund ? !now.isOver() : now.state() == RentalState.STOPPING && !discards,
          RentalCommands.progress(note -> session.say(rental.name() + ": " + note)));
    }

    private static List<RentalFile> openRentals(ServiceSession session) throws IOException {
      List<RentalFile> open = new ArrayList<>();
      for (Ledger.Entry entry : session.folder.ledger().rentals()) {
        if (!entry.closed()) {
          open.add(session.client.store().find(entry.name()));
        }
      }
      return open;
    }
  }
}
