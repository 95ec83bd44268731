package network.assay.coordinator.app.clusters;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import network.assay.contracts.client.testing.Await;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.cluster.internal.ClusterTerms;
import network.assay.contracts.protocol.cluster.internal.Pem;
import network.assay.contracts.protocol.cluster.internal.RelayRoute;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Lease;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two replicas on one host, with stock Nebula in a network namespace that reaches nothing. */
@Tag("integration")
class RelaysTest {
  private static final Address WALLET = Address.fromHex("0x" + "11".repeat(20));
  private static final Address OTHER_WALLET = Address.fromHex("0x" + "22".repeat(20));
  private static final String LOST = "ab".repeat(32);

  private final AtomicLong nowMs = new AtomicLong(1_000_000);
  private final List<AutoCloseable> opened = new ArrayList<>();
  @TempDir Path folder;
  private Database database;
  private Path namespaceOwner;

  private record Replica(Relays relays, Lease lease) {}

  @BeforeEach
  void start() throws Exception {
    assumeTrue(
        shell("unshare --net nebula -version && unshare --net /usr/sbin/nft list ruleset") == 0,
        "SKIPPED: needs root, and the packages nebula and nftables");
    Process owner = new ProcessBuilder("unshare", "--net", "sh", "-c", "echo; exec cat").start();
    opened.add(owner::destroyForcibly);
    assertThat(owner.inputReader(UTF_8).readLine()).isEmpty();
    namespaceOwner = Path.of("/proc/" + owner.pid());
    database = TestDatabase.empty();
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable resource : opened.reversed()) {
      resource.close();
    }
  }

  @Test
  void bothReplicasNameOneRelayWhichMovesWithTheLease() throws Exception {
    Replica first = replica("first", "1.1.1.1");
    Replica second = replica("second", "1.1.1.2");
    ClusterTerms terms = cluster("one", second.relays().publicKey());

    assertThat(second.relays().billed(WALLET, 1, terms)).isEmpty();
    first.relays().step();
    RelayRoute route = second.relays().billed(WALLET, 1, terms).orElseThrow();
    assertThat(route.endpoint()).isEqualTo("1.1.1.1:8500");
    assertThat(first.relays().billed(WALLET, 2, terms)).contains(route);
    awaitListening(1);

    var revoking =
        new ClusterTerms(1, 2, terms.authority(), terms.relayCertificate(), List.of(LOST));
    nowMs.addAndGet(1);
    var _ = second.relays().billed(WALLET, 3, revoking);
    RelayRoute restarted = first.relays().billed(WALLET, 2, terms).orElseThrow();
    assertThat(restarted.revoked()).containsExactly(LOST);
    assertThat(restarted.generation()).isGreaterThan(route.generation());
    awaitListening(1);

    first.lease().close();
    first.relays().step();
    assertThat(listening()).as("until a successor has started").isEqualTo(1);
    second.lease().renew();
    second.relays().step();
    first.relays().step();
    first.relays().close();
    Await.polling("the successor's relay", 100)
        .until(() -> {
          nowMs.addAndGet(1_000);
          var _ = second.relays().billed(WALLET, 1, terms);
          second.relays().step();
          return listening() == 1;
        });
    RelayRoute moved = second.relays().billed(WALLET, 1, terms).orElseThrow();
    assertThat(moved.endpoint()).isEqualTo("1.1.1.2:8500");
    assertThat(moved.revoked()).containsExactly(LOST);
    assertThat(
            shell(
                "nsenter --net="
                    + namespace()
                    + " /usr/sbin/nft list table inet assay_relays_8500"))
        .isZero();
  }

  @Test
  void theLimitsHoldAcrossReplicasUntilAClusterEnds() throws Exception {
    Relays first = replica("first", "1.1.1.1").relays();
    Relays second = replica("second", "1.1.1.2").relays();
    ClusterTerms one = cluster("one", first.publicKey());
    ClusterTerms two = cluster("two", first.publicKey());
    assertThat(first.billed(WALLET, 1, one)).isPresent();

    assertThat(second.lackOfRoom(WALLET, two.authority()).orElseThrow()).contains("already has 1");
    assertThat(second.billed(WALLET, 2, two)).isEmpty();
    var _ = second.billed(OTHER_WALLET, 3, one);
    assertThat(first.lackOfRoom(Address.ZERO, "").orElseThrow()).contains("already relays 2");
    first.step();
    awaitListening(2);

    second.retire(1);
    first.step();
    assertThat(listening()).isEqualTo(1);
    assertThat(first.billed(WALLET, 2, two).orElseThrow().endpoint()).endsWith(":8500");

    nowMs.addAndGet(121_000);
    first.step();
    assertThat(listening()).isZero();
  }

  @Test
  void theKeyOfAnEarlierReleaseStaysEvenIfANewReplicaStartsFirst() throws Exception {
    assertThat(
            shell(
                "mkdir -p old/clusters && cd old/clusters && nebula-cert keygen -out-key relay.key -out-pub relay.pub"))
        .isZero();
    String key = Pem.PUBLIC_KEY.body(Files.readString(folder.resolve("old/clusters/relay.pub")));

    List<Replica> all =
        List.of(replica("new", "1.1.1.1"), replica("old", "1.1.1.2"), replica("new", "1.1.1.1"));

    assertThat(all).allMatch(replica -> replica.relays().publicKey().equals(key));
  }

  /** The first one gets the lease. */
  private Replica replica(String name, String address) throws IOException {
    var config = new ClustersConfig(address, 8_500, 2, 1, 2_500_000, Optional.of(namespace()));
    Lease lease = new Lease(database, "relays", name, Duration.ofMinutes(10));
    lease.renew();
    var relays =
        new Relays(new RelayHost(config, folder.resolve(name)), database, lease, nowMs::get);
    opened.add(relays);
    return new Replica(relays, lease);
  }

  private ClusterTerms cluster(String name, String relayKey) throws Exception {
    Path at = Files.createDirectories(folder.resolve(name));
    Files.writeString(at.resolve("relay.pub"), Pem.PUBLIC_KEY.file(relayKey));
    String script =
        """
        cd %s && { nebula-cert ca -name test -version 1 || nebula-cert ca -name test; } &&
        nebula-cert sign -name relay -ip 10.231.0.1/24 -in-pub relay.pub
        """;
    assertThat(shell(script.replace("%s", name))).isZero();
    return new ClusterTerms(
        0,
        2,
        Pem.CERTIFICATE.body(Files.readString(at.resolve("ca.crt"))),
        Pem.CERTIFICATE.body(Files.readString(at.resolve("relay.crt"))),
        List.of());
  }

  private Path namespace() {
    return namespaceOwner.resolve("ns/net");
  }

  private void awaitListening(int relays) {
    Await.polling(relays + " relays", 50).until(() -> listening() == relays);
  }

  /** The UDP sockets of the namespace. Each table has a header line. */
  private int listening() throws IOException {
    return Files.readAllLines(namespaceOwner.resolve("net/udp")).size()
        + Files.readAllLines(namespaceOwner.resolve("net/udp6")).size()
        - 2;
  }

  private int shell(String script) throws Exception {
    return new ProcessBuilder("sh", "-c", script)
        .directory(folder.toFile())
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start()
        .waitFor();
  }
}
