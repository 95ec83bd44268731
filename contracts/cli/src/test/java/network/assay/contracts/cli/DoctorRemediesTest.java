package network.assay.contracts.cli;

import static network.assay.contracts.cli.DeployedNetwork.oracle;
import static network.assay.contracts.cli.DeployedNetwork.run;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.network.NetworkDescription;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Faults of a running network that {@code doctor} names, and the remedies that it prints. */
@Tag("integration")
class DoctorRemediesTest {
  private static final Address PROVIDER = AnvilProcess.FUNDED_KEY.address();
  private static final Secp256k1.PrivateKey DEVICE = DeployedNetwork.oracleKey(99);
  private static final long DELAY_S = 1_000;

  @TempDir static Path folder;
  private static DeployedNetwork network;
  private static AnvilProcess chain;
  private static AssayContracts contracts;
  private static Path description;

  @BeforeAll
  static void deploy() throws IOException {
    network = DeployedNetwork.deploy(folder);
    chain = network.chain();
    contracts = new AssayContracts(chain.rpc(), network.at());
    var oracles = List.of(new NetworkDescription.Oracle(oracle(0), "127.0.0.1:8801"));
    description =
        Files.write(
            folder.resolve("described.json"),
            NetworkDescription.of(network.at(), List.of(chain.url()), oracles, Optional.empty())
                .toJson());
  }

  @AfterAll
  static void stop() {
    chain.close();
  }

  private static String doctor(String option) {
    return run("doctor", "--network=" + description, option);
  }

  private static String governance(String words) {
    Stream<String> files =
        Stream.of(
            "--network=" + network.networkFile(),
            "--deployment=" + network.book(),
            "--state=" + folder.resolve("governance"));
    return run(
        Stream.concat(Stream.of(("governance " + words).split(" ", -1)), files)
            .toArray(String[]::new));
  }

  private static void enact(String proposal) {
    assertThat(governance(proposal)).endsWith("exit 0");
    chain.pass(DELAY_S);
    assertThat(governance(proposal + " --wait")).endsWith("exit 0");
  }

  private static void send(Address from, TxIntent intent) {
    chain.as(from, intent.to().orElseThrow(), intent.data());
  }

  private static WindowMaker provider() {
    return new WindowMaker(chain, contracts, PROVIDER, DEVICE);
  }

  private static Bytes32 commitWindow(long responses) {
    return provider()
        .commit(responses, Stream.of(0, 1, 2).map(DeployedNetwork::oracleKey).toList());
  }

  @Test
  void anOverdueWindowIsNamedAndItsProposalWaitsOnlyOnce() {
    enact("propose set governance.timelockDelayS=" + DELAY_S);
    provider().join(PROVIDER);
    Bytes32 first = commitWindow(1);
    String propose = "propose resolve-windows " + PROVIDER + " --count ";
    assertThat(doctor("-v")).contains("ok    inference pay");
    assertThat(governance(propose + 1)).contains("Propose it from").doesNotEndWith("exit 0");

    chain.pass(contracts.market().params().overlapS() - DELAY_S + 2);
    Bytes32 second = commitWindow(2);
    send(
        PROVIDER,
        contracts
            .inference()
            .demand("-", second, Collections.nCopies(3, WindowMaker.SEED_HASH), WindowMaker.SEED));
    assertThat(doctor("-v"))
        .contains("BAD   inference pay of " + PROVIDER, first.hex(), propose + 1);
    assertThat(governance(propose + 2)).contains("Propose it from");

    enact(propose + 1);
    assertThat(contracts.inference().clearing().uncleared(PROVIDER)).containsExactly(second);

    chain.pass(contracts.market().params().overlapS());
    assertThat(doctor("-v")).contains("note  inference pay of " + PROVIDER, propose + "1 --refund");
  }

  @Test
  void aPanelWithoutEthIsNotApproved() {
    List<Address> members =
        Stream.of(oracle(7), oracle(8), oracle(9), oracle(10)).sorted().toList();
    send(network.at().place("AccessManager"), contracts.seats().namePanel("-", members));

    assertThat(
            doctor("-v")
                .lines()
                .filter(line -> line.contains(" appeals: "))
                .findFirst()
                .orElseThrow())
        .contains("note ", "not contacted", oracle(8).hex())
        .doesNotContain(oracle(7).hex());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          8801 | {"oracles": [{"oracle": "KEY", "address": "AT"}]}
          8801 | {"oracles": [{"target": "AT"}]}
          8802 | {"peers": [{"oracle": "KEY", "address": "AT"}]}
          8801 | {"disputes": {"oracles": [{"oracle": "KEY", "address": "AT"}]}}
          """)
  void aStaleOverrideIsNamed(int port, String template) throws IOException {
    String config = template.replace("KEY", oracle(0).hex());
    Path file =
        Files.writeString(folder.resolve("role.json"), config.replace("AT", "127.0.0.1:7701"));
    assertThat(doctor("--config=" + file)).contains("note  address overrides", "127.0.0.1:7701");

    Files.writeString(file, config.replace("AT", "127.0.0.1:" + port));
    assertThat(doctor("--config=" + file))
        .doesNotContain("note  address overrides")
        .contains("note  network setting");
  }
}
