package network.assay.coordinator.client.cli.rent;

import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.internal.PurchaseLabel;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.Output;
import network.assay.coordinator.client.rental.internal.RemoteRental;
import network.assay.coordinator.client.rental.internal.RentalState;
import network.assay.coordinator.client.rental.internal.RentalStore;
import network.assay.coordinator.client.rental.internal.Warnings;
import network.assay.coordinator.client.wallet.internal.WalletOrders;
import network.assay.coordinator.client.wallet.internal.WalletOrders.Scope;
import picocli.CommandLine.Model.CommandSpec;

/** Lists and stops rentals with only the wallet's key. */
public final class RemoteRentals {
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final CommandSpec spec;
  private final ClientOptions options;

  /** One rental that cannot be read must not hide the others. */
  private final Map<Bytes32, ConsumerException> unread = new LinkedHashMap<>();

  public RemoteRentals(CommandSpec spec, ClientOptions options) {
    this.spec = spec;
    this.options = options;
  }

  /** The wallet's rentals that the orders folder lacks, by their service's name, newest first. */
  private List<RemoteRental> find(Scope scope, Predicate<String> service) {
    try (WalletOrders wallet = options.walletOrders()) {
      return read(wallet, scope, service).filter(rental -> isRemote(rental.file())).toList();
    }
  }

  private Stream<RemoteRental> read(WalletOrders wallet, Scope scope, Predicate<String> service) {
    return wallet.list(scope, this::say).stream()
        .filter(line -> line.mayBeRental() && line.service().stream().allMatch(service))
        .map(WalletOrders.Line::orderHash)
        .filter(order -> isRemote(RentalStore.pathOf(PurchaseLabel.machineName(order.hex()))))
        .flatMap(order -> tryRead(wallet.api(), order).stream())
        .filter(rental -> service.test(rental.service()))
        .filter(rental -> scope == Scope.ALL || rental.state() != RentalState.ENDED);
  }

  private Optional<RemoteRental> tryRead(CoordinatorApi api, Bytes32 order) {
    try {
      unread.remove(order);
      return RemoteRental.read(api, order);
    } catch (ConsumerException e) {
      unread.put(order, e);
      return Optional.empty();
    }
  }

  public void requireAllRead() {
    if (!unread.isEmpty()) {
      ConsumerException cause = unread.values().iterator().next();
      throw new ConsumerException(
          cause.reason(),
          "The orders %s cannot be read, and may still be billed. %s"
              .formatted(unread.keySet(), cause.getMessage()),
          cause);
    }
  }

  private boolean isRemote(String file) {
    return !Files.exists(options.orders().resolve(file));
  }

  public List<RemoteRental> ofService(String name) {
    return find(Scope.OPEN, name::equals);
  }

  /** The open machines and the newest one, which may have ended and be about to get a successor. */
  public List<RemoteRental> toStop(Predicate<String> service, Predicate<RemoteRental> wanted) {
    List<RemoteRental> machines = new ArrayList<>(find(Scope.OPEN, service));
    machines.removeIf(wanted.negate());
    try (WalletOrders wallet = options.walletOrders()) {
      read(wallet, Scope.ALL, service)
          .filter(wanted)
          .findFirst()
          .filter(newest -> newest.state() == RentalState.ENDED && isRemote(newest.file()))
          .ifPresent(machines::add);
    }
    if (machines.isEmpty()) {
      requireAllRead();
    }
    return machines;
  }

  /** Shows each rental, service or cluster, and returns the exit code. */
  public int list(Scope scope, Predicate<String> service, Consumer<RemoteReport> show) {
    try {
      find(scope, service).stream()
          .collect(Collectors.groupingBy(RemoteRental::group, TreeMap::new, Collectors.toList()))
          .forEach((_, machines) -> show.accept(report(machines)));
      requireAllRead();
      return 0;
    } catch (ConsumerException e) {
      say("Purchases from other folders cannot be listed: " + e.getMessage());
      return 1;
    }
  }

  public RemoteReport report(List<RemoteRental> machines) {
    return new RemoteReport(
        machines, options.index().holding(machines.getFirst().file()).stream().findFirst());
  }

  /** Tries all of them, and then throws STILL_BILLED unless none is billed any more. */
  public void endBilling(List<RemoteRental> machines) {
    List<String> problems = new ArrayList<>();
    try (WalletOrders wallet = options.walletOrders()) {
      // Those that have ended are included, so that they get no successor.
      for (RemoteRental machine : machines) {
        try {
          if (wallet.endBilling(machine.orderHash()).billing() && machine.isBilling()) {
            problems.add(
                "%s is still billed: this coordinator needs its files. With ETH, run: assay job stop %s --rpc URL"
                    .formatted(machine.name(), machine.orderHash()));
          }
        } catch (ConsumerException e) {
          problems.add(machine.name() + " may still be billed: " + e.getMessage());
        }
      }
    }
    if (!problems.isEmpty()) {
      throw new ConsumerException("STILL_BILLED", String.join("\n", problems));
    }
  }

  /** Ends their billing, waits until their volumes are saved, and prints them. */
  public void stop(List<RemoteRental> machines, boolean discards, boolean waitsRefund)
      throws InterruptedException {
    endBilling(machines);
    RemoteRental first = machines.getFirst();
    if (first.kind() != PurchaseLabel.Kind.RENTAL) {
      // Its keeper may have ordered another machine since they were listed.
      endBilling(
          find(Scope.OPEN, first.service()::equals).stream()
              .filter(other -> other.group().equals(first.group()))
              .toList());
      requireAllRead();
    }
    say("Billing has stopped. The rest of each escrow returns when its job closes on chain.");
    if (discards) {
      say("--discard needs the rental's files, so its device still saves the volume.");
    }
    Predicate<RentalState> waits =
        state ->
            waitsRefund ? state != RentalState.ENDED : state == RentalState.STOPPING && !discards;
    List<RemoteRental> stopped = new ArrayList<>();
    for (RemoteRental machine : machines) {
      stopped.add(awaitWhile(machine, waits));
    }
    try (ConsumerClient client = options.open()) {
      stopped.forEach(machine -> client.expectChange(machine.orderHash()));
    }
    RemoteReport report = report(stopped);
    Output.print(spec, options.json(), report.fields(), report.text());
  }

  private RemoteRental awaitWhile(RemoteRental machine, Predicate<RentalState> waits)
      throws InterruptedException {
    Consumer<String> progress = new Warnings(this::say)::say;
    try (CoordinatorApi api = new CoordinatorApi(options.coordinator())) {
      while (true) {
        Optional<RemoteRental> now = RemoteRental.read(api, machine.orderHash());
        if (now.isEmpty() || !waits.test(now.get().state())) {
          return now.orElse(machine);
        }
        progress.accept("Waiting for " + machine.name() + " to end. You can leave with Ctrl-C.");
        Thread.sleep(PAUSE);
      }
    }
  }

  private void say(String sentence) {
    spec.commandLine().getErr().println(sentence);
  }
}
