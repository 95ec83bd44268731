package network.assay.coordinator.client.service.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.coordinator.client.FakeCoordinator;
import network.assay.coordinator.client.FakeRentals;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.OwnerWish;
import network.assay.coordinator.client.SecretBackup;
import network.assay.coordinator.client.rental.internal.RentalClient;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Hours of a service's life, with the default times. */
class ServiceKeeperTest {
  private static final long HOUR_S = 3_600;
  private static final long HOUR_COST = HOUR_S * SimulatedMarket.PRICE;
  private static final long STEP_S = 10;

  @TempDir private Path orders;
  private final SimulatedMarket market = new SimulatedMarket(3);
  private final List<String> said = new ArrayList<>();
  private ServiceFolder folder;
  private ServiceKeeper keeper;
  private Ledger.Outcome outcome;
  private long budget = 100 * HOUR_COST;
  private int replicas = 1;
  private long unhealthyMaxS = 60;

  @BeforeEach
  void open() throws IOException {
    folder = new ServiceFolder(orders, "chat");
    keeper = new ServiceKeeper(folder, market, () -> market.nowS * 1_000, said::add);
  }

  private static Revision revision(String health, String volume) {
    var limits =
        new ContainerJob.Limits(1_000, 1 << 30, 256, 1 << 30, 1_000, HOUR_S * 1_000, 1 << 20);
    var job =
        new ContainerJob(
                "sha256:" + "0".repeat(64),
                "",
                List.of(),
                new TreeMap<>(),
                List.of(new ContainerJob.Output("result", 1, 1)),
                List.of(),
                limits)
            .with(ContainerFeature.VOUCHERS)
            .with(ContainerFeature.WRITABLE_ROOT)
            .with(ContainerFeature.RENTAL);
    var request =
        JobRequest.ofContainer(job, new TreeMap<>(Map.of("a", new byte[1])), BigInteger.ONE)
            .ownedBy(new OwnerWish(Address.ZERO, Set.of(Address.fromHex("0x" + "ee".repeat(20)))));
    return Revision.of(
        "",
        volume,
        new ServiceTerms("chat", 80, health, Optional.empty(), List.of()),
        List.of(request),
        new Revision.Arguments("/", Map.of(), Optional.empty(), List.of()));
  }

  private void define(Revision revision) throws IOException {
    folder.save(revision);
    long change = folder.exists() ? folder.definition().change() + 1 : 1;
    folder.save(
        new Definition(
            change,
            URI.create("http://127.0.0.1"),
            Address.ZERO,
            revision.id(),
            replicas,
            BigInteger.valueOf(budget),
            BigInteger.valueOf(SimulatedMarket.PRICE),
            600,
            unhealthyMaxS,
            false,
            Map.of()));
  }

  private void start(String volume) throws IOException {
    define(revision("/health", volume));
    run(100);
    assertThat(outcome.stage()).isEqualTo(Ledger.Stage.READY);
  }

  /** Returns the time without a healthy machine. */
  private long run(long seconds) throws IOException {
    long downS = 0;
    for (long passedS = 0; passedS < seconds; passedS += STEP_S) {
      outcome = keeper.step();
      market.advance(STEP_S);
      downS += market.healthy().isEmpty() ? STEP_S : 0;
      assertThat(market.spent()).isLessThanOrEqualTo(budget);
    }
    return downS;
  }

  @Test
  void aRevisionIsStoredWhole() throws IOException {
    Revision revision = revision("/health", "data");
    define(revision);

    assertThat(folder.target().runsSameAs(revision)).isTrue();
    assertThat(folder.target().runsSameAs(revision("/other", "data"))).isFalse();
  }

  @Test
  void itMovesBeforeItsProvidersTimeLimitWithoutAGap() throws IOException {
    market.providers.forEach(provider -> provider.timeMaxS = 2 * HOUR_S);
    start("");

    assertThat(run(5 * HOUR_S)).isZero();

    assertThat(market.rentals).hasSize(3);
    assertThat(market.spent()).isLessThan(5 * HOUR_COST + HOUR_COST / 10);
  }

  @Test
  void itLeavesADeadProviderWithinThreeMinutesAndOutlastsARestartingOne() throws IOException {
    start("data");
    market.providers.getFirst().dead = true;
    assertThat(run(40)).isEqualTo(40);
    market.providers.getFirst().dead = false;
    assertThat(run(600)).isZero();
    assertThat(market.rentals).hasSize(1);

    market.providers.getFirst().dead = true;

    assertThat(run(600)).isLessThan(180);
    assertThat(market.rentals).hasSize(2);
  }

  @Test
  void aMachineThatHasRecoveredIsNotReplaced() throws IOException {
    market.providers.subList(1, 3).clear();
    start("data");
    for (int restart = 0; restart < 2; restart++) {
      market.providers.getFirst().dead = true;
      run(90);
      market.providers.getFirst().dead = false;
      run(30);
    }

    assertThat(run(600)).isZero();
    assertThat(market.rentals).hasSize(1);
  }

  @Test
  void anAnnouncedEndAndAnUpdateStartTheSuccessorFirst() throws IOException {
    start("");
    market.providers.getFirst().draining = true;
    assertThat(run(120)).isZero();
    assertThat(market.healthy())
        .map(rental -> rental.provider)
        .containsExactly(market.providers.get(1));

    define(revision("/new", ""));

    assertThat(run(120)).isZero();
    assertThat(market.healthy())
        .map(rental -> rental.revision.terms().health())
        .containsExactly("/new");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "data"})
  void aFailedUpdateIsRolledBack(String volume) throws IOException {
    start(volume);
    define(revision("/broken", volume));

    long downS = run(HOUR_S);

    assertThat(outcome.stage()).isEqualTo(Ledger.Stage.ROLLED_BACK);
    assertThat(downS > 0).isEqualTo(!volume.isEmpty());
    assertThat(market.healthy()).hasSize(1);
    folder.markStopped();
    run(STEP_S);
    assertThat(folder.target().terms().health()).isEqualTo("/health");
    assertThat(market.healthy()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"60, READY", "200, ROLLED_BACK"})
  void anUpdateWaitsBrieflyForABusyMachine(long busyS, Ledger.Stage stage) throws IOException {
    start("");
    List<SimulatedMarket.Provider> providers = List.copyOf(market.providers);
    market.providers.clear();
    define(revision("/new", ""));
    run(busyS);

    market.providers.addAll(providers);
    run(300);

    assertThat(outcome.stage()).isEqualTo(stage);
  }

  @Test
  void aServiceThatNeverStartsEndsAfterTwoProviders() throws IOException {
    define(revision("/broken", ""));

    run(HOUR_S);

    assertThat(outcome.stage()).isEqualTo(Ledger.Stage.ENDED);
    assertThat(outcome.reason()).isEqualTo("START_FAILED");
    assertThat(market.rentals).map(rental -> rental.provider).hasSize(2).doesNotHaveDuplicates();
    assertThat(market.rentals).allMatch(rental -> rental.stoppedS > 0);
  }

  @Test
  void replicasNeverShareAProviderAndRunWithFewerIfTheyMust() throws IOException {
    replicas = 3;
    start("");
    assertThat(market.healthy())
        .map(rental -> rental.provider)
        .containsExactlyElementsOf(market.providers);

    market.providers.getFirst().dead = true;
    assertThat(run(600)).isZero();
    assertThat(market.rentals).hasSize(3);
    assertThat(outcome.problem()).contains("A machine is missing");

    replicas = 1;
    define(folder.target());
    assertThat(run(60)).isZero();
    assertThat(market.healthy()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void theBudgetHoldsAcrossFailuresAndRestartsAndIsUsed(long seed) throws IOException {
    Random random = new Random(seed);
    replicas = 1 + random.nextInt(2);
    budget = HOUR_COST + random.nextLong(3 * HOUR_COST);
    start("");

    for (int round = 0; round < 200 && outcome.stage() != Ledger.Stage.ENDED; round++) {
      market.providers.forEach(provider -> provider.dead = random.nextInt(12) == 0);
      market.losesExtensionReply = random.nextInt(4) == 0;
      open();
      run(300);
      long signed =
          market.rentals.stream()
              .mapToLong(
                  each -> each.stoppedS > 0 ? each.cost() : each.signedS * SimulatedMarket.PRICE)
              .sum();
      assertThat(signed).as("what it could cost without the command").isLessThanOrEqualTo(budget);
    }

    assertThat(outcome.reason()).isEqualTo("BUDGET");
    assertThat(market.spent()).isGreaterThan(budget - HOUR_COST / 3);
  }

  @Test
  void theBudgetThatAClosingRentalReturnsIsUsed() throws IOException {
    budget = 240 * SimulatedMarket.PRICE;
    define(revision("/health", ""));
    run(110);
    market.rentals.getFirst().stop();

    run(2 * HOUR_S);

    assertThat(market.rentals).hasSize(2);
    assertThat(outcome.reason()).isEqualTo("BUDGET");
    assertThat(outcome.stage()).isEqualTo(Ledger.Stage.ENDED);
  }

  @Test
  void aLoweredBudgetEndsItAlthoughMoreIsSigned() throws IOException {
    start("");
    budget = HOUR_COST / 10;
    define(folder.target());

    run(HOUR_S);

    assertThat(outcome.reason()).isEqualTo("BUDGET");
  }

  @Test
  void anOutageOfTheCoordinatorCountsAgainstNoMachine() throws IOException {
    start("");
    market.down = true;
    run(900);
    market.down = false;
    market.rentals.getFirst().sick = true;
    run(20);
    market.rentals.getFirst().sick = false;

    run(600);

    assertThat(market.rentals).hasSize(1);
    assertThat(said).filteredOn(line -> line.contains("Trying again")).hasSize(1);
  }

  @Test
  void aMachineGetsTimeToReconnectAfterEachOutage() throws IOException {
    start("data");
    for (int outage = 0; outage < 5; outage++) {
      market.down = true;
      run(60);
      market.down = false;
      market.providers.getFirst().dead = true;
      run(90);
      market.providers.getFirst().dead = false;
      run(30);
    }

    assertThat(market.rentals).hasSize(1);
  }

  @Test
  void aMachineWhoseTimeNearlyRanOutInAnOutageIsExtended() throws IOException {
    start("data");
    market.down = true;
    run(HOUR_S - 300);
    market.down = false;
    market.providers.getFirst().dead = true;
    run(20);
    market.providers.getFirst().dead = false;

    assertThat(run(600)).isZero();
    assertThat(market.rentals).hasSize(1);
  }

  @Test
  void aShortRestartBarelyDelaysTheReplacementOfADeadMachine() throws IOException {
    start("");
    market.down = true;
    run(STEP_S);
    market.down = false;
    market.providers.getFirst().dead = true;
    run(100);

    assertThat(market.rentals).hasSize(2);
  }

  @Test
  void aBadConnectionDoesNotKeepADeadMachine() throws IOException {
    start("");
    market.providers.getFirst().dead = true;
    for (int round = 0; round < 15; round++) {
      market.down = true;
      run(STEP_S);
      market.down = false;
      run(2 * STEP_S);
    }

    assertThat(market.healthy()).hasSize(1);
  }

  @Test
  void aProviderThatIsHealthyOnlyNowAndThenIsReplaced() throws IOException {
    start("");
    for (int round = 0; round < 10; round++) {
      market.rentals.getFirst().sick = true;
      run(50);
      market.rentals.getFirst().sick = false;
      run(10);
    }

    assertThat(market.healthy())
        .containsExactly(market.rentals.getLast())
        .doesNotContain(market.rentals.getFirst());
  }

  @Test
  void aProgramThatKeepsCrashingIsOrderedEverMoreSlowly() throws IOException {
    start("");
    for (int round = 0; round < 180; round++) {
      market.healthy().forEach(SimulatedMarket.Rental::stop);
      run(20);
    }

    assertThat(market.rentals).hasSizeBetween(8, 18);
  }

  @Test
  void cheapOffersThatNeverServeGetOneTryAndCannotUndoAnUpdate() throws IOException {
    start("");
    for (int number = 4; number < 9; number++) {
      market.providers.addFirst(new SimulatedMarket.Provider(number));
      market.providers.getFirst().neverServes = true;
    }

    define(revision("/new", ""));

    assertThat(run(HOUR_S)).isZero();
    assertThat(market.healthy())
        .map(rental -> rental.revision.terms().health())
        .containsExactly("/new");
    assertThat(market.rentals).filteredOn(rental -> rental.provider.neverServes).hasSize(1);
  }

  @Test
  void aProviderThatNeverFinishesItsLastSnapshotDelaysAMoveByTenMinutes() throws IOException {
    start("data");
    market.providers.getFirst().neverSaves = true;
    market.rentals.getFirst().stop();

    assertThat(run(HOUR_S)).isBetween(600L, 720L);

    assertThat(said).anyMatch(line -> line.contains("is overdue"));
  }

  @Test
  void aBusyServerGetsTheTimeThatItsOwnerAllowsButADeadProviderDoesNot() throws IOException {
    unhealthyMaxS = 900;
    start("");
    market.rentals.getFirst().sick = true;
    run(600);
    assertThat(market.rentals).hasSize(1);
    market.rentals.getFirst().sick = false;

    market.providers.getFirst().dead = true;

    assertThat(run(600)).isLessThan(180);
  }

  @Test
  void aSuccessorThatTakesTheVolumeIsKeptWhenItsPredecessorRecovers() throws IOException {
    start("data");
    market.takesVolumeLate = true;
    market.providers.getFirst().draining = true;
    run(STEP_S);
    market.providers.getFirst().draining = false;

    run(600);

    assertThat(market.rentals).hasSize(2);
    assertThat(market.healthy()).containsExactly(market.rentals.getLast());
  }

  @Test
  void aBlockedServiceStopsPaying() throws IOException {
    start("");
    market.blocked = true;

    run(STEP_S);

    assertThat(outcome.reason()).isEqualTo("BLOCKED");
    assertThat(market.healthy()).isEmpty();
  }

  @Test
  void aChangeLearnsOfTheWalletsStop() throws IOException {
    start("");
    String name = folder.ledger().running().getFirst().name();
    KeySigner wallet = KeySigner.of(Secp256k1.PrivateKey.of(Keccak.hashUtf8("owner").toArray()));
    try (FakeRentals coordinator = new FakeRentals();
        RentalClient client =
            new RentalClient(
                coordinator.url(),
                FakeCoordinator.AT,
                wallet,
                orders,
                folder.rentals(),
                SecretBackup.OFF)) {
      FakeRentals.Machine machine = coordinator.rent(Map.of());
      client.store().save(coordinator.file(name, machine));
      folder.followWalletStop(client);
      assertThat(folder.definition().stopped()).isFalse();

      machine.endedByWallet = true;
      market.stop(name, false);
      folder.followWalletStop(client);
      run(100);
      assertThat(outcome.stage()).isEqualTo(Ledger.Stage.ENDED);
      assertThat(folder.ledger().rentals()).hasSize(1);
    }
  }

  @Test
  void aStopByTheWalletHoldsUntilTheNextStart() throws IOException {
    start("");
    market.endedStarts.add(folder.startId());
    market.stop(folder.ledger().running().getFirst().name(), false);
    run(100);
    assertThat(outcome.stage()).isEqualTo(Ledger.Stage.ENDED);
    assertThat(folder.ledger().rentals()).hasSize(1);

    define(revision("/health", ""));
    run(100);
    assertThat(market.healthy()).hasSize(1);
  }

  @Test
  void aRollbackReturnsToAVersionThatWasReplacedWhileItStarted() throws IOException {
    start("");
    define(revision("/new", ""));
    while (market.healthy().size() < 2) {
      run(STEP_S);
    }
    define(revision("/broken", ""));

    run(HOUR_S);

    assertThat(outcome.stage()).isEqualTo(Ledger.Stage.ROLLED_BACK);
    assertThat(market.healthy())
        .map(rental -> rental.revision.terms().health())
        .containsExactly("/new");
  }

  @Test
  void aMistypedCommandOfAServiceWithAVolumeGetsOneTry() throws IOException {
    start("data");
    define(revision("/exits", "data"));

    long downS = run(HOUR_S);

    assertThat(outcome.stage()).isEqualTo(Ledger.Stage.ROLLED_BACK);
    assertThat(market.rentals).filteredOn(SimulatedMarket.Rental::hasExited).hasSize(1);
    assertThat(downS).isLessThanOrEqualTo(3 * SimulatedMarket.START_S);
  }
}
