package network.assay.testchain.acceptance.rentals;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import network.assay.agent.execute.container.Containers;
import network.assay.agent.execute.container.Sandbox;
import network.assay.contracts.client.assay.RateFacts;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.coordinator.client.ConsumerException;
import network.assay.testchain.acceptance.Role;
import network.assay.testchain.acceptance.StoryChain;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A rental with {@code --fund-ahead} while no coordinator runs. Its agent runs in this process, so
 * that the machine's run time can jump with the chain's time.
 */
record OutageStory(ContainerMarket market, List<Role> replicas, AtomicLong skippedMs) {
  private static final String PROVIDER = "lasting";
  private static final long HOUR_S = 3_600;
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  static ContainerMarket.Provider provider(AtomicLong skippedMs) {
    return new ContainerMarket.Provider(
        PROVIDER,
        1 << 20,
        ports -> ports.withContainers(ports.containers().map(here -> skipping(here, skippedMs))));
  }

  private static Containers skipping(Containers here, AtomicLong skippedMs) {
    InvocationHandler handler =
        (_, method, arguments) -> {
          try {
            Object result = method.invoke(here.sandbox(), arguments);
            return result instanceof Long runMs && runMs > 0 ? runMs + skippedMs.get() : result;
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    var sandbox =
        (Sandbox)
            Proxy.newProxyInstance(
                Sandbox.class.getClassLoader(), new Class<?>[] {Sandbox.class}, handler);
    return new Containers(
        sandbox,
        here.most(),
        here.keys(),
        here.cards(),
        here.ports(),
        here.payment(),
        here.programs(),
        here.availability(),
        here.shared());
  }

  /** Only this story's provider has the setting, so the option must choose it. */
  ContainerMarket.Machine rent(String image) {
    String[] terms = {
      "--image=" + image,
      "--cpu=1",
      "--memory=256Mi",
      "--disk=64Mi",
      "--time=8h",
      "--volume=lasting",
      "--snapshot-every=8h",
      "--fund-ahead"
    };
    assertThat(market.assay("rent --json --max-price=0.50/h", terms).out())
        .contains("NO_OFFER", "--fund-ahead");

    Path file = market.devnet.layout().agentConfig(PROVIDER);
    JsonNode config = JsonMapper.shared().readTree(file);
    config.withObject("/offer").put("durationMaxS", 24 * HOUR_S);
    config.withObject("/containers/most").put("timeMs", 24 * HOUR_S * 1_000);
    config.withObject("/containers/rent").put("outageS", 3 * HOUR_S);
    JsonMapper.shared().writeValue(file, config);
    market.devnet.startAgent(PROVIDER);
    return market.rent(terms);
  }

  void outlastAnHour(ContainerMarket.Machine machine) throws IOException {
    machine.ssh("echo before >notes; sleep 99999 >/dev/null 2>&1 & echo $! >/pid");
    long firstEndS = job(machine).runUntil();
    assertThat(job(machine).funded()).isEqualTo(escrow(3));
    StoryChain.passTimeUntil(market.devnet, firstEndS - 2 * HOUR_S - 60);

    replicas.forEach(Role::kill);
    assertThat(job(machine).funded()).as("just before the top-up").isEqualTo(escrow(3));
    skippedMs.addAndGet(HOUR_S * 1_000);
    StoryChain.passTime(market.devnet, HOUR_S + 60);
    restartReplicas();

    await("both top-ups").atMost(TIMEOUT).until(() -> job(machine).funded().equals(escrow(5)));
    await("a login")
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(3))
        .untilAsserted(() -> machine.ssh("kill -0 $(cat /pid)"));
    machine.ssh("echo after >>notes");
    assertThat(market.status(machine).path("reachableS").asLong()).isLessThan(HOUR_S);
  }

  /** This outage outlasts the escrow, the job and its stake lock, and the agent restarts in it. */
  void saveAfterTheClose(ContainerMarket.Machine machine) throws IOException {
    replicas.forEach(Role::kill);
    StoryChain.passTimeUntil(market.devnet, job(machine).runUntil());
    await("the last voucher").atMost(TIMEOUT).until(() -> job(machine).paid().signum() > 0);
    StoryChain.passTimeUntil(market.devnet, job(machine).closesAt() + HOUR_S);
    await("the close").atMost(TIMEOUT).until(() -> phases().contains("LIABLE"));
    StoryChain.passTime(market.devnet, 3 * HOUR_S);
    await("the free stake").atMost(TIMEOUT).until(() -> job(machine).locked().signum() == 0);
    market.devnet.stopAgent(PROVIDER);
    market.devnet.startAgent(PROVIDER);
    restartReplicas();

    await("the late snapshot")
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .ignoreException(ConsumerException.class)
        .until(() -> market.status(machine).path("note").asString().endsWith(RentalTerms.SAVED));
    assertThat(market.restic("lasting", "dump latest /workspace/notes"))
        .isEqualTo("before\nafter\n");
    await("the free disk").atMost(TIMEOUT).until(() -> phases().isEmpty());
  }

  private List<String> phases() {
    return market.devnet.agentStatus(PROVIDER).jobs().stream().map(line -> line.phase()).toList();
  }

  private void restartReplicas() throws IOException {
    for (Role replica : replicas) {
      replica.restart();
    }
  }

  private RateFacts job(ContainerMarket.Machine machine) {
    return market.devnet.contracts().metered().job(machine.jobId());
  }

  private static BigInteger escrow(long hours) {
    return ContainerMarket.PER_SECOND.multiply(BigInteger.valueOf(hours * HOUR_S));
  }
}
