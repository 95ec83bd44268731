package network.assay.testchain.bench.jobs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import network.assay.contracts.protocol.cluster.internal.ClusterTerms;
import network.assay.contracts.protocol.cluster.internal.NebulaConfig;
import network.assay.contracts.protocol.cluster.internal.NodeKeys;
import network.assay.contracts.protocol.cluster.internal.Pem;
import network.assay.contracts.protocol.cluster.internal.RelayRoute;
import network.assay.testchain.devnet.NatNetwork;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Stock Nebula directly on two hosts, with the nodes' settings and a lighthouse of its own. */
final class NebulaAlone implements AutoCloseable {
  private final Path folder;
  private final NatNetwork network;
  private final List<Process> processes = new ArrayList<>();

  NebulaAlone(Path folder, NatNetwork network, int port) throws IOException, InterruptedException {
    this.folder = Files.createDirectories(folder);
    this.network = network;
    nebulaCert("ca", "-name", "bench");
    NodeKeys relay = sign("relay", ClusterTerms.RELAY_ADDRESS);
    String authority = read("ca.crt", Pem.CERTIFICATE);
    ClusterTerms terms = new ClusterTerms(0, 2, authority, relay.certificate(), List.of());
    ObjectNode lighthouse =
        (ObjectNode)
            JsonMapper.shared().readTree(NebulaConfig.ofRelay(terms, relay.key(), Set.of(), port));
    // A tunnel may begin through a relay, which would make this peer look slow.
    start(network.server(), "relay", lighthouse.without("relay").toString());
    RelayRoute route = new RelayRoute(NatNetwork.SERVER + ":" + port, 0, List.of());
    for (int host = 0; host < 2; host++) {
      String name = ClusterTerms.name(host);
      NodeKeys keys = sign(name, ClusterTerms.address(host));
      start(network.host(host), name, NebulaConfig.ofNode(terms, keys, route));
    }
    spawn(NatNetwork.in(network.host(1), "iperf3", "--server"));
    Thread.sleep(2_000);
  }

  /** Runs iperf3's client on the first host, with the second's address after these words. */
  String copy(String client) {
    return NatNetwork.run(
        NatNetwork.in(network.host(0), "sh", "-c", client + ClusterTerms.address(1)));
  }

  private NodeKeys sign(String name, String address) throws IOException {
    nebulaCert(
        "sign",
        "-name",
        name,
        "-ip",
        address + ClusterTerms.PREFIX_LENGTH,
        "-groups",
        ClusterTerms.GROUP);
    return new NodeKeys(
        read(name + ".crt", Pem.CERTIFICATE), read(name + ".key", Pem.PRIVATE_KEY), "");
  }

  private void nebulaCert(String... arguments) {
    Stream<String> program = Stream.of("env", "--chdir=" + folder, "nebula-cert");
    String _ = NatNetwork.run(Stream.concat(program, Stream.of(arguments)).toList());
  }

  private String read(String file, Pem kind) throws IOException {
    return kind.body(Files.readString(folder.resolve(file)));
  }

  private void start(Path namespace, String name, String config) throws IOException {
    Path file = Files.writeString(folder.resolve(name + ".yml"), config);
    spawn(NatNetwork.in(namespace, "nebula", "-config", file.toString()));
  }

  private void spawn(List<String> command) throws IOException {
    processes.add(
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start());
  }

  @Override
  public void close() {
    processes.forEach(Process::destroyForcibly);
  }
}
