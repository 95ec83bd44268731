package network.assay.testchain.acceptance.guides;

import static network.assay.testchain.acceptance.guides.GuidesTest.all;
import static network.assay.testchain.acceptance.guides.GuidesTest.find;
import static network.assay.testchain.acceptance.guides.GuidesTest.together;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.client.testing.FaultProxy;
import network.assay.contracts.client.testing.LaggingEndpoint;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.network.DeploymentFile;
import network.assay.testchain.acceptance.install.Dist;
import network.assay.testchain.devnet.FastBlocks;
import network.assay.testchain.devnet.TestChain;
import network.assay.testchain.devnet.besu.BesuLocator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Nine hosts follow docs/operate/independent.md from the package, each in its own network
 * namespace. The chain is Besu where it is installed.
 */
class TestnetTest {
  private static final String MODEL = "HuggingFaceTB/SmolLM2-135M-Instruct";
  private static final int LAG_BLOCKS = 4 * FastBlocks.PER_SECOND;
  private static final String ADDRESS = "(0x[0-9a-fA-F]{40})\\b";

  /** What each service prints once it runs. */
  private static final Map<String, String> SERVICES =
      Map.of(
          "./assay oracle up",
          "/health",
          "./assay coordinator up",
          "gRPC port",
          "./assay agent up",
          "is up",
          "./assay proxy",
          "8484",
          "nginx",
          "start worker process");

  private final Guide page = new Guide("operate/independent");
  private final List<String> headings = page.notRun();
  private final Secp256k1.PrivateKey deployer = KeyFiles.random();
  private final List<Terminal> oracles = new ArrayList<>();
  private final Map<Terminal, Address> payees = new ConcurrentHashMap<>();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  TestnetTest() throws IOException {}

  @ParameterizedTest
  @CsvSource({"Team,5", "Oracles,4", "Coordinator,4", "Provider,4", "Consumer,4", "Device,4"})
  void eachRoleNeedsFewCommands(String role, int most) {
    assertThat(headings)
        .filteredOn(heading -> heading.contains(role))
        .flatMap(page::take)
        .filteredOn(line -> !line.startsWith("export "))
        .hasSizeBetween(1, most)
        .noneMatch(line -> line.matches(".*[;&|`(].*"));
  }

  @Test
  @Tag("deep")
  @Timeout(3_600)
  void thePageLeadsToAnAuditedAnswerAReportAndEveryRolesPay() throws Exception {
    Path launcher = install(folder);
    try (TestChain chain = TestChain.start(kind(), folder.resolve("chain"), deployer.address());
        RpcEndpoints rpc = endpoints(chain);
        Hosts hosts = new Hosts(folder, launcher)) {
      System.out.println("The chain is " + chain.version());
      hosts.connect(List.of(chain.rpc()));
      followThePage(hosts, rpc, 0);
    }
  }

  @Test
  @Tag("deep")
  @Timeout(3_600)
  void thePageAlsoWorksWithFiveBlocksASecondAndAnEndpointFourSecondsBehind() throws Exception {
    Path launcher = install(folder);
    try (TestChain chain =
            TestChain.start(TestChain.Kind.ANVIL, folder.resolve("chain"), deployer.address());
        RpcEndpoints rpc = endpoints(chain);
        FastBlocks _ = new FastBlocks(rpc);
        FaultProxy late = new FaultProxy(chain.rpc());
        Hosts hosts = new Hosts(folder, launcher)) {
      late.rule(new LaggingEndpoint(rpc, LAG_BLOCKS));
      hosts.connect(List.of(chain.rpc(), late.url()));
      followThePage(hosts, rpc, LAG_BLOCKS);
    }
  }

  private static RpcEndpoints endpoints(TestChain chain) {
    return RpcEndpoints.open(RpcConfig.of(List.of(chain.rpc()), TestChain.CHAIN_ID));
  }

  private void followThePage(Hosts hosts, RpcEndpoints rpc, int lagBlocks) throws Exception {
    Terminal team = host(hosts, "team");
    String join = startNetwork(hosts, team);
    AssayContracts contracts =
        new AssayContracts(rpc, DeploymentFile.read(team.file("deployments/31337.json")));

    sell(team.set("JOIN", join), host(hosts, "provider").set("JOIN", join));
    Terminal consumer = host(hosts, "consumer").set("JOIN", join);
    Terminal device = host(hosts, "device").set("JOIN", join);
    together(() -> assertThat(step(10, consumer)).contains("Paris"), () -> step(11, device));
    eventually(consumer, "./assay verify .assay/proxy/receipts/*.json", "AUDITED: it passed");
    eventually(device, "./assay device explain --hours 24", "1 batches");
    assertThat(
            team.set("HEALTH", URI.create(join).resolve("/v1/health"))
                .run("curl --silent --cacert ../coordinator/tls.crt $HEALTH"))
        .contains("\"probes\":\"UP: on\"");
    withdraw(contracts.money(), rpc, lagBlocks);
    assertThat(page.notRun()).isEmpty();
  }

  private static TestChain.Kind kind() {
    try {
      var _ = BesuLocator.find(System.getenv());
      return TestChain.Kind.BESU;
    } catch (FileNotFoundException e) {
      return TestChain.Kind.ANVIL;
    }
  }

  /** Unpacks the package. The hosts reach no hub, so this also fills the hub's cache. */
  static Path install(Path folder) throws Exception {
    assumeTrue(
        new ProcessBuilder(
                    "sh", "-c", "unshare --net ip link add br0 type bridge && command -v nginx")
                .start()
                .waitFor()
            == 0,
        "Install nginx and iproute2, and run the test as root.");

    Path launcher = folder.resolve("install/package/bin/assay");
    try (Terminal shell =
        new Terminal(folder.resolve("install"), launcher).set("ARCHIVE", Dist.archive())) {
      shell.run("mkdir package && tar -xzf \"$ARCHIVE\" -C package --strip-components=1");
      shell.run("./assay models prepare " + MODEL);
    }
    // PostgreSQL does not run as root.
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    return launcher;
  }

  private Terminal host(Hosts hosts, String name) throws Exception {
    Terminal host = hosts.add(name);
    Files.createSymbolicLink(host.file("docs"), folder.resolve("install/package/docs"));
    return host.set("MODEL", MODEL)
        .set("NETWORK", folder.resolve("team/deployments/31337-network.json"))
        .set("HF_HUB_OFFLINE", 1)
        .set("ASSAY_MODELS", host.file("models"))
        .set(
            "ASSAY_JAVA_OPTS",
            "-Djavax.net.ssl.trustStorePassword=changeit -Djavax.net.ssl.trustStore="
                + folder.resolve("trust.p12"));
  }

  /** Returns the address that the coordinator publishes. */
  private String startNetwork(Hosts hosts, Terminal team) throws Exception {
    Terminal coordinator = host(hosts, "coordinator");
    certify(coordinator);
    List<String> committee = new ArrayList<>();
    List<String> accounts = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      oracles.add(host(hosts, "oracle-" + i));
      String keys = step(1, oracles.getLast());
      committee.add(find("(\\{.*})", keys));
      accounts.add(find("address +" + ADDRESS, keys));
      accounts.add(payee(oracles.getLast(), "operator", keys));
    }
    deploy(team, committee, hosts.rpc());
    String created = step(4, coordinator);
    accounts.add(payee(coordinator, "address", created));
    step(5, team.set("ACCOUNTS", String.join(",", accounts)));
    together(
        () -> all(oracles.stream().<Callable<String>>map(oracle -> () -> step(6, oracle)).toList()),
        () -> step(7, coordinator));
    return find("join at +(https://\\S+)", created);
  }

  private static void certify(Terminal coordinator) throws Exception {
    coordinator
        .set("KEYTOOL", Path.of(System.getProperty("java.home"), "bin/keytool"))
        .run(
            """
            openssl req -x509 -newkey rsa:2048 -nodes -keyout tls.key -out tls.crt -subj /CN=test -addext subjectAltName=IP:$ADDRESS
            "$KEYTOOL" -importcert -noprompt -file tls.crt -keystore ../trust.p12 -storepass changeit
            cp docs/examples/nginx.conf .
            """);
  }

  /** Beyond the page's edits, a report covers a minute instead of an hour. */
  private void deploy(Terminal team, List<String> committee, List<String> rpc) throws Exception {
    step(2, team.set("ASSAY_DEPLOYER_KEY", Hex.encode(deployer.secretBytes())));
    Path file = team.file("network.jsonc");
    Files.writeString(
        file,
        Files.readString(file)
            .replace("http://127.0.0.1:8545", String.join("\", \"", rpc))
            .replace("\"committee\": [", "\"committee\": [" + String.join(",", committee))
            .replace(
                "\"models\": []",
                "\"models\": [\"%s\"], \"treasury\": \"%s\"".formatted(MODEL, deployer.address()))
            .replace("\"feeBps\": 0", "\"feeBps\": 300")
            .replace("\"slotS\": 300", "\"slotS\": 20")
            .replace("\"hourS\": 3600", "\"hourS\": 60"));
    assertThat(step(3, team)).contains("model " + MODEL + ": listed");
    payees.put(team, deployer.address());
  }

  /** The price is high, so that no role's share of one answer rounds to zero. */
  private void sell(Terminal team, Terminal provider) throws Exception {
    String doctor = page.take(headings.get(8)).getFirst();
    eventually(team, "! " + doctor, "no device offers it yet");
    // As after a rotation, the agent's own list names no member of the committee.
    provider.set(
        "ASSAY_AGENT_ORACLES",
        "[{\"oracle\": \"%s\", \"address\": \"127.0.0.1:7701\"}]".formatted(deployer.address()));
    payee(provider, "provider key", step(8, provider.set("PRICE", 1_000)));
    eventually(team, doctor, MODEL + ": on sale");
  }

  private void withdraw(MoneyCalls money, RpcEndpoints rpc, int lagBlocks) throws Exception {
    assertThat(payees).hasSize(7);
    for (var payee : payees.entrySet()) {
      Address account = payee.getValue();
      Terminal.polling("the pay of " + payee.getKey().file(""))
          .until(() -> money.credit(account).signum() > 0);
      BigInteger due = money.tokenBalance(account).add(money.credit(account));
      long visibleAt = rpc.read("the head", RpcNode::headNumber) + lagBlocks;
      Terminal.polling("every endpoint to show the pay")
          .until(() -> rpc.read("the head", RpcNode::headNumber) >= visibleAt);
      System.out.println(step(oracles.contains(payee.getKey()) ? 13 : 12, payee.getKey()));
      assertThat(money.tokenBalance(account)).isGreaterThanOrEqualTo(due);
    }
  }

  private String payee(Terminal host, String label, String output) {
    String address = find(label + " +" + ADDRESS, output);
    payees.put(host, Address.fromHex(address));
    return address;
  }

  private String step(int number, Terminal host) throws Exception {
    StringBuilder output = new StringBuilder();
    for (String line : page.take(headings.get(number - 1))) {
      Optional<String> ready =
          SERVICES.entrySet().stream()
              .filter(service -> line.startsWith(service.getKey()))
              .map(Map.Entry::getValue)
              .findAny();
      output.append(ready.isPresent() ? host.start(line, ready.get()) : host.run(line));
    }
    return output.toString();
  }

  static void eventually(Terminal host, String line, String text) {
    Terminal.polling(line)
        .pollInterval(Duration.ofSeconds(10))
        .untilAsserted(() -> assertThat(host.run(line)).contains(text));
  }
}
