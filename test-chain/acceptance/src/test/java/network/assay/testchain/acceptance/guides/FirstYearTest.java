package network.assay.testchain.acceptance.guides;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.KeyFiles;
import network.assay.testchain.acceptance.NeedsAnvil;
import network.assay.testchain.acceptance.install.Dist;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.TestChain;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes one network of {@code network init} through a team's first year, with the package, its
 * image, a real Safe and moved clocks. Each step ends with a sale.
 */
@Tag("deep")
@NeedsAnvil("It moves the chain's clock by months.")
class FirstYearTest {
  private final Secp256k1.PrivateKey key = KeyFiles.random();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @FunctionalInterface
  interface Action {
    void run() throws Exception;
  }

  record Step(String name, Action action) {}

  @Test
  @Timeout(7_200)
  void theNetworkSellsThroughEveryChangeAndAccountsForAllFunds() throws Exception {
    Path launcher = TestnetTest.install(folder);
    try (TestChain chain =
            TestChain.start(TestChain.Kind.ANVIL, folder.resolve("chain"), key.address());
        RpcEndpoints rpc =
            RpcEndpoints.open(RpcConfig.of(List.of(chain.rpc()), TestChain.CHAIN_ID));
        Hosts hosts = new Hosts(folder, launcher)) {
      hosts.connect(List.of(chain.rpc()));
      Terminal shell = shell(hosts, launcher);
      try (var _ = new ComposeHost(shell, ComposeHost.Engine.PODMAN)) {
        TeamMachine machine = new TeamMachine(shell, Clocks.install(shell, chain));
        machine.startEndpoint(shell.get("PUBLIC_RPC"));
        run(new Step("Set up", () -> new FirstDay(machine).setUp()), machine.clocks());
        live(Sales.open(machine, rpc));
      }
    }
  }

  private static void live(Sales sales) throws Exception {
    for (Step step : steps(sales)) {
      run(step, sales.machine().clocks());
    }
  }

  static List<Step> steps(Sales sales) {
    Upkeep upkeep = new Upkeep(sales);
    Succession succession = new Succession(sales);
    return List.of(
        new Step("Sell the first answer", () -> new FirstDay(sales.machine()).open(sales)),
        new Step("Sell a second model", upkeep::sellSecondModel),
        new Step("Pause and resume", upkeep::pauseAndResume),
        new Step("Change the endpoint", upkeep::changeEndpoint),
        new Step("Move an oracle", upkeep::moveOracle),
        new Step("Update the image", upkeep::updateImage),
        new Step("Restore the coordinator", upkeep::restoreCoordinator),
        new Step("Move to a Safe", succession::moveToSafe),
        new Step("Hand over a seat", succession::handOver),
        new Step("Retire its node", succession::retire),
        new Step("Lose the machine", succession::loseMachine),
        new Step("Recover", succession::recover),
        new Step("Account for all funds", new Books(sales)::check));
  }

  private static void run(Step step, Clocks clocks) throws Exception {
    Instant start = Instant.now();
    System.out.printf("Day %d: %s%n", clocks.ahead().toDays() + 1, step.name());
    step.action().run();
    System.out.printf("  took %d s%n", Duration.between(start, Instant.now()).toSeconds());
  }

  private Terminal shell(Hosts hosts, Path launcher) throws Exception {
    Terminal shell = hosts.add("team");
    KeyFiles.save(shell.file("team.key"), key, Optional.empty());
    try (Terminal outside = new Terminal(folder.resolve("tools"), launcher)) {
      shell.set("COMPOSE", ComposeHost.install(outside));
      outside.run("./assay models prepare " + HubModels.SMALL_EMBEDDINGS);
    }
    return shell
        .set("IMAGE", Dist.image())
        .set("PUBLIC_RPC", hosts.rpc().getFirst())
        .set("MODEL", HubModels.CHAT)
        .set("HF_HUB_OFFLINE", 1);
  }
}
