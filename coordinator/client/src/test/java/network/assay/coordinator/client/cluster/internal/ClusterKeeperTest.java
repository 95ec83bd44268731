package network.assay.coordinator.client.cluster.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.coordinator.client.FakeCoordinator;
import network.assay.coordinator.client.FakeRentals;
import network.assay.coordinator.client.cluster.internal.ClusterLedger.Stage;
import network.assay.coordinator.client.cluster.internal.ClusterPlan.Program;
import network.assay.coordinator.client.rental.internal.RentalClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Hours of a cluster's life, with the default times. */
class ClusterKeeperTest {
  private static final long HOUR_S = 3_600;
  private static final long NODE_HOUR = HOUR_S * SimulatedNodes.PRICE;
  private static final long STEP_S = 10;

  @TempDir private Path orders;
  private final SimulatedNodes market = new SimulatedNodes(4);
  private final List<String> said = new ArrayList<>();
  private ClusterFolder folder;
  private ClusterKeeper keeper;

  private void order(int nodes, Program program, boolean differentProviders, long budget)
      throws IOException {
    folder = ClusterFolder.create(orders);
    URI coordinator = URI.create("http://127.0.0.1");
    folder.save(
        new ClusterPlan(coordinator, nodes, program, differentProviders, BigInteger.TEN, 600, ""),
        List.of(),
        ClusterLedger.of(BigInteger.valueOf(budget), HOUR_S));
    restart();
  }

  private void restart() throws IOException {
    keeper = new ClusterKeeper(folder, market, () -> market.nowS * 1_000, said::add);
  }

  private void startThree(Program program, long budget) throws IOException {
    order(3, program, true, budget);
    assertThat(run(60)).isEqualTo(Stage.RUNNING);
  }

  private Stage run(long seconds) throws IOException {
    for (long passed = 0; passed < seconds; passed += STEP_S) {
      var _ = keeper.step();
      market.pass(STEP_S);
      assertThat(market.spent()).isLessThanOrEqualTo(folder.ledger().budget().longValue());
    }
    return folder.ledger().stage();
  }

  private SimulatedNodes.Machine node(int rank) throws IOException {
    return market.machine(folder.ledger().newest(rank).orElseThrow().rental());
  }

  private ClusterControl control() {
    return new ClusterControl(folder, market);
  }

  @Test
  void showsTheTotalFirstAndEndsAllNodesTogether() throws IOException {
    startThree(Program.NONE, 3 * NODE_HOUR);

    assertThat(said.getFirst())
        .startsWith("3 nodes cost $1.08/h together, which is $1.08 for 3600 s.");
    assertThat(market.running())
        .extracting(each -> each.provider)
        .hasSize(3)
        .doesNotHaveDuplicates();
    assertThat(market.running()).allMatch(each -> each.signedS == HOUR_S);
    assertThat(run(HOUR_S)).isEqualTo(Stage.ENDED);
    assertThat(market.machines).hasSize(3);
    assertThat(control().status().spent()).isEqualTo(Long.toString(market.spent()));
  }

  @Test
  void aWorkerThatTheWalletStoppedIsNotReplaced() throws IOException {
    startThree(Program.NONE, 4 * NODE_HOUR);
    String worker = folder.ledger().newest(1).orElseThrow().rental();
    KeySigner wallet = KeySigner.of(Secp256k1.PrivateKey.of(Keccak.hashUtf8("owner").toArray()));
    try (FakeRentals coordinator = new FakeRentals();
        RentalClient client =
            new RentalClient(coordinator.url(), FakeCoordinator.AT, wallet, orders)) {
      FakeRentals.Machine machine = coordinator.rent(Map.of());
      client.store().save(coordinator.file(worker, machine));
      machine.endedByWallet = true;
      market.stop(worker, false);
      folder.followWalletStop(client);
    }
    assertThat(run(60)).isEqualTo(Stage.ENDED);
    assertThat(market.machines).hasSize(3);
    assertThat(market.running()).isEmpty();
  }

  @Test
  void ordersMoreNodesThanCanBeReservedAtOnce() throws IOException {
    order(16, Program.NONE, false, 16 * NODE_HOUR);

    assertThat(run(100)).isEqualTo(Stage.RUNNING);
    assertThat(said.getFirst()).startsWith("16 nodes cost about $5.76/h");
    assertThat(market.running()).hasSize(16);
  }

  @Test
  void paysNothingIfTooFewProvidersFitOrTheBudgetIsTooLow() throws IOException {
    market.providers.removeLast();
    order(4, Program.NONE, true, 4 * NODE_HOUR);
    assertThatThrownBy(keeper::step).hasMessageContaining("Only 3 of 4 nodes are on offer");

    order(3, Program.NONE, true, 3 * NODE_HOUR - 1);
    assertThatThrownBy(keeper::step).hasMessageContaining("above the --budget");
    assertThat(market.machines).isEmpty();
  }

  @Test
  void paysNothingUnlessTheWalletCanStartAllNodes() throws IOException {
    market.balance = 3 * 720 * SimulatedNodes.PRICE - 1;
    order(3, Program.NONE, true, 3 * NODE_HOUR);
    assertThatThrownBy(keeper::step).hasMessageContaining("The start needs $0.216");
    assertThat(market.machines).isEmpty();

    market.balance++;
    assertThat(run(60)).isEqualTo(Stage.RUNNING);
  }

  @Test
  void aNodeThatDoesNotArriveStopsTheOthers() throws IOException {
    market.neverStart.add(market.providers.get(2));
    order(3, Program.NONE, true, 3 * NODE_HOUR);

    assertThat(run(620)).isEqualTo(Stage.FAILED);
    assertThat(folder.ledger().note())
        .contains("node2 is late", "--not-owner " + market.providers.get(2));
    assertThat(market.running()).isEmpty();
    assertThat(market.spent()).isEqualTo(2 * 600 * SimulatedNodes.PRICE);
  }

  @Test
  void aStartThatNobodyFinishesCostsNoMoreThanItsTimeoutAndTwoMinutes() throws IOException {
    order(3, Program.NONE, true, 3 * NODE_HOUR);
    var _ = keeper.step();

    assertThat(market.running()).hasSize(3).allMatch(each -> each.signedS == 720);
  }

  @Test
  void aFailedStartGoesToAnotherProviderOnce() throws IOException {
    order(3, Program.NONE, true, 3 * NODE_HOUR);
    run(STEP_S);
    node(0).end = "It did not start.";
    run(STEP_S);
    assertThat(node(0).provider).isEqualTo(market.providers.getLast());

    node(0).end = "It did not start.";
    assertThat(run(STEP_S)).isEqualTo(Stage.FAILED);
    assertThat(market.running()).isEmpty();
  }

  @Test
  void anOrderThatLosesItsReservedDeviceIsRepeated() throws IOException {
    market.refusedOrders = 3;
    order(3, Program.NONE, true, 3 * NODE_HOUR);

    assertThat(run(120)).isEqualTo(Stage.RUNNING);
    assertThat(market.running()).hasSize(3);
  }

  @Test
  void anOrderThatNeverOpensIsRepeatedWithoutBlame() throws IOException {
    market.ordersThatNeverOpen = 6;
    order(3, Program.NONE, true, 3 * NODE_HOUR);

    assertThat(run(180)).isEqualTo(Stage.RUNNING);
    assertThat(market.running()).hasSize(3);
    assertThat(folder.ledger().lost()).isEmpty();
  }

  @Test
  void aLostWorkerIsRevokedAndReplacedForTheRestOfTheTime() throws IOException {
    startThree(Program.RAY, 4 * NODE_HOUR);
    run(1_200);
    SimulatedNodes.Machine lost = node(2);
    lost.silent = true;
    run(50);
    assertThat(node(2)).isSameAs(lost);
    restart();
    run(120);

    assertThat(lost.end).isNotEmpty();
    assertThat(node(2).provider).isEqualTo(market.providers.getLast());
    assertThat(node(2).startedAtS + node(2).signedS).isEqualTo(node(0).startedAtS + HOUR_S);
    assertThat(market.orders.getLast().revoked()).containsExactly("key of assay-3");
    assertThat(Files.readString(folder.sshConfig())).contains("Host node2\n  HostName assay-4\n");
  }

  @Test
  void aWorkerThatIsBilledAndNeverJoinsDoesNotFailTheStart() throws IOException {
    market.neverJoin.add(market.providers.get(2));
    order(3, Program.NONE, true, 4 * NODE_HOUR);

    assertThat(run(300)).isEqualTo(Stage.RUNNING);
    assertThat(market.running().stream().map(each -> each.startedAtS + each.signedS).distinct())
        .hasSize(1);
    assertThat(node(2).provider).isEqualTo(market.providers.getLast());
  }

  @ParameterizedTest
  @CsvSource({"2,0,true", "2,1,true", "3,0,true", "2,0,false", "5,0,false"})
  void aProviderThatIsCutOffIsLeftOutAtEitherEnd(int nodes, int provider, boolean different)
      throws IOException {
    market.neverJoin.add(market.providers.get(provider));
    order(nodes, Program.NONE, different, (nodes + 1) * NODE_HOUR);

    assertThat(run(600)).isEqualTo(Stage.RUNNING);
    assertThat(market.running())
        .hasSize(nodes)
        .noneMatch(each -> market.neverJoin.contains(each.provider));
  }

  @Test
  void workersAreNotBlamedWhileTheFirstNodeIsOrderedAgain() throws IOException {
    market.neverJoin.add(market.providers.get(2));
    market.neverStart.add(market.providers.get(3));
    order(3, Program.NONE, true, 4 * NODE_HOUR);
    run(60);
    node(0).end = "Its provider ended it.";

    assertThat(run(600)).isEqualTo(Stage.FAILED);
    assertThat(folder.ledger().lost()).extracting(Member::rank).containsExactly(0);
    assertThat(folder.ledger().note()).contains("node0 is late").doesNotContain("node2");
  }

  @ParameterizedTest
  @CsvSource({"BALANCE_TOO_SMALL,60,1", "NEW_JOBS_PAUSED,60,1", "COORDINATOR_UNREACHABLE,6,7"})
  void refusalsThatNoProviderCausedDoNotEndTheReplacements(String reason, int times, int revoked)
      throws IOException {
    startThree(Program.NONE, 4 * NODE_HOUR);
    market.refusal = reason;
    market.refusedOrders = times;
    node(2).end = "Its provider ended it.";
    run(900);

    assertThat(market.running()).hasSize(3);
    assertThat(market.orders.getLast().revoked()).hasSize(revoked);
  }

  @Test
  void anExtensionCoversAWorkerThatWaitsForItsReplacement() throws IOException {
    startThree(Program.NONE, 4 * NODE_HOUR);
    market.refusedOrders = 1;
    node(2).end = "Its provider ended it.";
    run(STEP_S);
    assertThat(control().extend(10 * HOUR_S, Optional.empty())).isTrue();
    run(120);

    assertThat(node(2).startedAtS + node(2).signedS).isEqualTo(folder.ledger().endsAtS());
    assertThat(said).noneMatch(line -> line.contains("ends before the cluster"));
  }

  @Test
  void warnsOfAReplacementThatTheBudgetCutsShort() throws IOException {
    startThree(Program.NONE, 3 * NODE_HOUR);
    node(2).billedS = HOUR_S / 2;
    node(2).end = "Its provider ended it.";
    run(120);

    assertThat(said).anyMatch(line -> line.startsWith("node2: Warning: it ends before"));
  }

  @Test
  void aFailedCommandAlsoFailsAClusterWhoseTimeRunsOut() throws IOException {
    startThree(Program.COMMAND, 3 * NODE_HOUR);
    node(1).end = RentalTerms.exited(2);

    assertThat(run(HOUR_S)).isEqualTo(Stage.FAILED);
    assertThat(folder.ledger().note()).isEqualTo("Its time is over. The command failed on node1.");
  }

  @Test
  void theEndNamesAWorkerThatWasNeverReplaced() throws IOException {
    startThree(Program.COMMAND, 3 * NODE_HOUR);
    market.providers.clear();
    node(1).end = "Its provider ended it.";
    run(60);
    node(0).end = RentalTerms.exited(0);
    run(STEP_S);

    assertThat(folder.ledger().note()).endsWith("Lost and not replaced: node1.");
  }

  @Test
  void aProviderCannotClaimThatACommandHasExitedIfThereIsNone() throws IOException {
    order(3, Program.RAY, true, 4 * NODE_HOUR);
    run(STEP_S);
    node(1).end = RentalTerms.exited(0);

    assertThat(run(60)).isEqualTo(Stage.RUNNING);
    assertThat(market.running()).hasSize(3);
  }

  @Test
  void theOnlySpareProviderCannotUseUpTheReplacements() throws IOException {
    market.providers.removeLast();
    startThree(Program.NONE, 4 * NODE_HOUR);
    for (int minute = 0; minute < 10; minute++) {
      node(2).end = "Its provider ended it.";
      run(60);
    }

    assertThat(market.machines).hasSize(4);
  }

  @Test
  void aFailedCommandOfAWorkerFailsTheCluster() throws IOException {
    startThree(Program.COMMAND, 3 * NODE_HOUR);
    node(1).end = RentalTerms.exited(2);
    run(STEP_S);
    node(0).end = RentalTerms.exited(0);

    assertThat(run(STEP_S)).isEqualTo(Stage.FAILED);
    assertThat(folder.ledger().note())
        .endsWith("still running on node2. The command failed on node1.");
    assertThat(control().status().nodes()).hasSize(3).allMatch(each -> each.rental().isPresent());
  }

  @Test
  void aRepeatedExtensionFinishesTheInterruptedOne() throws IOException {
    startThree(Program.NONE, 3 * NODE_HOUR);
    market.refusesExtensions = true;
    assertThatThrownBy(() -> control().extend(HOUR_S, Optional.empty()))
        .hasMessageContaining("is stored");
    market.refusesExtensions = false;

    assertThat(control().extend(HOUR_S, Optional.empty())).isFalse();
    assertThat(market.running()).hasSize(3).allMatch(each -> each.signedS == 2 * HOUR_S);
  }

  @Test
  void aReplacementWaitsForAHigherBudget() throws IOException {
    startThree(Program.NONE, 3 * NODE_HOUR);
    node(2).billedS = HOUR_S - 60;
    node(2).end = "Its provider ended it.";
    run(60);
    assertThat(market.machines).hasSize(3);
    assertThat(said).anyMatch(line -> line.contains("not replaced yet. The budget of $1.08"));

    assertThat(control().extend(0, Optional.of(BigInteger.valueOf(4 * NODE_HOUR)))).isTrue();
    run(60);
    assertThat(market.running()).hasSize(3);
  }

  @Test
  void anOutageOfTheCoordinatorLosesNoNode() throws IOException {
    startThree(Program.NONE, 4 * NODE_HOUR);
    market.running().forEach(each -> each.silent = true);
    run(20);
    market.isDown = true;
    run(900);
    market.isDown = false;
    run(20);
    market.running().forEach(each -> each.silent = false);

    assertThat(run(60)).isEqualTo(Stage.RUNNING);
    assertThat(market.machines).hasSize(3);
  }

  @Test
  void theLossOfTheFirstNodeStopsTheWorkers() throws IOException {
    startThree(Program.NONE, 4 * NODE_HOUR);
    node(0).silent = true;

    assertThat(run(290)).isEqualTo(Stage.RUNNING);
    assertThat(run(30)).isEqualTo(Stage.FAILED);
    assertThat(market.running()).isEmpty();
  }

  @Test
  void aCommandThatHasExitedIsNotRunAgain() throws IOException {
    startThree(Program.COMMAND, 4 * NODE_HOUR);
    node(1).end = RentalTerms.exited(0);
    assertThat(run(60)).isEqualTo(Stage.RUNNING);
    assertThat(market.machines).hasSize(3);

    node(0).end = RentalTerms.exited(0);
    assertThat(run(STEP_S)).isEqualTo(Stage.ENDED);
    assertThat(market.running()).isEmpty();
  }

  @Test
  void extendsAllNodesOrNoneAndStopsAll() throws IOException {
    market.timeMaxS = 2 * HOUR_S;
    startThree(Program.NONE, 3 * NODE_HOUR);

    assertThatThrownBy(() -> control().extend(2 * HOUR_S, Optional.empty()))
        .hasMessageContaining("No node was extended");
    assertThat(control().extend(HOUR_S, Optional.empty())).isTrue();
    assertThat(market.running()).hasSize(3).allMatch(each -> each.signedS == 2 * HOUR_S);
    assertThat(folder.ledger().budget()).isEqualTo(6 * NODE_HOUR);

    control().stop(false);
    assertThat(run(60)).isEqualTo(Stage.ENDED);
    assertThat(market.running()).isEmpty();
  }
}
