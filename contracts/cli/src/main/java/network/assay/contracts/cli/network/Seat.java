package network.assay.contracts.cli.network;

import java.util.List;
import java.util.stream.IntStream;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.network.NetworkDescription.Oracle;

/**
 * A place in the committee or in the appeal panel.
 *
 * @param name also the name of the folder of the team's node, such as {@code oracle-1}
 * @param port the first of that node's four ports
 */
record Seat(String name, boolean isPanel, int port) {
  private static final int MEMBERS = 4;
  private static final int PORT_STEP = 10;

  static List<Seat> all() {
    return IntStream.range(0, 2 * MEMBERS).mapToObj(Seat::numbered).toList();
  }

  static List<Seat> committee() {
    return all().subList(0, MEMBERS);
  }

  private static Seat numbered(int index) {
    boolean isPanel = index >= MEMBERS;
    return new Seat(
        (isPanel ? "panel-" : "oracle-") + (index % MEMBERS + 1),
        isPanel,
        Oracle.DEFAULT_PORT + PORT_STEP * index);
  }

  static Seat named(String name) {
    return all().stream()
        .filter(seat -> seat.name.equals(name))
        .findFirst()
        .orElseThrow(() ->
            new ConfigProblem("A seat is one of oracle-1 to oracle-4, or panel-1 to panel-4."));
  }

  String body() {
    return isPanel ? "panel" : "committee";
  }

  /** The line of the network file that gives this seat to a node. Its comment names the seat. */
  String line(NetworkFile.Oracle node) {
    String address = node.address().orElseThrow();
    String entry =
        isPanel
            ? Json.write(node.key() + "@" + address)
            : "{\"key\": \"%s\", \"pin\": \"%s\", \"address\": %s}"
                .formatted(node.key(), node.pin(), Json.write(address));
    return "    " + entry + ", // " + name;
  }
}
