package network.assay.testchain.bench.rpc;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.agent.runtime.container.TestImage;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.contracts.client.chains.internal.RpcNeeds;
import network.assay.coordinator.client.inference.ApiRequest;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.testchain.bench.jobs.RentalSpeed;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.FastBlocks;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.RoleEndpoints;
import network.assay.testchain.devnet.TestChain;
import network.assay.testchain.devnet.TokenSales;
import network.assay.testchain.devnet.Waiting;

/**
 * One agent that offers jobs, tokens and rentals on a chain with five blocks a second: its calls
 * while it is idle, and how long work then takes to start.
 */
final class IdleAgentBench {
  private static final String AGENT = "agent";
  private static final long CALLS_A_DAY_MAX = 30_000;

  /** A start that had to wait for the agent's next idle step would take longer. */
  private static final long START_MAX_MS = 10_000;

  private static final Duration SILENCE = Duration.ofSeconds(5);
  private static final Duration TIMEOUT = Duration.ofMinutes(4);
  private static final String CHAT =
      """
      {"model": "%s", "max_tokens": 1, "messages": [{"role": "user", "content": "Name a river."}]}
      """
          .formatted(HubModels.CHAT);

  private final Progress progress;
  private final Path folder;
  private final Map<String, Long> figures;
  private final List<Goal> goals;

  /** Adds its results to these figures and goals. */
  IdleAgentBench(Progress progress, Path folder, Map<String, Long> figures, List<Goal> goals) {
    this.progress = progress;
    this.folder = folder;
    this.figures = figures;
    this.goals = goals;
  }

  /** Returns the chain's version. */
  String run(Duration period) throws IOException, InterruptedException {
    ProviderSetup seller =
        ProviderSetup.honest(AGENT, "cpu", BigInteger.valueOf(10_000), 4)
            .selling(TokenSales.honest());
    Optional<String> unfit = Sandboxes.rentalsUnfit();
    if (unfit.isPresent()) {
      progress.say("Rentals are not measured: " + unfit.get());
      return run(seller, period, Optional.empty());
    }
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    Path images = folder.resolve("images");
    String image = TestImage.busybox(images.resolve("busybox")).text();
    ContainerHome home = ContainerHome.open(folder.resolve("machines"), List.of(), 1, 1);
    var containers =
        new ProviderSetup.ContainerSetup(
            "podman", home.state(), images, Optional.of(BigInteger.ONE));
    try {
      return run(seller.withContainers(containers.renting(Map.of())), period, Optional.of(image));
    } finally {
      RentalSpeed.cleanUp(home);
    }
  }

  private String run(ProviderSetup provider, Duration period, Optional<String> image)
      throws IOException, InterruptedException {
    try (Devnet devnet =
            Devnet.prepare(
                TestChain.Kind.ANVIL, folder.resolve("idle"), List.of(provider), progress);
        MeteredEndpoint endpoint = new MeteredEndpoint(devnet.chain().rpc());
        FastBlocks _ = new FastBlocks(devnet.rpc())) {
      devnet.list(HubModels.prepare(HubModels.CHAT, progress).manifest());
      RoleEndpoints.set(devnet, name -> name.equals(AGENT) ? endpoint.url() : devnet.chain().rpc());
      devnet.startRoles(true);
      try (InferenceClient client = devnet.inferenceClient("chatting").open()) {
        devnet.awaitTokenOffer(client, AGENT, HubModels.CHAT);
        countIdleCalls(endpoint, period);
        figures.put(
            "idle_agent_calls_per_day_estimated",
            RpcNeeds.measure(devnet.rpc()).callsPerDay(RpcNeeds.Role.AGENT));
        measureSession(devnet, endpoint, client);
      }
      if (image.isPresent()) {
        measureRental(endpoint, new RentalSpeed(folder, devnet, image.get()));
      }
      devnet.stopRoles();
      return devnet.chain().version();
    }
  }

  private void countIdleCalls(MeteredEndpoint endpoint, Duration period) {
    awaitIdle(endpoint);
    progress.say("Counting the idle agent's calls for %d s.".formatted(period.toSeconds()));
    long callsADay = callsPerDay(endpoint, period);
    figures.put("idle_agent_counted_s", period.toSeconds());
    endpoint.calls().forEach((method, count) -> figures.put("idle_agent_" + method, count));
    figures.put("idle_agent_calls_per_day", callsADay);
    goals.add(
        Goal.atMost(
            "calls of an idle agent at 5 blocks a second", callsADay, CALLS_A_DAY_MAX, "per day"));
    progress.say("The idle agent makes %d calls a day.".formatted(callsADay));
  }

  private static long callsPerDay(MeteredEndpoint endpoint, Duration period) {
    endpoint.startCounting();
    Waiting.pause(period);
    return endpoint.total() * TimeUnit.DAYS.toSeconds(1) / period.toSeconds();
  }

  /** The pay shows that the agent also committed and opened the response in time. */
  private void measureSession(Devnet devnet, MeteredEndpoint endpoint, InferenceClient client) {
    BigInteger before = credit(devnet);
    awaitIdle(endpoint);
    long beganNs = System.nanoTime();
    var _ = client.complete(ApiRequest.of("/v1/chat/completions", CHAT));
    addStart("session", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNs));
    await("the response's pay", () -> credit(devnet).compareTo(before) > 0);
    figures.put("session_paid_ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNs));
  }

  private static BigInteger credit(Devnet devnet) {
    return devnet.contracts().money().credit(devnet.providerAddress(AGENT));
  }

  private void measureRental(MeteredEndpoint endpoint, RentalSpeed rentals)
      throws IOException, InterruptedException {
    awaitIdle(endpoint);
    RentalSpeed.Started rental = rentals.start();
    addStart("rental", rental.promptMs());
    figures.put("renting_agent_calls_per_day", callsPerDay(endpoint, Duration.ofSeconds(10)));
    rentals.stop(rental.ssh());
  }

  private void addStart(String work, long timeMs) {
    figures.put(work + "_start_ms", timeMs);
    goals.add(Goal.atMost("start of a " + work + " on an idle agent", timeMs, START_MAX_MS, "ms"));
    progress.say("The %s started in %d ms.".formatted(work, timeMs));
  }

  /** Returns 5 s after a call, which is 15 s before the next idle step. */
  private void awaitIdle(MeteredEndpoint endpoint) {
    endpoint.startCounting();
    await("the agent to be idle", () -> endpoint.total() > 0 && endpoint.isSilentFor(SILENCE));
  }

  private void await(String what, BooleanSupplier condition) {
    progress.say("Waiting for " + what + ".");
    Waiting.until(what, TIMEOUT, condition);
  }
}
