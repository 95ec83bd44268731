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
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.service.Amounts;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.Output;
import network.assay.coordinator.client.cli.order.JobProgress;
import network.assay.coordinator.client.rental.internal.RentalClient;
import network.assay.coordinator.client.rental.internal.RentalFile;
import network.assay.coordinator.client.rental.internal.RentalStart;
import network.assay.coordinator.client.rental.internal.RentalState;
import network.assay.coordinator.client.spec.RunnableSpec;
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
    return new RentalClient(
        options.coordinator(), options.addressBook(), options.signer(), options.orders());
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

  private static String line(RentalClient.Status status) {
    boolean runs = status.endsAtS() > 0 && !status.isStopped();
    return "%s  %-11s  %s/h  spent %s%s%s%s%s"
        .formatted(
            status.name(),
            status.state(),
            Amounts.dollars(new BigInteger(status.pricePerHour())),
            Amounts.dollars(new BigInteger(status.spent())),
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
          + JobProgress.rentalNote(status.note())
          + receipt(client, status).map(file -> "\nreceipt " + file).orElse("");
    }
    String config = client.store().sshConfig().toString();
    return """
    %3$s
      ssh -F %1$s %2$s
      ssh -F %1$s -L 8888:localhost:8888 %2$s
      scp -F %1$s FILE %2$s:/workspace/
      rsync -a --no-owner --no-group -e "ssh -F %1$s" FOLDER %2$s:/workspace/
    %4$s It costs money until you run: assay rent stop %2$s\
    """
        .formatted(
            config.matches("[\\w./-]+") ? config : "'" + config + "'",
            status.name(),
            line(status),
            status.volume().isEmpty()
                ? "Its files go when it ends."
                : "Only its volumes are kept.");
  }

  @Command(name = "list", mixinStandardHelpOptions = true, description = "List your rentals.")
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
              lines.add(line(status) + "\n  " + JobProgress.rentalNote(status.note()));
            } catch (ConsumerException e) {
              // The others may still cost money, so they are listed all the same.
              spec.commandLine().getErr().println(rental.name() + ": " + e.getMessage());
              exitCode = 1;
            }
          }
        }
        String text = lines.isEmpty() ? "No rentals." : String.join("\n", lines);
        Output.print(spec, options.json(), Map.of("rentals", fields), text);
        return exitCode;
      }
    }
  }

  @Command(
      name = "resume",
      mixinStandardHelpOptions = true,
      description = "Finish an interrupted start, and print how to connect.")
  static final class Resume implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ClientOptions options = new ClientOptions();

    @Parameters(paramLabel = "NAME", description = "The rental.")
    private String name = "";

    @Override
    public Integer call() throws IOException {
      try (RentalClient client = open(options)) {
        return start(spec, options, client, client.store().find(name));
      }
    }
  }

  @Command(
      name = "extend",
      mixinStandardHelpOptions = true,
      description = "Add time to a rental, at its price.")
  static final class Extend implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ClientOptions options = new ClientOptions();

    @Parameters(paramLabel = "NAME", description = "The rental.")
    private String name = "";

    @Option(
        names = "--time",
        paramLabel = "TIME",
        required = true,
        description = "The time to add, such as 2h.")
    private String time = "";

    @Override
    public Integer call() throws IOException {
      long moreS = RunnableSpec.timeMs(time) / 1_000;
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
      description = "Stop a rental's billing, and wait until its volume is saved.")
  static final class Stop implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ClientOptions options = new ClientOptions();

    @Parameters(paramLabel = "NAME", description = "The rental.")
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
    public Integer call() throws IOException {
      PrintWriter err = spec.commandLine().getErr();
      try (RentalClient client = open(options)) {
        RentalFile rental = client.store().find(name);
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
        return 0;
      }
    }
  }
}
