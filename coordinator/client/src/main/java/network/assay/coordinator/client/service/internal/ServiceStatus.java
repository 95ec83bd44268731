package network.assay.coordinator.client.service.internal;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import network.assay.coordinator.client.cli.order.JobProgress;
import network.assay.coordinator.client.rental.internal.RentalClient;
import network.assay.coordinator.client.rental.internal.RentalState;
import tools.jackson.databind.JsonNode;

/**
 * A service as its owner sees it. Amounts are in token base units. The JSON output has these names.
 *
 * @param watched whether a command keeps it running
 * @param problem empty for none
 */
public record ServiceStatus(
    String name,
    State state,
    String address,
    List<String> domains,
    @JsonProperty("public") boolean isPublic,
    String volume,
    int replicas,
    String budget,
    String spent,
    boolean watched,
    String problem,
    List<Machine> machines) {

  public enum State {
    STARTING,
    READY,
    /** Machines of an earlier revision still run. */
    UPDATING,
    /** It has fewer healthy machines than replicas. */
    DEGRADED,
    ENDED
  }

  /** A rental that has not closed on chain, or has closed since the service was last watched. */
  public record Machine(
      String name,
      String orderHash,
      String provider,
      RentalState state,
      boolean healthy,
      String pricePerHour,
      String spent,
      long endsAtS,
      String note,
      List<String> warnings) {}

  /** It also writes the receipts of rentals that have closed. */
  public static ServiceStatus read(
      ServiceFolder folder, RentalClient client, ServiceApi api, boolean watched)
      throws IOException {
    Definition wanted = folder.definition();
    Ledger ledger = folder.ledger();
    Revision target = folder.target();
    ServiceApi.View view = api.view();
    List<Machine> machines = new ArrayList<>();
    BigInteger spent = BigInteger.ZERO;
    for (Ledger.Entry entry : ledger.rentals()) {
      if (!entry.closed()) {
        machines.add(machine(entry, client.status(client.store().find(entry.name())), view));
      }
      spent = spent.add(entry.closed() ? entry.cost() : new BigInteger(machines.getLast().spent()));
    }
    return new ServiceStatus(
        folder.name(),
        state(wanted, ledger, machines),
        view.address(),
        target.terms().domains(),
        target.token().isEmpty() || runsInPublic(folder, ledger),
        target.volume(),
        wanted.replicas(),
        wanted.budget().toString(),
        spent.toString(),
        watched,
        ledger.outcome().change() == wanted.change() ? ledger.outcome().problem() : "",
        machines);
  }

  /** The last change's problem, and the notes and warnings of machines that are not closing. */
  public List<String> progress() {
    List<String> lines = new ArrayList<>(List.of(problem));
    for (Machine machine : machines) {
      if (machine.state() != RentalState.CLOSING) {
        machine.warnings().forEach(warning -> lines.add(machine.name() + ": Warning: " + warning));
        if (machine.healthy() || !machine.note().isEmpty()) {
          lines.add(machine.name() + ": " + (machine.healthy() ? "healthy" : machine.note()));
        }
      }
    }
    return lines;
  }

  /** Each machine keeps the rule with which it was ordered. */
  private static boolean runsInPublic(ServiceFolder folder, Ledger ledger) throws IOException {
    for (Ledger.Entry entry : ledger.running()) {
      if (folder.revision(entry.revision()).token().isEmpty()) {
        return true;
      }
    }
    return false;
  }

  private static State state(Definition wanted, Ledger ledger, List<Machine> machines) {
    if (ledger.hasEnded(wanted)) {
      return State.ENDED;
    }
    if (ledger.running().stream()
        .anyMatch(entry -> !entry.revision().equals(ledger.target(wanted)))) {
      return State.UPDATING;
    }
    if (machines.stream().filter(Machine::healthy).count() >= wanted.replicas()) {
      return State.READY;
    }
    return ledger.goodRevision().isEmpty() ? State.STARTING : State.DEGRADED;
  }

  private static Machine machine(
      Ledger.Entry entry, RentalClient.Status status, ServiceApi.View view) {
    JsonNode served = view.machine(status.orderHash());
    return new Machine(
        entry.name(),
        status.orderHash(),
        entry.provider().hex(),
        status.state(),
        served.path("healthy").asBoolean(false),
        status.pricePerHour(),
        status.spent(),
        status.endsAtS(),
        served.isObject() ? ServiceApi.printable(served.path("detail")) : note(status),
        warnings(status, served));
  }

  /** Leaves out the advice to finish a rental's start, which the service's command does itself. */
  static List<String> warnings(RentalClient.Status status, JsonNode served) {
    return Stream.concat(
            status.warnings().stream().filter(text -> !text.contains("assay rent resume")),
            served.path("warnings").valueStream().map(ServiceApi::printable))
        .toList();
  }

  static String note(RentalClient.Status status) {
    return JobProgress.rentalNote(status.note()).replace("See assay job logs.", "").strip();
  }
}
