package network.assay.testchain.acceptance.guides;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.testing.FaultProxy;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.BoundedHttp;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.testchain.acceptance.StoryChain;
import network.assay.testchain.devnet.TestChain;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Eight readers follow the five guides, each command a process of its own. The chain is empty, and
 * they reach it only through a proxy with the limits of a free RPC plan. The only file that is
 * edited is the team's network file.
 */
@Tag("integration")
class GuidesTest {
  private static final String ADDRESS = "(0x[0-9a-fA-F]{40})\\b";
  private static final long DOLLAR = 1_000_000;

  /** 3 % of the job's price of $1. The oracles get 60 % of it. */
  private static final long FEE = 30_000;

  private final Guide teamGuide = new Guide("operate/independent");
  private final Guide teamHandbook = new Guide("operate/protocol-team");
  private final Guide oracleGuide = new Guide("operate/oracle");
  private final Guide coordinatorGuide = new Guide("operate/coordinator");
  private final Guide providerGuide = new Guide("provide/README");
  private final Guide providerHandbook = new Guide("provide/handbook");
  private final Guide consumerGuide = new Guide("buy/README");
  private final Guide consumerHandbook = new Guide("buy/handbook");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private final List<AutoCloseable> opened = new ArrayList<>();
  private final List<Terminal> oracles = new ArrayList<>();
  private final List<Address> operators = new ArrayList<>();
  private final List<String> accounts = new ArrayList<>();

  GuidesTest() throws IOException {}

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : opened.reversed()) {
      each.close();
    }
  }

  /** {@link TestnetTest} counts the team's commands, whose page has the steps of all roles. */
  @Test
  void eachRoleNeedsAtMostFiveCommandsAndNoOtherTool() {
    assertThat(List.of(oracleGuide, coordinatorGuide, providerGuide, consumerGuide))
        .allSatisfy(guide ->
            assertThat(guide.steps())
                .hasSizeBetween(1, 5)
                .allMatch(line -> line.matches("\\./assay [^;&|`(]*")));
  }

  /** The short version of the story below, which starts about seventy JVMs. */
  @Test
  @Timeout(900)
  void theGuidesLeadToADeploymentThatOperatorsCanJoin() throws Exception {
    Secp256k1.PrivateKey deployer = KeyFiles.random();
    TestChain chain =
        open(TestChain.start(StoryChain.kind(), folder.resolve("chain"), deployer.address()));
    Path launcher = Launcher.write(folder);
    Terminal team = deployed(launcher, deployer, open(FaultProxy.freePlan(chain.rpc())));

    Path description = team.file("deployments/31337-network.json");
    oracles.getFirst().set("NETWORK", description).run(oracleGuide, "2. Write the configuration");
    Terminal coordinator = open(new Terminal(folder.resolve("coordinator"), launcher));
    assertThat(createCoordinator(coordinator, description)).containsPattern("join at +\\S+#");
  }

  @Test
  @Tag("deep")
  @Timeout(3_600)
  void theGuidesLeadFromAnEmptyChainToWithdrawnPay() throws Exception {
    Secp256k1.PrivateKey deployer = KeyFiles.random();
    TestChain chain =
        open(TestChain.start(StoryChain.kind(), folder.resolve("chain"), deployer.address()));
    FaultProxy proxy = open(FaultProxy.freePlan(chain.rpc()));
    Path launcher = Launcher.write(folder);
    Terminal team = deployed(launcher, deployer, proxy);
    Terminal coordinator = open(new Terminal(folder.resolve("coordinator"), launcher));
    Terminal provider = open(new Terminal(folder.resolve("provider"), launcher));
    Terminal consumer = open(new Terminal(folder.resolve("consumer"), launcher));

    Deployment at = Deployment.parse(Files.readAllBytes(team.file("deployments/31337.json")));
    AssayContracts contracts =
        new AssayContracts(
            open(RpcEndpoints.open(RpcConfig.of(List.of(chain.rpc()), at.chainId()))), at);
    String network = startNetwork(team, coordinator);
    Address providerAddress = join(network, provider, consumer);
    String job = buyAJob(consumer);

    withdrawPay(contracts, provider, providerAddress);
    runTheOtherSections(team, provider, consumer.set("PROVIDER", providerAddress), job);
    leave(chain, contracts.money(), provider, providerAddress);
    assertThat(proxy.calls("eth_sendRawTransaction")).isPositive();
    assertEverySectionRan();
  }

  /** Returns the team's terminal once it has deployed the contracts for four new oracles. */
  private Terminal deployed(Path launcher, Secp256k1.PrivateKey deployer, FaultProxy proxy)
      throws Exception {
    Terminal team = open(new Terminal(folder.resolve("team"), launcher));
    for (int i = 0; i < 4; i++) {
      oracles.add(open(new Terminal(folder.resolve("oracle-" + i), launcher)));
    }
    team.set("ASSAY_DEPLOYER_KEY", Hex.encode(deployer.secretBytes())).set("RPC", proxy.url());
    deploy(team, createOracleKeys());
    return team;
  }

  private String createCoordinator(Terminal coordinator, Path description) throws Exception {
    return coordinator
        .set("NETWORK", description)
        .set("ADDRESS", "127.0.0.1:" + LoopbackPorts.reserveRange(2))
        .run(coordinatorGuide, "1. Create keys and a configuration");
  }

  private <T extends AutoCloseable> T open(T resource) {
    opened.add(resource);
    return resource;
  }

  /** Returns the entries that the operators send to the team. */
  private List<String> createOracleKeys() throws Exception {
    List<String> entries = new ArrayList<>();
    for (String output :
        onEachOracle(oracle ->
            oracle
                .set("ADDRESS", "127.0.0.1:" + LoopbackPorts.reserveRange(4))
                .run(oracleGuide, "1. Create the keys"))) {
      entries.add(find("(\\{.*})", output));
      accounts.add(find("\"key\":\"" + ADDRESS, output));
      operators.add(Address.fromHex(find(ADDRESS + "\\s+key +operator.key", output)));
      accounts.add(operators.getLast().hex());
    }
    return entries;
  }

  private void deploy(Terminal team, List<String> committee) throws Exception {
    team.run(teamGuide, "2. Team: write the network file");
    Path file = team.file("network.jsonc");
    Files.writeString(
        file,
        Files.readString(file)
            .replace("http://127.0.0.1:8545", team.get("RPC"))
            .replace("\"committee\": [", "\"committee\": [" + String.join(",", committee))
            .replace("\"feeBps\": 0", "\"feeBps\": 300"));
    team.run(teamHandbook, "Plan a public network");
    team.run(teamGuide, "3. Team: deploy");
  }

  /** Returns the address that the coordinator publishes. */
  private String startNetwork(Terminal team, Terminal coordinator) throws Exception {
    Path description = team.file("deployments/31337-network.json");
    String created = createCoordinator(coordinator, description);
    accounts.add(find("address +" + ADDRESS, created));
    together(
        () ->
            team.set("ACCOUNTS", String.join(",", accounts))
                .run(teamGuide, "5. Team: fund the operators"),
        () ->
            onEachOracle(oracle ->
                oracle.set("NETWORK", description).run(oracleGuide, "2. Write the configuration")));
    together(
        () -> coordinator.start(coordinatorGuide, "3. Start it", "gRPC port"),
        () ->
            onEachOracle(oracle -> {
              oracle.run(oracleGuide, "3. Fund and stake");
              return oracle.start(oracleGuide, "4. Start the node", "/health");
            }));
    String network = find("join at +(\\S+#[0-9a-f]{32})", created);
    Terminal.polling("a healthy coordinator")
        .untilAsserted(() -> {
          JsonNode health = get(network, "/v1/health");
          assertThat(health.path("level").asString()).as("%s", health).isEqualTo("UP");
        });
    coordinator.runUntilHealthy(coordinatorGuide, "4. Check it and sell a job");
    return network;
  }

  /** Returns the provider's address. */
  private Address join(String network, Terminal provider, Terminal consumer) throws Exception {
    // Tests run side by side, so the agent cannot have its default health port.
    provider.set("NETWORK", network).set("ASSAY_AGENT_HEALTH_PORT", LoopbackPorts.reserve());
    String created = provider.run(providerHandbook, "Sell jobs");
    together(
        () -> {
          provider.run(providerGuide, "2. Fund the provider key");
          return provider.start(providerGuide, "4. Start the agent", "is up");
        },
        () -> {
          consumer.set("NETWORK", network).run(consumerGuide, "1. Create a wallet");
          return consumer.run(consumerGuide, "2. Fund it");
        });
    Terminal.polling("the offer").until(() -> offersAt(network) == 1);
    return Address.fromHex(find("provider key +" + ADDRESS, created));
  }

  /** Returns the job's number. */
  private String buyAJob(Terminal consumer) throws Exception {
    Files.writeString(consumer.file("README.md"), "Assay sells compute.\n\nOracles verify it.\n");
    String bought = consumer.run(consumerHandbook, "Buy a job");
    assertThat(consumer.run(consumerHandbook, "Check a receipt")).contains("the network");
    consumer.set("ORDER", find("order (0x[0-9a-f]{64})", bought));
    return find("receipt-([0-9]+)\\.json", bought);
  }

  private void withdrawPay(AssayContracts contracts, Terminal provider, Address address)
      throws Exception {
    MoneyCalls money = contracts.money();
    Terminal.polling("the end of the challenge window")
        .until(() ->
            money.credit(address).add(contracts.settlement().claimable(address).amount()).signum()
                > 0);
    assertThat(provider.run(providerHandbook, "Collect your pay"))
        .contains("withdrawable  $0.97", "Withdrew $0.97");
    assertThat(money.tokenBalance(address)).isEqualTo((100 - 10 + 1) * DOLLAR - FEE);

    Terminal.polling("the oracles' pay")
        .until(() -> operators.stream().anyMatch(operator -> money.credit(operator).signum() > 0));
    onEachOracle(oracle -> oracle.run(oracleGuide, "Get paid"));
    List<BigInteger> paid = operators.stream().map(money::tokenBalance).toList();
    assertThat(paid).filteredOn(amount -> amount.signum() > 0).hasSizeGreaterThanOrEqualTo(3);
    assertThat(paid.stream().reduce(BigInteger.ZERO, BigInteger::add)).isEqualTo(FEE * 6 / 10);
  }

  private void runTheOtherSections(Terminal team, Terminal provider, Terminal consumer, String job)
      throws Exception {
    Terminal oracle = oracles.getFirst().set("JOB", job);
    together(
        () -> {
          team.run(teamHandbook, "Check the network");
          team.run(teamHandbook, "Change a parameter");
          // A built-in model needs no hub.
          String list = teamHandbook.take("List a model").getFirst();
          return team.run(list.replace("--convert \"$MODEL\"", "all-MiniLM-L6-v2"));
        },
        () -> {
          oracle.runUntilHealthy(oracleGuide, "Check the node");
          return assertThat(oracle.run(oracleGuide, "See your first verdict")).contains("OK");
        },
        () -> {
          assertThat(provider.run(providerHandbook, "Watch the agent")).contains(job, "offer 0x");
          return assertThat(provider.run(providerHandbook, "Change your stake")).contains("$30.00");
        },
        () -> {
          consumer.run(consumerHandbook, "Return to a job");
          assertThat(consumer.run(consumerHandbook, "See what you spent")).contains("$1.00");
          assertThat(consumer.run(consumerHandbook, "See where your money is")).contains("$99.00");
          assertThat(consumer.run(consumerHandbook, "Collect refunds")).contains("nothing");
          return consumer.run(providerHandbook, "Delegate to a provider");
        });
  }

  private void leave(TestChain chain, MoneyCalls money, Terminal provider, Address address)
      throws Exception {
    provider.run(providerHandbook, "Stop or leave");
    assertThat(offersAt(provider.get("NETWORK"))).as("offers after draining").isZero();
    assertThat(money.stake(address).unbonding()).isEqualTo(30 * DOLLAR);
    if (!StoryChain.isAnvil()) {
      var _ = providerHandbook.take("Withdraw your stake"); // Besu cannot skip the delay of a day.
      return;
    }
    chain.advanceTime(Duration.ofDays(2).toSeconds());
    provider.run(providerHandbook, "Withdraw your stake");
    assertThat(money.tokenBalance(address)).isEqualTo(101 * DOLLAR - FEE);
  }

  private static int offersAt(String network) throws IOException {
    return get(network, "/v1/network").required("offers").size();
  }

  private static JsonNode get(String network, String path) throws IOException {
    try (BoundedHttp http = new BoundedHttp(Duration.ofMinutes(1), 1 << 20)) {
      byte[] body = http.get(URI.create(network).resolve(path)).body().toArray();
      return Json.mapper().readTree(body);
    }
  }

  /**
   * The exceptions need more oracles, and have other tests. {@link FirstHourTest} and {@link
   * TestnetTest} run all of the three guides that need a chat model.
   */
  private void assertEverySectionRan() {
    assertThat(Stream.of(oracleGuide, coordinatorGuide, providerHandbook, consumerHandbook))
        .flatMap(Guide::notRun)
        .isEmpty();
    assertThat(teamHandbook.notRun())
        .containsExactly(
            "Staff the appeal panel", "Rotate the committee", "Respond to an emergency");
  }

  private interface OracleStep {
    String run(Terminal oracle) throws Exception;
  }

  private List<String> onEachOracle(OracleStep step) throws Exception {
    return all(oracles.stream().<Callable<String>>map(oracle -> () -> step.run(oracle)).toList());
  }

  static void together(Callable<?>... tasks) throws Exception {
    all(Stream.of(tasks).<Callable<Object>>map(task -> task::call).toList());
  }

  static <T> List<T> all(List<Callable<T>> tasks) throws Exception {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<T> results = new ArrayList<>();
      for (Future<T> task : threads.invokeAll(tasks)) {
        results.add(task.get());
      }
      return results;
    }
  }

  static String find(String regex, String output) {
    Matcher found = Pattern.compile(regex).matcher(output);
    assertThat(found.find()).as("%s in:%n%s", regex, output).isTrue();
    return found.group(1);
  }
}
