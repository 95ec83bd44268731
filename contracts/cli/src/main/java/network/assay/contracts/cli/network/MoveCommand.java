package network.assay.contracts.cli.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import network.assay.contracts.cli.config.DescriptionFile;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.compose.ComposeProject.Service;
import network.assay.contracts.service.network.DeploymentFile;
import network.assay.contracts.service.network.HostPort;
import network.assay.contracts.service.network.NetworkDescription.Oracle;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code assay network move}. */
@Command(name = "move", description = "Give a seat's node another address, and publish it.")
final class MoveCommand implements Callable<Integer> {
  private static final int LAST_OFFSET = Oracle.TELEMETRY_PORT_OFFSET;

  /** Those of Caddy, Grafana, the provider, the coordinator and Prometheus. */
  private static final List<Integer> FIXED_PORTS = List.of(80, 443, 3000, 7371, 8480, 8481, 9090);

  @Parameters(index = "0", paramLabel = "SEAT", description = "Such as oracle-1 or panel-4.")
  private String seatName = "";

  @Parameters(
      index = "1",
      paramLabel = "HOST:PORT",
      description = "It also uses the next three ports.")
  private String address = "";

  @Mixin private FolderOptions options = new FolderOptions();

  @Override
  public Integer call() throws IOException {
    Seat seat = Seat.named(seatName);
    HostPort to = HostPort.parse(address, Oracle.DEFAULT_PORT);
    TeamFolder folder = options.open();
    TeamServices services = new TeamServices(folder);
    Deployment deployment = DeploymentFile.read(folder.book());
    NetworkFile file = NetworkFile.read(folder.networkFile());
    HostPort machine = new HostPort(file.coordinator().orElseThrow().getHost(), 1);
    if (to.isLoopback() && !machine.isLoopback()) {
      throw new ConfigProblem(to + " is on loopback, where the other nodes cannot reach it.");
    }
    FileEdits edits = new FileEdits();
    Address key = assign(edits, folder.networkFile(), seat, to);
    boolean isOwn = key.equals(folder.account(seat.name() + "/oracle.key"));
    boolean isHere = isSameHost(to, machine);
    requireFreePorts(to, takenPorts(services, file, key, to, isHere));
    Path config = folder.root().resolve(seat.name()).resolve("oracle.json");
    String next = "Its operator must now restart it at that address.";
    if (isOwn && Files.exists(config)) {
      listenAt(edits, config, to);
      next = nextStep(services, seat, isHere);
    }
    edits.save();
    if (isOwn && !isHere) {
      services.remove(seat.name());
    }
    services.refresh();
    var _ =
        DescriptionFile.update(NetworkFile.read(folder.networkFile()), deployment, folder.book());
    folder.publish();
    services.report(options, "done", "%s is published at %s. %s".formatted(seatName, to, next));
    return 0;
  }

  private static String nextStep(TeamServices services, Seat seat, boolean isHere) {
    if (isHere) {
      return services.has(seat.name())
          ? "The command below restarts it there."
          : "It is not in the Compose file, so restart it yourself.";
    }
    return "The command below stops it. Only after that, move the folder %s with its data to that host, and start it there."
        .formatted(services.folder().root().resolve(seat.name()));
  }

  /** Changes the seat's address in the network file, and returns its key. */
  private static Address assign(FileEdits edits, Path file, Seat seat, HostPort to)
      throws IOException {
    int index = Seat.all().indexOf(seat) % Seat.committee().size();
    String entry = (seat.isPanel() ? "/panel/" : "/committee/") + index;
    String key =
        edits.json(file).at(seat.isPanel() ? entry : entry + "/key").asString("").split("@", 2)[0];
    if (seat.isPanel()) {
      edits.set(file, entry, key + "@" + to);
    } else {
      edits.set(file, entry + "/address", to.toString());
    }
    return Address.fromHex(key);
  }

  private static boolean isSameHost(HostPort one, HostPort other) {
    return one.host()
        .replace("localhost", "127.0.0.1")
        .equalsIgnoreCase(other.host().replace("localhost", "127.0.0.1"));
  }

  /** The team's node may still run after its seat was handed over. */
  private static List<Integer> takenPorts(
      TeamServices services, NetworkFile file, Address key, HostPort to, boolean isHere) {
    List<Oracle> nodes = new ArrayList<>(DescriptionFile.oracles(file));
    List<Integer> ports = new ArrayList<>(isHere ? FIXED_PORTS : List.of());
    for (Service role : services.roles()) {
      if (isHere && services.has(role.name())) {
        ports.add(role.managementPort());
        if (role.role().equals("oracle")) {
          NetworkFile.Oracle own = services.folder().node(Seat.named(role.name()), to.host());
          nodes.add(new Oracle(own.key(), own.address().orElseThrow()));
        }
      }
    }
    for (Oracle node : nodes) {
      if (!node.key().equals(key) && isSameHost(node.ingress(), to)) {
        ports.addAll(List.of(node.ingress().port(), node.ingress().port() + LAST_OFFSET));
      }
    }
    return ports;
  }

  private static void requireFreePorts(HostPort to, List<Integer> taken) {
    HostPort last = new HostPort(to.host(), to.port() + LAST_OFFSET);
    for (int port : taken) {
      if (port >= to.port() && port <= last.port()) {
        throw new ConfigProblem(
            "The node needs the ports %d to %d, but another service on %s uses %d."
                .formatted(to.port(), last.port(), to.host(), port));
      }
    }
  }

  private static void listenAt(FileEdits edits, Path config, HostPort at) throws IOException {
    edits.set(config, "/ingressListen", at.bindHost() + ":" + at.port());
    edits.set(config, "/peerListen", at.bindHost() + ":" + at.next().port());
    edits.set(config, "/healthListen", "127.0.0.1:" + at.next().next().port());
    if (edits.json(config).path("telemetry").has("listen")) {
      edits.set(config, "/telemetry/listen", at.bindHost() + ":" + (at.port() + LAST_OFFSET));
    }
  }
}
