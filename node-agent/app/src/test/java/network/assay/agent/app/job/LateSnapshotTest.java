package network.assay.agent.app.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import network.assay.agent.app.journal.SqliteJournal;
import network.assay.agent.execute.AcceptancePolicy;
import network.assay.agent.execute.Assignment;
import network.assay.agent.execute.Clock;
import network.assay.agent.execute.Journal;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Ports;
import network.assay.agent.execute.Tee;
import network.assay.agent.execute.Ticket;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.Containers;
import network.assay.agent.execute.container.PaymentTerms;
import network.assay.agent.gpu.NoGpu;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.internal.ContainerSetup;
import network.assay.contracts.protocol.internal.RentalTerms;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A rental whose job has closed during an outage. Each try is that of a restarted agent. */
class LateSnapshotTest {
  private static final long JOB = JobIds.metered(Keccak.hashUtf8("rental"), 1);
  private static final Duration PAID = Duration.ofMinutes(1);

  private final FakeNet net = new FakeNet(new WordRuntime(), WordRuntime.MODEL);
  private final PaperRental machine = new PaperRental();
  @AutoClose private SqliteStore store;
  private long outageS = 10_800;
  private long nowMs;

  @BeforeEach
  void open(@TempDir Path folder) {
    var setup = new ContainerSetup("main", List.of(), List.of(), List.of(), "ab".repeat(32), 60);
    byte[] input = FilePackage.input(new TreeMap<>(Map.of(ContainerSetup.PATH, setup.toBytes())));
    net.orderContainer(PaperRental.job(), input);
    net.rentalLink = Optional.of(machine);
    machine.keepInput(Containers.runId(JOB), input);
    machine.unreachable = true;
    store = SqliteStore.open(folder.resolve("agent.db"));
  }

  private void saveLate(Duration paid) throws PortException, InterruptedException {
    Clock clock =
        new Clock() {
          @Override
          public long monotonicNs() {
            return 0;
          }

          @Override
          public long wallMs() {
            return nowMs;
          }
        };
    Journal journal = new SqliteJournal(store, _ -> {});
    Assignment assignment = new Assignment(JOB, net.order, net.offer, net.spec.toBytes());
    journal.open(assignment);
    Containers containers =
        new Containers(machine, ContainerLimits.small()).with(new PaymentTerms(true, 15, outageS));
    Ports ports =
        new Ports(
            new WordRuntime(),
            AcceptancePolicy.takeAll(),
            new NoGpu("a test"),
            Tee.none(),
            clock,
            journal,
            net,
            net,
            net,
            Optional.of(containers));
    new RentalWork(new Ticket(assignment, net.spec, Bytes32.ZERO, Bytes32.ZERO, 1), ports)
        .saveLate(paid);
  }

  private void assertKept() {
    assertThatThrownBy(() -> saveLate(PAID)).isInstanceOf(PortException.class);
  }

  @Test
  void itIsSentWhenTheCoordinatorReturns() throws Exception {
    assertKept();
    machine.unreachable = false;
    saveLate(PAID);

    assertThat(machine.events)
        .containsExactly("saved", "done: " + RentalTerms.TIME_OVER + " " + RentalTerms.SAVED);
  }

  @Test
  void itIsKeptIfTheStoreReturnsAfterTheCoordinator() throws Exception {
    machine.unreachable = false;
    machine.storeIsDown = true;
    assertKept();
    machine.storeIsDown = false;
    saveLate(PAID);

    assertThat(machine.events).startsWith("saved");
  }

  @Test
  void itIsKeptForADay() throws Exception {
    assertKept();
    nowMs = Duration.ofDays(1).toMillis() - 1;
    assertKept();
    nowMs++;
    saveLate(PAID);

    assertThat(machine.events).isEmpty();
  }

  @Test
  void itIsDroppedOnceALaterRentalHasTheVolume() throws Exception {
    machine.unreachable = false;
    machine.volumeLost = true;
    saveLate(PAID);

    assertThat(machine.events)
        .containsExactly("done: " + RentalTerms.TIME_OVER + " " + RentalTerms.NOT_SAVED);
  }

  @Test
  void itIsNotKeptForAnUnpaidRentalOrWithoutTheSetting() throws Exception {
    saveLate(Duration.ZERO);
    outageS = 0;
    saveLate(PAID);

    assertThat(machine.events).isEmpty();
  }
}
