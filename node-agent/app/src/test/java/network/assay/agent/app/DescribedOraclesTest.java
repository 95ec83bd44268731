package network.assay.agent.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.agent.app.link.Endpoint;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.network.NetworkDescription;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DescribedOraclesTest {
  private static final Address OLD = Address.fromHex("0x" + "11".repeat(20));
  private static final Address NEW = Address.fromHex("0x" + "22".repeat(20));
  private static final Map<Address, Endpoint> CONFIGURED =
      Map.of(OLD, new Endpoint("old.example", 7701));

  @TempDir Path folder;

  @Test
  void newMembersAreAddedAndKeptButNoConfiguredAddressIsReplaced() throws IOException {
    Optional<String> address = Optional.of(publish(1));
    DescribedOracles oracles = new DescribedOracles(address, folder);
    oracles.refresh();
    assertThat(oracles.with(CONFIGURED)).isEqualTo(CONFIGURED);

    publish(1, OLD, NEW);
    oracles.refresh();
    var both =
        Map.of(OLD, new Endpoint("old.example", 7701), NEW, new Endpoint("new.example", 7701));
    assertThat(oracles.with(CONFIGURED)).isEqualTo(both);

    publish(2);
    DescribedOracles restarted = new DescribedOracles(address, folder);
    restarted.refresh();
    assertThat(restarted.with(CONFIGURED))
        .as("another network's description is ignored")
        .isEqualTo(both);
  }

  private String publish(long chainId, Address... members) throws IOException {
    var at = new Deployment(chainId, 0, OLD, "Dollar", "1", OLD, OLD, OLD, OLD, OLD, OLD, Map.of());
    var description =
        NetworkDescription.of(
            at,
            List.of(),
            Stream.of(members)
                .map(key -> new NetworkDescription.Oracle(key, "new.example"))
                .toList(),
            Optional.empty());
    return Files.write(folder.resolve("network.json"), description.toJson())
        + "#"
        + description.id();
  }
}
