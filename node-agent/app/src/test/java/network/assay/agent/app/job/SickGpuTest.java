package network.assay.agent.app.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import network.assay.agent.app.fault.GpuFaults;
import network.assay.agent.app.fault.HealthyCards;
import network.assay.agent.app.fault.MachineHealth;
import network.assay.agent.app.journal.SqliteJournal;
import network.assay.agent.evidence.SystemClock;
import network.assay.agent.execute.AcceptancePolicy;
import network.assay.agent.execute.Assignment;
import network.assay.agent.execute.Gpu;
import network.assay.agent.execute.Journal;
import network.assay.agent.execute.Phase;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Ports;
import network.assay.agent.execute.Tee;
import network.assay.agent.execute.Ticket;
import network.assay.agent.execute.container.Availability;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.Containers;
import network.assay.agent.execute.container.EndReason;
import network.assay.agent.execute.container.GpuPool;
import network.assay.agent.execute.container.SharedCards;
import network.assay.agent.gpu.FakeHealth;
import network.assay.agent.gpu.FakeNvml;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.internal.ContainerSetup;
import network.assay.contracts.protocol.internal.RentalTerms;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Work on the second of two simulated GPUs, from the driver's report to the consumer's note. */
@Timeout(120)
class SickGpuTest {
  private static final String CARD = "GPU-0000-1";
  private static final String REASON = "Its GPU failed: the driver requires a reset.";
  private static final GpuPool POOL =
      new GpuPool(List.of(new GpuPool.Card(CARD, "nvidia.com/gpu=1")));

  private final FakeNvml driver = new FakeNvml(Arena.ofAuto());
  private final FakeNet net = new FakeNet(new WordRuntime(), WordRuntime.MODEL);
  private final PaperRental machine = new PaperRental();

  @TempDir Path folder;
  @AutoClose private SqliteStore store;
  private GpuFaults faults;
  private Containers containers;
  private Ports ports;

  @BeforeEach
  void open() {
    driver.cards = 2;
    net.rentalLink = Optional.of(machine);
    store = SqliteStore.open(folder.resolve("agent.db"));
    restart();
  }

  private void restart() {
    Gpu gpu = driver.open();
    Journal journal = new SqliteJournal(store, _ -> {});
    faults = new GpuFaults(folder);
    var healthy =
        HealthyCards.atStart(
            Availability.FULL, faults, gpu, new ResourceAllocator(journal)::lentCards, false);
    containers = new Containers(machine, ContainerLimits.small()).withCards(POOL).with(healthy);
    ports =
        new Ports(
            new WordRuntime(),
            AcceptancePolicy.takeAll(),
            gpu,
            Tee.none(),
            new SystemClock(),
            journal,
            net,
            net,
            net,
            Optional.of(containers));
  }

  private void become(FakeHealth state) {
    driver.secondCard = state;
    MachineHealth _ = MachineHealth.check(faults, ports, 0);
  }

  private static ContainerJob job() {
    return new ContainerJob(
            "sha256:" + "ab".repeat(32),
            "",
            List.of("/bin/work"),
            new TreeMap<>(),
            List.of(new ContainerJob.Output("out", 1, 100)),
            List.of(),
            new ContainerJob.Limits(1_000, 64 << 20, 64, 64 << 20, 100, 60_000, 1_024))
        .withGpus(1);
  }

  private Ticket accept(long jobId, ContainerJob job, Map<String, byte[]> files)
      throws PortException {
    byte[] input = FilePackage.input(new TreeMap<>(files));
    net.orderContainer(job, input);
    Assignment assignment = new Assignment(jobId, net.order, net.offer, net.spec.toBytes());
    ports.journal().open(assignment);
    ports.journal().phase(jobId, Phase.EXECUTING, "");
    var _ = ports.journal().putOnce(jobId, Journal.Artifact.INPUT, input);
    var _ = new ResourceAllocator(ports.journal()).cards(jobId, 1, POOL, SharedCards.NONE);
    return new Ticket(assignment, net.spec, Bytes32.ZERO, Bytes32.ZERO, 1);
  }

  private Ticket rental() throws PortException {
    var setup = new ContainerSetup("main", List.of(), List.of(), List.of(), "ab".repeat(32), 60);
    return accept(
        JobIds.metered(Keccak.hashUtf8("rental"), 1),
        job()
            .with(ContainerFeature.VOUCHERS)
            .with(ContainerFeature.FILE_NAMES)
            .with(ContainerFeature.WRITABLE_ROOT)
            .with(ContainerFeature.RENTAL),
        Map.of(ContainerSetup.PATH, setup.toBytes()));
  }

  private ContainerWork paidOnDelivery() throws PortException {
    ContainerJob job = job().with(ContainerFeature.PAID_ON_DELIVERY);
    return new ContainerWork(accept(net.assignment().jobId(), job, Map.of()), ports);
  }

  private Future<WorkOutcome> start(ContainerWork work) {
    FutureTask<WorkOutcome> task =
        new FutureTask<>(() -> {
          try (LiveLog log = new LiveLog(1, net, ports.clock(), Optional.empty())) {
            return work.run(log);
          }
        });
    Thread.ofVirtual().start(task);
    Agents.await("its start", () -> task.isDone() || !machine.ran.isEmpty());
    assertThat(machine.ran).as(task::toString).isNotEmpty();
    return task;
  }

  @Test
  void billingStopsAtTheFaultAndTheRenterGetsTheVolumeAndTheReason() throws Exception {
    machine.mayExit = false;
    RentalWork work = new RentalWork(rental(), ports);
    Future<WorkOutcome> running = start(work);
    Agents.await("a billed report", () -> machine.events.contains("billed"));

    become(FakeHealth.RESET);
    String unbilled = "unbilled: " + REASON;
    Agents.await("an unbilled report", () -> machine.events.contains(unbilled));
    faults.clear();
    machine.events.clear();
    Agents.await("a further report", () -> !machine.events.isEmpty());
    machine.mayExit = true;

    assertThat(running.get()).isEqualTo(new WorkOutcome.RentalEnded(REASON));
    WorkOutcome _ = work.save(Duration.ofMinutes(1));
    assertThat(machine.reason).contains(EndReason.ENDED);
    assertThat(machine.events)
        .doesNotContain("billed")
        .containsSubsequence("saved", "done: " + REASON + " " + RentalTerms.SAVED, "erased");
  }

  @Test
  void aRestartedAgentEndsTheRentalWithoutBillingIt() throws Exception {
    Ticket ticket = rental();
    become(FakeHealth.RESET);
    restart();
    assertThat(start(new RentalWork(ticket, ports)).get())
        .isEqualTo(new WorkOutcome.RentalEnded(REASON));
    assertThat(machine.events).doesNotContain("billed");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aGpuThatVanishedWhileTheAgentWasDownHasFailed(int cardsLeft) throws Exception {
    Ticket ticket = rental();
    driver.cards = cardsLeft;
    restart();
    assertThat(new RentalWork(ticket, ports).gpuFault()).isPresent();
    assertThat(faults.failed()).containsExactly(CARD);
  }

  @Test
  void aDriverThatIsOnlyLateAfterABootLeavesNoFault() throws Exception {
    Ticket _ = rental();
    driver.cards = 0;
    restart();
    driver.cards = 2;
    restart();
    assertThat(faults.active()).isEmpty();
  }

  @Test
  void anUpdatedDriverEndsNoRental() throws Exception {
    Ticket ticket = rental();
    driver.initCode = 18;
    restart();
    assertThat(new RentalWork(ticket, ports).gpuFault()).isEmpty();
  }

  @Test
  void aFailedGpuIsSubtractedFromTheOfferOnlyOnceItsRentalHasLeft() throws Exception {
    RentalWork work = new RentalWork(rental(), ports);
    become(FakeHealth.RESET);
    assertThat(containers.offeredCards()).isEqualTo(POOL);
    WorkOutcome _ = start(work).get();
    assertThat(containers.offeredCards().cards()).isEmpty();
  }

  @Test
  void aRentalOutlastsAWarningAndAnotherGpusFaultButHasNoSuccessor() throws Exception {
    RentalWork work = new RentalWork(rental(), ports);
    Future<WorkOutcome> running = start(work);
    driver.raiseXid(0, 79);
    become(FakeHealth.PENDING);
    assertThat(faults.failed()).containsExactly("GPU-0000-0");
    assertThat(containers.offeredCards()).isEqualTo(POOL);

    work.end();
    assertThat(running.get()).isEqualTo(new WorkOutcome.RentalEnded(RentalTerms.TIME_OVER));
    assertThat(containers.offeredCards().cards()).isEmpty();
  }

  @Test
  void aJobThatHangsOnAFailedGpuIsStoppedAndRefunded() throws Exception {
    Future<WorkOutcome> running = start(paidOnDelivery());
    become(FakeHealth.ECC);
    assertThatThrownBy(running::get).hasMessageContaining("GPU_FAULT: Its GPU failed: uncorr");
  }

  @Test
  void aJobThatItsGpuCrashedIsRefundedOnceTheFaultIsSeen() throws Exception {
    machine.reason = Optional.of(EndReason.EXITED);
    Future<WorkOutcome> running = start(paidOnDelivery());
    become(FakeHealth.ECC);
    assertThatThrownBy(running::get).hasMessageContaining("GPU_FAULT");
  }

  @Test
  void aProgramsOwnXidsEarnNoRefundAndWithdrawNothing() throws Exception {
    machine.reason = Optional.of(EndReason.EXITED);
    Future<WorkOutcome> running = start(paidOnDelivery());
    List.of(13, 31, 43, 45, 154).forEach(xid -> driver.raiseXid(1, xid));
    become(FakeHealth.HEALTHY);
    assertThat(running.get()).isEqualTo(WorkOutcome.COMPLETED);
    assertThat(faults.summary()).isEmpty();
  }

  @Test
  void onlyAModelOnTheFailedGpuHasItsFault() {
    become(FakeHealth.LOST);
    MachineHealth health = MachineHealth.check(faults, ports, 1);
    assertThat(health.faultAmong(List.of("GPU-0000-0"))).isEmpty();
    assertThat(health.faultAmong(health.uuids())).isPresent();
    assertThat(health.blocks(WordRuntime.MODEL)).isFalse();
  }

  @Test
  void aFaultThatAProgramCanProvokeEarnsNoRefund() throws Exception {
    machine.reason = Optional.of(EndReason.EXITED);
    Future<WorkOutcome> running = start(paidOnDelivery());
    driver.raiseXid(1, 119);
    become(FakeHealth.RESET);
    assertThat(running.get()).isEqualTo(WorkOutcome.COMPLETED);
    assertThat(faults.failed()).containsExactly(CARD);
  }
}
