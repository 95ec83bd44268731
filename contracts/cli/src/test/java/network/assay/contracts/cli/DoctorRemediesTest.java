package network.assay.contracts.cli;

import static network.assay.contracts.cli.DeployedNetwork.oracle;
import static network.assay.contracts.cli.DeployedNetwork.run;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.DeviceRegistration;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.inference.InferenceWindow;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.inference.WindowAck;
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
  private static final Bytes32 SEED = Keccak.hashUtf8("seed");
  private static final Bytes32 SEED_HASH = Keccak.hash(SEED.toArray());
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

  private static void join() {
    BigInteger bond = contracts.inference().params().bond();
    MoneyCalls money = contracts.money();
    var device =
        new DeviceRegistration(
            PROVIDER,
            DEVICE.address(),
            Keccak.hashUtf8("cpu"),
            Keccak.hashUtf8("d"),
            4_000_000_000L);
    send(PROVIDER, money.faucet("-", PROVIDER, bond));
    send(PROVIDER, money.approve("-", network.at().vault(), bond));
    send(PROVIDER, money.deposit("-", bond));
    send(PROVIDER, money.addStake("-", bond));
    send(
        PROVIDER,
        contracts
            .devices()
            .register("-", device, device.sign(network.at().devicesDomain(), DEVICE)));
    send(PROVIDER, contracts.inference().join("-"));
  }

  private static Bytes32 commitWindow(long responses) {
    Eip712Domain domain = contracts.inference().domain();
    var window =
        new InferenceWindow(
            DEVICE.address(),
            Bytes32.ZERO,
            1,
            Bytes32.ZERO,
            responses,
            Keccak.hashUtf8(""),
            BigInteger.ZERO,
            BigInteger.ZERO,
            Bytes32.ZERO);
    var ack = new WindowAck(window.digest(domain), SEED_HASH);
    var certificate = new TreeMap<Address, SignedMessage<WindowAck>>();
    for (int i = 0; i < 3; i++) {
      certificate.put(
          oracle(i), new SignedMessage<>(ack, ack.sign(domain, DeployedNetwork.oracleKey(i))));
    }
    send(PROVIDER, contracts.inference().commit("-", window, List.of(), certificate));
    return ack.window();
  }

  @Test
  void anOverdueWindowIsNamedAndItsProposalWaitsOnlyOnce() {
    enact("propose set governance.timelockDelayS=" + DELAY_S);
    join();
    Bytes32 first = commitWindow(1);
    String propose = "propose resolve-windows " + PROVIDER + " --count ";
    assertThat(doctor("-v")).contains("ok    inference pay");
    assertThat(governance(propose + 1)).contains("Propose it from").doesNotEndWith("exit 0");

    chain.pass(contracts.market().params().overlapS() - DELAY_S + 2);
    Bytes32 second = commitWindow(2);
    send(
        PROVIDER,
        contracts.inference().demand("-", second, Collections.nCopies(3, SEED_HASH), SEED));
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
