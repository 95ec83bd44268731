package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static network.assay.testchain.acceptance.Steps.quoted;
import static network.assay.testchain.acceptance.Steps.state;
import static network.assay.testchain.acceptance.Steps.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import network.assay.agent.execute.Oracles;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Ports;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.service.Json;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.JobRequest;
import network.assay.oracle.replay.ModelRegistry;
import network.assay.testchain.devnet.ChainStory;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.Dishonesty;
import network.assay.testchain.devnet.EscapingCheat;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.Wealth;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

/**
 * Today's oracles, agents and coordinator serve the contracts of commit de007ee, finish their jobs
 * there during an upgrade, and move to the new contracts, where a cheat no longer escapes.
 */
@Tag("integration")
@Tag("deep")
@NeedsAnvil("It moves the time past the vault's module delay of 14 days.")
class UpgradeStoryTest {
  private static final String HONEST = "honest";
  private static final String CHEAT = "cheat";
  private static final long PRICE = 50_000;
  private static final long SLASH = 3 * PRICE;

  private Devnet devnet;

  /** Whether the cheat calls fail when it is sampled. An agent reads it when it starts. */
  private volatile boolean escapes = true;

  /** While it is set, providers cannot deliver evidence, so their jobs stay in flight. */
  private volatile boolean holdsEvidence;

  @Test
  @Timeout(1_800)
  void jobsInFlightFinishOnTheOldMarketAndTheNewOneSlashesAnEscape(@TempDir Path folder)
      throws Exception {
    BigInteger price = BigInteger.valueOf(PRICE);
    List<ProviderSetup> providers =
        List.of(
            new ProviderSetup(HONEST, HONEST, price, 1, this::held),
            new ProviderSetup(CHEAT, CHEAT, price, 1, this::cheating));
    try (var network = ReleasedNetwork.prepare(folder, providers)) {
      devnet = network.devnet();
      configure(devnet.layout().coordinatorConfig(), "runWindowS", 1_200);
      devnet.startRoles(true);
      long stake = staked(CHEAT);
      long total = totalFunds();

      serveTheOldMarket();
      assertThat(staked(CHEAT)).as("the old market lets it escape").isEqualTo(stake);

      upgradeWithJobsInFlight(network);
      assertThat(staked(CHEAT)).isEqualTo(stake - SLASH);
      assertThat(totalFunds()).isEqualTo(total);

      switchTo(network.newBook());
      serveTheNewMarket();
      assertThat(staked(CHEAT)).as("a restart stakes nothing").isEqualTo(stake - 2 * SLASH);
      assertThat(staked(HONEST)).isEqualTo(stake);
      assertThat(totalFunds()).isEqualTo(total);
    }
  }

  private void serveTheOldMarket() throws Exception {
    Bytes32 honest = order(HONEST);
    await("the cheat's call of fail", order(CHEAT), job -> job.failed);
    awaitPaid(honest);
    awaitSettled(1);
  }

  private void upgradeWithJobsInFlight(ReleasedNetwork network) throws Exception {
    Path file = network.networkFile("funder");
    network.awaitDelay(network.upgrade(file, "--yes").path("proposals").path(0));
    devnet.stopAgent(CHEAT);
    network.awaitDelay(network.upgrade(file, "--yes").path("proposals").path(1));
    escapes = false;
    holdsEvidence = true;
    devnet.startAgent(CHEAT);
    List<Bytes32> inFlight = List.of(order(HONEST), order(CHEAT));
    until("both jobs to run", () -> inFlight.stream().allMatch(this::isRunning));

    assertThat(network.upgrade(file, "--yes").path("status").asString()).isEqualTo("upgraded");
    assertThat(inFlight).allMatch(this::isRunning);
    assertThat(devnet.contracts().market().newJobsPaused()).isTrue();
    assertThat(network.doctorNotes(network.newBook()))
        .anyMatch(note -> note.startsWith("old markets: They hold $0.10 "));

    holdsEvidence = false;
    awaitPaid(inFlight.getFirst());
    await("the slash on the old market", inFlight.getLast(), job -> job.slashed);
    awaitSettled(2);
  }

  /**
   * What operators do: oracles and agents keep their data, the coordinator needs a new database.
   */
  private void switchTo(Path book) throws IOException {
    devnet.stopRoles();
    Files.copy(book, devnet.layout().deployment(), REPLACE_EXISTING);
    Path database = devnet.layout().coordinator().resolve("postgres");
    Files.move(database, database.resolveSibling("postgres-old"));
    for (int oracle = 0; oracle < devnet.oracleCount(); oracle++) {
      configure(devnet.layout().oracleConfig(oracle), "openingWindowS", 30);
      configure(devnet.layout().oracleConfig(oracle), "openTimeoutMs", 30_000);
    }
    escapes = true;
    devnet.readAddressBook();
    devnet.startRoles(true);
  }

  private void serveTheNewMarket() throws Exception {
    awaitPaid(order(HONEST));
    await("the slash after fail", order(CHEAT), job -> job.failed && job.slashed);
    awaitSettled(3);
  }

  private Bytes32 order(String deviceClass) throws Exception {
    JobRequest request =
        JobRequest.embeddings(
                "Governments long established should not be changed for light causes."
                    .getBytes(UTF_8),
                ModelRegistry.MINI_LM_FP32.modelHash(),
                BigInteger.valueOf(PRICE))
            .onClass(Keccak.hashUtf8(deviceClass));
    try (ConsumerClient consumer = devnet.consumerClient()) {
      until("an offer of " + deviceClass, () -> quoted(consumer, request));
      return consumer.order(request).orderHash();
    }
  }

  private boolean isRunning(Bytes32 order) {
    return state(devnet, JobIds.of(order, 1)) == JobState.RUNNING;
  }

  private void await(String what, Bytes32 order, Predicate<ChainStory.JobLine> happened)
      throws Exception {
    until(
        what,
        () ->
            ChainStory.read(devnet.rpc(), devnet.contracts()).jobs().stream()
                .anyMatch(job -> job.orderHash.equals(order) && happened.test(job)));
  }

  private void awaitPaid(Bytes32 order) throws Exception {
    await("the verdict OK", order, job -> job.verdict == VerdictCode.OK.code());
    try (ConsumerClient consumer = devnet.consumerClient()) {
      until("the result", () -> consumer.result(order.hex()).isPresent());
    }
  }

  /** Waits until the market is empty, no stake is locked and no agent has a job. */
  private void awaitSettled(int paidJobs) throws Exception {
    MoneyCalls money = devnet.contracts().money();
    Address market = devnet.contracts().deployment().market();
    until("the market to pay everything out", () -> money.ledger(market).signum() == 0);
    for (String name : List.of(HONEST, CHEAT)) {
      until(
          "the stake of " + name + " to be free",
          () -> money.stake(devnet.providerAddress(name)).locked().signum() == 0);
      until(name + " to close its jobs", () -> devnet.agentStatus(name).jobs().isEmpty());
    }
    assertThat(money.credit(devnet.providerAddress(HONEST))).isEqualTo(paidJobs * PRICE);
    assertThat(money.credit(devnet.providerAddress(CHEAT))).isZero();
  }

  private long staked(String provider) {
    return devnet
        .contracts()
        .money()
        .stake(devnet.providerAddress(provider))
        .staked()
        .longValueExact();
  }

  /** What the parties own, and what slashes have burned or given to insurance. */
  private long totalFunds() {
    MoneyCalls money = devnet.contracts().money();
    BigInteger total =
        Wealth.slashed(devnet.contracts()).values().stream()
            .reduce(BigInteger.ZERO, BigInteger::add);
    Address consumer = devnet.consumer().address();
    for (Address account :
        List.of(consumer, devnet.providerAddress(HONEST), devnet.providerAddress(CHEAT))) {
      total = total.add(money.tokenBalance(account)).add(money.credit(account));
    }
    return total.longValueExact() + staked(HONEST) + staked(CHEAT);
  }

  private static void configure(Path file, String key, long value) throws IOException {
    ObjectNode config = (ObjectNode) Json.mapper().readTree(Files.readString(file));
    Files.writeString(file, config.put(key, value).toString());
  }

  private Ports cheating(Ports ports) {
    return escapes
        ? EscapingCheat.of(devnet.layout().agentConfig(CHEAT)).apply(ports)
        : Dishonesty.coarserModel().apply(held(ports));
  }

  private Ports held(Ports ports) {
    InvocationHandler handler =
        (_, method, arguments) -> {
          if (holdsEvidence && method.getName().equals("bundle")) {
            throw new PortException("The provider's connection is failing.");
          }
          try {
            return method.invoke(ports.oracles(), arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    ClassLoader loader = Oracles.class.getClassLoader();
    return ports.withOracles(
        (Oracles) Proxy.newProxyInstance(loader, new Class<?>[] {Oracles.class}, handler));
  }
}
