package network.assay.testchain.bench.jobs;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.testchain.devnet.AssayHome;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.DevnetClusters;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.devnet.NatNetwork;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.TestChain;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The time until three nodes are ready, and the bandwidth between two of them beside stock Nebula
 * on the same two hosts, behind the same NAT routers.
 */
final class ClusterSpeed {
  static final int NODES = 3;

  private static final int STARTS = 3;
  private static final int COPIES = 3;
  private static final String COPY = "iperf3 --json --time 5 --omit 1 --client ";
  private static final long DIRECT_SERVER_BYTES_MAX = 10_000_000;
  private static final int LIGHTHOUSE_PORT = 4_242;

  private final Path folder;
  private final NatNetwork network;
  private final RentalSpeed rentals;
  private final String image;

  /** Sorted times in ms, and sorted rates of one TCP connection in Mbit/s. */
  record Measured(List<Long> readyMs, List<Long> direct, List<Long> nebula, long relayed) {}

  private ClusterSpeed(Path folder, Devnet devnet, NatNetwork network, String image) {
    this.folder = folder;
    this.network = network;
    this.rentals = new RentalSpeed(folder, devnet, image);
    this.image = image;
  }

  static Measured measure(Path folder, Progress progress) throws IOException, InterruptedException {
    if (Sandboxes.clustersUnfit().isPresent() || !Files.exists(Path.of("/usr/bin/iperf3"))) {
      throw new DevnetException(
          "Clusters cannot be measured here: "
              + Sandboxes.clustersUnfit().orElse("install the package iperf3"));
    }
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    Path images = folder.resolve("images");
    String script = AssayHome.find().resolve("docs/examples/image.sh").toString();
    String image =
        NatNetwork.run(List.of(script, images.resolve("iperf").toString(), "/usr/bin/iperf3"))
            .strip();
    List<ContainerHome> homes = new ArrayList<>();
    List<ProviderSetup> providers = new ArrayList<>();
    for (int host = 0; host < NODES; host++) {
      homes.add(ContainerHome.open(folder.resolve("host" + host), List.of(), 1, 1));
      providers.add(provider(host, homes.getLast(), images));
    }
    try (NatNetwork _ = new NatNetwork(folder);
        Devnet devnet =
            Devnet.prepare(TestChain.Kind.ANVIL, folder.resolve("net"), providers, progress)) {
      NatNetwork network = DevnetClusters.enable(devnet, folder);
      devnet.startRoles(true);
      return new ClusterSpeed(folder, devnet, network, image).run();
    } finally {
      for (ContainerHome home : homes) {
        RentalSpeed.cleanUp(home);
      }
    }
  }

  /** The prices put each node on the host of its number. */
  private static ProviderSetup provider(int host, ContainerHome home, Path images) {
    Optional<BigInteger> perSecond = Optional.of(BigInteger.valueOf(host + 1L));
    return ProviderSetup.honest("host" + host, "cpu/boxes", LiveJobs.CHEAP, 8)
        .withContainers(
            new ProviderSetup.ContainerSetup("podman", home.state(), images, perSecond)
                .renting(Map.of()));
  }

  private Measured run() throws IOException, InterruptedException {
    JsonNode first = awaitFirst();
    List<Long> direct = new ArrayList<>();
    List<Long> nebula = new ArrayList<>();
    String _ = ssh(first, "ssh node1 iperf3 --server --daemon");
    try (NebulaAlone alone = new NebulaAlone(folder.resolve("nebula"), network, LIGHTHOUSE_PORT)) {
      for (int copy = 0; copy < COPIES; copy++) {
        direct.add(mbitPerS(ssh(first, COPY + "node1")));
        nebula.add(mbitPerS(alone.copy(COPY)));
      }
    }
    if (network.serverSentBytes() > DIRECT_SERVER_BYTES_MAX) {
      throw new DevnetException(
          "A copy went through a relay, so the two rates cannot be compared.");
    }
    stop(first);
    List<Long> readyMs = new ArrayList<>();
    long relayed = 0;
    network.blockDirectTraffic();
    for (int start = 0; start < STARTS; start++) {
      long beganNs = System.nanoTime();
      JsonNode cluster = rent();
      readyMs.add((System.nanoTime() - beganNs) / 1_000_000);
      if (start == STARTS - 1) {
        relayed =
            mbitPerS(
                ssh(cluster, "ssh node1 iperf3 --server --daemon && sleep 1 && " + COPY + "node1"));
      }
      stop(cluster);
    }
    return new Measured(sorted(readyMs), sorted(direct), sorted(nebula), relayed);
  }

  /** The agents test their hosts before they offer anything, and this start loads the image. */
  private JsonNode awaitFirst() throws IOException, InterruptedException {
    long endNs = System.nanoTime() + Duration.ofMinutes(3).toNanos();
    while (!rentals.areOffered("cluster", NODES) && System.nanoTime() - endNs < 0) {
      Thread.sleep(1_000);
    }
    Thread.sleep(2_000); // An agent publishes its key a moment after its offer.
    return rent();
  }

  private JsonNode rent() throws IOException, InterruptedException {
    return rentals.assay(
        "rent",
        "--nodes=" + NODES,
        "--different-providers",
        "--exit-when-ready",
        "--image=" + image,
        "--max-price=1/h",
        "--time=10m",
        "--cpu=2");
  }

  private void stop(JsonNode cluster) throws IOException, InterruptedException {
    JsonNode _ = rentals.assay("rent", "stop", cluster.path("name").asString());
  }

  private static String ssh(JsonNode cluster, String script) {
    return NatNetwork.run(
        List.of("ssh", "-F", cluster.path("sshConfig").asString(), "node0", script));
  }

  private static long mbitPerS(String report) {
    JsonNode bits = JsonMapper.shared().readTree(report).at("/end/sum_received/bits_per_second");
    return Math.round(bits.asDouble() / 1e6);
  }

  private static List<Long> sorted(List<Long> values) {
    return values.stream().sorted().toList();
  }
}
