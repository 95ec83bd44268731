package network.assay.contracts.service.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.network.NetworkDescription.Oracle;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DescribedOraclesTest {
  private static final Address KEY = Address.fromHex("0x" + "11".repeat(20));
  private static final Oracle OLD = new Oracle(KEY, "old.example:7701");
  private static final Oracle MOVED = new Oracle(KEY, "new.example:7701");
  private static final Oracle JOINER =
      new Oracle(Address.fromHex("0x" + "22".repeat(20)), "joiner.example:7701");

  @TempDir Path folder;
  private final Set<HostPort> listening = new HashSet<>();
  private final Map<Address, Bytes32> pins = new HashMap<>(Map.of(KEY, Bytes32.ZERO));

  private static NetworkDescription description(long chainId, Oracle... oracles) {
    var at = new Deployment(chainId, 0, KEY, "Dollar", "1", KEY, KEY, KEY, KEY, KEY, KEY, Map.of());
    return NetworkDescription.of(at, List.of(), List.of(oracles), Optional.empty());
  }

  private DescribedOracles start(OracleProbe probe) throws IOException {
    Path initial = Files.write(folder.resolve("initial.json"), description(1, OLD).toJson());
    String source = folder.resolve("team.json") + "#" + description(1).id();
    return new DescribedOracles(
        Optional.of(source), initial, folder.resolve("data"), () -> pins, probe);
  }

  private DescribedOracles start() throws IOException {
    return start((address, _) -> listening.contains(address));
  }

  private List<Oracle> follow(DescribedOracles node, Oracle... published) throws IOException {
    Files.write(folder.resolve("team.json"), description(1, published).toJson());
    node.refresh();
    return node.oracles();
  }

  @Test
  void aNodeStartsBeforeTheDescriptionIsServed() throws IOException {
    DescribedOracles node = start();
    node.refresh();
    assertThat(node.oracles()).containsExactly(OLD);
    assertThat(node.problem()).isPresent();
    assertThat(follow(node, OLD, JOINER)).containsExactly(OLD, JOINER);
    assertThat(node.problem()).isEmpty();
  }

  @Test
  void aMoveIsFollowedOnceTheOracleAnswersThereAndSurvivesARestart() throws IOException {
    DescribedOracles node = start();
    assertThat(follow(node, MOVED)).containsExactly(OLD);
    listening.add(MOVED.ingress());
    assertThat(follow(node, MOVED)).containsExactly(MOVED);

    Files.write(folder.resolve("team.json"), description(2, JOINER).toJson());
    DescribedOracles restarted = start();
    restarted.refresh();
    assertThat(restarted.oracles()).as("another network is ignored").containsExactly(MOVED);
  }

  @Test
  void healthReportsADescriptionThatStaysUnusable() throws IOException {
    DescribedOracles node = start();
    Files.write(folder.resolve("team.json"), description(2, OLD).toJson());
    for (int i = 0; i <= DescribedOracles.FAILURES_TOLERATED; i++) {
      assertThat(node.health().isUp()).isTrue();
      node.refresh();
    }
    assertThat(node.health().isUp()).isFalse();
    assertThat(node.health().reason()).contains("its current address");

    follow(node, OLD);
    assertThat(node.health().isUp()).isTrue();
  }

  @Test
  void aWrongDescriptionCutsNoWorkingLink() throws IOException {
    DescribedOracles node = start();
    listening.addAll(List.of(OLD.ingress(), MOVED.ingress()));
    assertThat(follow(node, MOVED)).containsExactly(OLD);
    assertThat(node.problem().orElseThrow()).contains(OLD.address(), MOVED.address());
    assertThat(follow(node)).containsExactly(OLD);
    assertThat(start().oracles()).containsExactly(OLD);
    pins.clear();
    assertThat(follow(node)).as("after its committee's overlap").isEmpty();
  }

  @Test
  void aRestartBetweenTwoProbesIsNoMove() throws IOException {
    AtomicInteger probes = new AtomicInteger();
    assertThat(follow(start((_, _) -> probes.incrementAndGet() > 1), MOVED)).containsExactly(OLD);
  }

  @Test
  void aCopyThatCouldNotBeWrittenIsWrittenLater() throws IOException {
    Path obstacle = Files.createFile(folder.resolve("data"));
    DescribedOracles node = start();
    assertThat(follow(node, OLD, JOINER)).contains(JOINER);
    Files.delete(obstacle);
    node.refresh();
    assertThat(start().oracles()).contains(JOINER);
  }

  @Test
  void aFileIsFollowedAtTheCoordinatorThatItNames() {
    NetworkAddress file = NetworkAddress.parse("team.json");
    NetworkDescription plain = description(1);
    assertThat(Path.of(file.toFollow(plain))).isAbsolute();
    assertThat(file.toFollow(plain.withCoordinator(URI.create("https://assay.example"))))
        .isEqualTo("https://assay.example/#" + plain.id());
  }
}
