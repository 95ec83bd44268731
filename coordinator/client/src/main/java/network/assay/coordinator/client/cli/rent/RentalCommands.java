package network.assay.coordinator.client.cli.rent;

import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.internal.PurchaseLabel;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.support.ShellWords;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.Dollars;
import network.assay.coordinator.client.cli.options.Output;
import network.assay.coordinator.client.cli.order.JobProgress;
import network.assay.coordinator.client.cluster.internal.ClusterFolder;
import network.assay.coordinator.client.rental.internal.RemoteRental;
import network.assay.coordinator.client.rental.internal.RentalClient;
import network.assay.coordinator.client.rental.internal.RentalFile;
import network.assay.coordinator.client.rental.internal.RentalStart;
import network.assay.coordinator.client.rental.internal.RentalState;
import network.assay.coordinator.client.rental.internal.RentalStore;
import network.assay.coordinator.client.spec.RunnableSpec;
import network.assay.coordinator.client.wallet.internal.PurchaseLine;
import network.assay.coordinator.client.wallet.internal.WalletOrders.Scope;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ObjectNode;

/** The subcommands of {@code assay rent}. */
public final class RentalCommands {
  private RentalCommands() {}

  public static RentalClient open(ClientOptions options) throws IOException {
    options.indexOrders();
    return new RentalClient(
            options.coordinator(),
            options.addressBook(),
            options.signer(),
            options.orders(),
            new RentalStore(options.orders()),
            options.backup())
        .prepayingGas(options.gasConsent());
  }

  /** Continues in the folder of this rental or cluster, and returns whether there is one. */
  static boolean locate(ClientOptions options, String name) throws IOException {
    if (options.useFolderWith(RentalStore.pathOf(name))
        || options.useFolderWith("clusters/" + name)) {
      return true;
    }
    return ClusterFolder.holding(options.orders(), name).isPresent();
  }

  /** Waits for the machine, prints how to connect, and returns the exit code. */
  static int start(CommandSpec spec, ClientOptions options, RentalClient client, RentalFile rental)
      throws IOException {
    RentalClient.Status status =
        new RentalStart(client, rental).await(progress(spec.commandLine().getErr()::println));
    print(spec, options, client, status);
    return status.state() == RentalState.RUNNING || status.note().contains(RentalTerms.exited(0))
        ? 0
        : 1;
  }

  /** Says each note in plain words, and none twice. */
  public static Consumer<String> progress(Consumer<String> say) {
    Set<String> said = new HashSet<>(Set.of(""));
    return note -> Optional.of(JobProgress.rentalNote(note)).filter(said::add).ifPresent(say);
  }

  static void print(
      CommandSpec spec, ClientOptions options, RentalClient client, RentalClient.Status status)
      throws IOException {
    Output.print(spec, options.json(), fields(client, status), text(client, status));
  }

  private static Object fields(RentalClient client, RentalClient.Status status) throws IOException {
    ObjectNode fields = CoordinatorApi.JSON.valueToTree(status);
    fields.put("verified", false).put("sshConfig", client.store().sshConfig().toString());
    receipt(client, status).ifPresent(file -> fields.put("receipt", file.toString()));
    return fields;
  }

  private static Optional<Path> receipt(RentalClient client, RentalClient.Status status)
      throws IOException {
    return Optional.of(client.store().receiptFile(client.store().find(status.name())))
        .filter(Files::exists);
  }

  static String line(RentalClient.Status status) {
    boolean runs = status.endsAtS() > 0 && !status.isStopped();
    PurchaseLine line =
        PurchaseLine.hourly(
            status.name(),
            status.state().name(),
            new BigInteger(status.pricePerHour()),
            new BigInteger(status.spent()),
            status.runs());
    return "%s%s%s%s%s"
        .formatted(
            line.text(),
            runs ? "  until " + Instant.ofEpochSecond(status.endsAtS()) : "",
            status.volume().isEmpty() ? "" : "  volume " + status.volume(),
            status.interruptible() ? "  interruptible" : "",
            status.warnings().stream()
                .map(text -> "\n  Warning: " + text)
                .collect(Collectors.joining()));
  }

  private static String text(RentalClient client, RentalClient.Status status) throws IOException {
    if (status.state() != RentalState.RUNNING) {
      return line(status)
          + "\n"
          + reason(status)
          + receipt(client, status).map(file -> "\nreceipt " + file).orElse("");
    }
    return """
    %3$s
      ssh -F %1$s %2$s
      ssh -F %1$s -L 8888:localhost:8888 %2$s
      scp -F %1$s FILE %2$s:/workspace/
      rsync -a --no-owner --no-group -e "ssh -F %1$s" FOLDER %2$s:/workspace/
    %4$s It costs money until you run: assay rent stop %2$s\
    """
        .formatted(
            ShellWords.quote(client.store().sshConfig()),
            status.name(),
            line(status),
            status.volume().isEmpty()
                ? "Its files go when it ends."
                : "Only its volumes are kept.");
  }

  private static String reason(RentalClient.Status status) {
    String note = JobProgress.rentalNote(status.note());
    return note.isEmpty() && status.isOver() && status.reachableS() == 0
        ? "Its time ran out before it started."
        : note;
  }

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "List your rentals and clusters.")
  static final class ListRentals implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ClientOptions options = new ClientOptions();

    @Option(names = "--all", description = "Also list rentals that are known to have ended.")
    private boolean all;

    @Override
    public Integer call() throws IOException {
      try (RentalClient client = open(options)) {
        int exitCode = 0;
        List<Object> fields = new ArrayList<>();
        List<String> lines = new ArrayList<>();
        for (RentalFile rental : client.store().all()) {
          if (rental.coordinator().equals(options.coordinator())
              && (all || !Files.exists(client.store().receiptFile(rental)))) {
            try {
              RentalClient.Status status = new RentalStart(client, rental).step();
              fields.add(fields(client, status));
              lines.add(line(status) + "\n  " + reason(status));
            } catch (ConsumerException e) {
              // The others may still cost money, so they are listed all the same.
              spec.commandLine().getErr().println(rental.name() + ": " + e.getMessage());
              exitCode = 1;
            }
          }
        }
        List<Object> clusters = new ArrayList<>();
        for (ClusterFolder folder : ClusterFolder.all(options.orders())) {
          if (folder.plan().coordinator().equals(options.coordinator())
              && (all || !folder.ledger().isClosed())) {
            exitCode |= list(folder, clusters, lines);
          }
        }
        exitCode |= listRemote(fields, clusters, lines);
        String text = lines.isEmpty() && exitCode == 0 ? "No rentals." : String.join("\n", lines);
        Output.print(spec, options.json(), Map.of("rentals", fields, "clusters", clusters), text);
        return exitCode;
      }
    }

    private int listRemote(List<Object> rentals, List<Object> clusters, List<String> lines) {
      return new RemoteRentals(spec, options)
          .list(
              all ? Scope.ALL : Scope.OPEN,
              String::isEmpty,
              report -> {
                boolean isCluster =
                    report.machines().getFirst().kind() == PurchaseLabel.Kind.CLUSTER;
                (isCluster ? clusters : rentals).add(report.fields());
                lines.add(report.text());
              });
    }

    private int list(ClusterFolder folder, List<Object> fields, List<String> lines)
        throws IOException {
      try (ClusterCommands cluster = new ClusterCommands(spec, options, folder)) {
        ClusterReport report = cluster.report();
        fields.add(report.fields());
        lines.add(report.lines());
        return 0;
      } catch (ConsumerException e) {
        spec.commandLine().getErr().println(folder.name() + ": " + e.getMessage());
        return 1;
      }
    }
  }

  @Command(
      name = "resume",
      mixinStandardHelpOptions = true,
      description =
          "Finish an interrupted start, and print how to connect. For a cluster, go on to keep it.")
  static final class Resume implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ClientOptions options = new ClientOptions();

    @Parameters(paramLabel = "NAME", description = "The rental or cluster.")
    private String name = "";

    @Option(names = "--exit-when-ready", description = ClusterCommands.EXIT_WHEN_READY)
    private boolean exitsWhenReady;

    @Override
    public Integer call() throws IOException, InterruptedException {
      locate(options, name);
      if (ClusterFolder.isName(name)) {
        try (ClusterCommands cluster = ClusterCommands.open(spec, options, name)) {
          return cluster.keep(exitsWhenReady);
        }
      }
      ClusterCommands.requireNoNode(options, name);
      try (RentalClient client = open(options)) {
        return start(spec, options, client, client.store().find(name));
      }
    }
  }

  @Command(
      name = "extend",
      mixinStandardHelpOptions = true,
      description = "Add time to a rental, or to all nodes of a cluster, at their price.")
  static final class Extend implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ClientOptions options = new ClientOptions();

    @Parameters(paramLabel = "NAME", description = "The rental or cluster.")
    private String name = "";

    @Option(names = "--time", paramLabel = "TIME", description = "The time to add, such as 2h.")
    private @Nullable String time;

    @Option(
        names = "--budget",
        paramLabel = "AMOUNT",
        description =
            "A cluster's new budget in all. Default: it grows by the price of the added time.")
    private @Nullable String budget;

    @Override
    public Integer call() throws IOException {
      boolean isCluster = ClusterFolder.isName(name);
      if (time == null && (budget == null || !isCluster)) {
        throw new CommandLine.ParameterException(
            spec.commandLine(), "Missing required option: '--time=TIME'");
      }
      if (budget != null && !isCluster) {
        throw new CommandLine.ParameterException(
            spec.commandLine(), "Only a cluster has a --budget.");
      }
      long moreS = time == null ? 0 : RunnableSpec.timeMs(time) / 1_000;
      locate(options, name);
      if (isCluster) {
        try (ClusterCommands cluster = ClusterCommands.open(spec, options, name)) {
          return cluster.extend(moreS, Optional.ofNullable(budget).map(Dollars::toBaseUnits));
        }
      }
      ClusterCommands.requireNoNode(options, name);
      try (RentalClient client = open(options)) {
        print(
            spec, options, client, client.status(client.extend(client.store().find(name), moreS)));
        return 0;
      }
    }
  }

  @Command(
      name = "stop",
      mixinStandardHelpOptions = true,
      description =
          "Stop the billing of a rental or a whole cluster, and wait until its volume is saved.")
  static final class Stop implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ClientOptions options = new ClientOptions();

    @Parameters(paramLabel = "NAME", description = "The rental or cluster.")
    private String name = "";

    @Option(
        names = "--wait-refund",
        description = "Also wait for the refund, and write the receipt.")
    private boolean waitsRefund;

    @Option(
        names = "--discard",
        description = "Give up the changes since the volume's last snapshot.")
    private boolean discards;

    @Override
    public Integer call() throws IOException, InterruptedException {
      if (!locate(options, name)) {
        RemoteRentals remote = new RemoteRentals(spec, options);
        List<RemoteRental> machines = remote.toStop(String::isEmpty, this::isNamed);
        if (machines.isEmpty()) {
          throw new ConsumerException(
              "NO_RENTAL",
              "This wallet has no rental or cluster %s. See assay rent list.".formatted(name));
        }
        // The index finds a cluster's node only by its cluster.
        if (!options.useFolderWith(machines.getFirst().file())) {
          remote.stop(machines, discards, waitsRefund);
          return 0;
        }
      }
      return stopWithFiles();
    }

    private boolean isNamed(RemoteRental rental) {
      return rental.name().equals(name) || rental.group().equals(name);
    }

    private int stopWithFiles() throws IOException, InterruptedException {
      if (ClusterFolder.isName(name)) {
        try (ClusterCommands cluster = ClusterCommands.open(spec, options, name)) {
          return cluster.stop(discards, waitsRefund);
        }
      }
      Optional<ClusterFolder> holder = ClusterFolder.holding(options.orders(), name);
      if (holder.isPresent()) {
        try (ClusterCommands cluster = new ClusterCommands(spec, options, holder.get())) {
          return cluster.stopWorker(name);
        }
      }
      PrintWriter err = spec.commandLine().getErr();
      try (RentalClient client = open(options)) {
        RentalFile rental = client.store().find(name);
        LastChanges changes = new LastChanges(client, err::println);
        if (!discards) {
          changes.confirmStop(rental);
        }
        client.stop(rental, discards);
        err.println("Billing has stopped. Waiting for the device to end the rental.");
        if (!discards && !rental.volume().isEmpty()) {
          err.println(
              "It retries a failed last snapshot even if you leave. Add --discard to give that up.");
        }
        RentalClient.Status status =
            client.awaitWhile(
                rental,
                now -> waitsRefund ? !now.isOver() : now.state() == RentalState.STOPPING,
                progress(err::println));
        if (!status.isOver()) {
          err.println(
              ("The rest of the escrow returns when the job closes on chain, and 'assay rent list' then "
                      + "writes the receipt. If its device is gone, 'assay job stop %s --rpc URL' brings that forward.")
                  .formatted(rental.orderHash()));
        }
        print(spec, options, client, status);
        return discards ? 0 : changes.report(status);
      }
    }
  }
}
